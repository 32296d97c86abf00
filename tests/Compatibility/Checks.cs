// Compiled into the program of each release. It uses nothing of AgentNet, so it fits them all.

/// <summary>Checks behaviours at the same time, and prints one line for each.</summary>
internal sealed class Checks
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private readonly List<Task<bool>> _running = [];

    public void Add<T>(string behaviour, T expected, Func<Task<T>> observe) =>
        _running.Add(Task.Run(() => CheckAsync(behaviour, expected, observe)));

    /// <summary>Returns the exit code of the program: the number of broken behaviours.</summary>
    public async Task<int> CountBrokenAsync() => (await Task.WhenAll(_running)).Count(isKept => !isKept);

    /// <summary>Reads a value until it meets the condition, and returns it.</summary>
    public static async Task<T> UntilAsync<T>(Func<Task<T>> read, Func<T, bool> holds)
    {
        // This limit is the shorter one, so that the failure shows the last value.
        using var limit = new CancellationTokenSource(Limit * 0.75);
        while (true)
        {
            var value = await read();
            if (holds(value)) return value;
            if (limit.IsCancellationRequested) throw new TimeoutException($"The last value was: {value}");
            await Task.Delay(20);
        }
    }

    private static async Task<bool> CheckAsync<T>(string behaviour, T expected, Func<Task<T>> observe)
    {
        object? seen;
        try
        {
            seen = await observe().WaitAsync(Limit);
        }
        catch (Exception error)
        {
            seen = $"{error.GetType().Name}: {error.Message}".ReplaceLineEndings(" ");
        }

        var isKept = Equals(seen, expected);
        Console.WriteLine(isKept ? $"yes: {behaviour}" : $"no: {behaviour} Expected '{expected}', but got '{seen}'.");
        return isKept;
    }
}
