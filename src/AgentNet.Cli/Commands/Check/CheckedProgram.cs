using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using AgentNet.Node.Updates;

namespace AgentNet.Cli.Commands.Check;

/// <summary>Starts a program so that it checks its own build, and reads its report.</summary>
/// <param name="tell">Gets the program's own output.</param>
internal sealed class CheckedProgram(string[] command, Action<string> tell)
{
    // `dotnet run` builds the program first, and `docker run` may download it.
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromMinutes(10);

    /// <summary>This tool has options of its own, and reads the variable.</summary>
    private bool IsThisTool => command.Take(2).Any(word => Path.GetFileName(word) is "agentnet" or "agentnet.exe" or "AgentNet.Cli.dll");

    public async Task<CheckReport> RunAsync(Action<CheckMessage> show, CancellationToken cancellationToken)
    {
        using var process = Start();
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        silence.CancelAfter(SilenceTimeout);
        try
        {
            while (await process.StandardOutput.ReadLineAsync(silence.Token) is { } line)
            {
                var message = CheckMessage.Read(line);
                if (message is { Report: { } report }) return report;
                if (message is { Error: { } error }) throw new AgentNetException(message.Code ?? UpdateCheck.Failed, error);

                if (message is null) tell(line);
                else show(message);
                if (message is not null) silence.CancelAfter(SilenceTimeout);
            }

            await process.WaitForExitAsync(silence.Token);
            throw Fail($"has ended with exit code {process.ExitCode} and without a report");
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw Fail($"has not reported for {SilenceTimeout.TotalMinutes} minutes, and was stopped");
        }
        catch (JsonException)
        {
            throw new AgentNetException(UpdateCheck.Failed, "The report of the program cannot be read. Use the `agentnet` of the program's release.");
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }
    }

    private static AgentNetException Fail(string what) => new(
        UpdateCheck.Failed, $"The program {what}. Nothing was checked. It must call AddAgentNet of release 0.4 or later, and get as far as Build().");

    private Process Start()
    {
        // A container gets no variables from here, and a script may drop its arguments. Without either, the program would start as a node.
        var start = new ProcessStartInfo(command[0], IsThisTool ? command[1..] : [.. command[1..], "--AgentNet:Check=true"])
        {
            RedirectStandardOutput = true, RedirectStandardError = true, Environment = { [CheckProcess.Variable] = "true" },
        };
        try
        {
            var process = Process.Start(start)!;
            process.ErrorDataReceived += (_, written) =>
            {
                if (written.Data is { } line) tell(line);
            };
            process.BeginErrorReadLine();
            return process;
        }
        catch (Exception missing) when (missing is Win32Exception or InvalidOperationException)
        {
            throw new AgentNetException(
                UpdateCheck.Failed, $"'{command[0]}' cannot be started. Name the command that starts your program: agentnet check -- dotnet Shop.dll", missing);
        }
    }
}
