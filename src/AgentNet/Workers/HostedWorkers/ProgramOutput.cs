using System.Text;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>Divides what a program prints into lines for the log.</summary>
internal static class ProgramOutput
{
    /// <summary>How long a line waits for its end. So a progress bar, which rewrites its line many times a second, is logged at this interval.</summary>
    internal static readonly TimeSpan LineTimeout = TimeSpan.FromSeconds(2);

    // A line without an end must not fill the memory of the node.
    private const int MaxLineLength = 4000;

    /// <summary>Reads the output until it ends, and closes it.</summary>
    public static async Task ReadLinesAsync(TextReader output, Action<string> write, TimeProvider? clock = null)
    {
        using var owned = output;
        var line = new StringBuilder();
        var buffer = new char[MaxLineLength];
        var previous = '\n';
        Task? overdue = null;
        while (true)
        {
            var reading = output.ReadAsync(buffer, 0, buffer.Length);
            if (line.Length > 0)
            {
                overdue ??= Task.Delay(LineTimeout, clock ?? TimeProvider.System);
                if (await Task.WhenAny(reading, overdue) == overdue) Flush();
            }

            var length = await reading;
            if (length == 0) break;

            foreach (var letter in buffer.AsSpan(0, length)) Add(letter);
        }

        if (line.Length > 0) Flush();

        void Add(char letter)
        {
            if (letter == '\n')
            {
                // The text of this line may have been written already.
                if (line.Length > 0 || previous == '\n') Flush();
            }
            else if (letter != '\r')
            {
                // In a terminal, text after a carriage return replaces the line.
                if (previous == '\r') line.Clear();
                if (line.Append(letter).Length == MaxLineLength) Flush();
            }

            if (letter != '\r' || previous != '\n') previous = letter;
        }

        void Flush()
        {
            write(line.ToString().TrimEnd());
            line.Clear();
            overdue = null;
        }
    }
}
