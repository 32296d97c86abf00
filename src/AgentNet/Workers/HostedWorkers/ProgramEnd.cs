namespace AgentNet.Workers.HostedWorkers;

/// <summary>Explains why a program has ended.</summary>
internal static class ProgramEnd
{
    // Exit codes of a shell, which container engines use too.
    private const int NotExecutable = 126;
    private const int NotFound = 127;
    private const int FirstSignal = 128;
    private const int OutOfMemory = FirstSignal + 9;

    /// <param name="setting">The setting that names the program.</param>
    /// <param name="lastError">The last error that the program has printed, or "".</param>
    /// <param name="hasSignals">Whether exit codes have the meaning that they have on Linux. On Windows, programs choose them freely.</param>
    public static string Explain(int exitCode, string setting, string lastError, bool hasSignals = true)
    {
        var reason = exitCode switch
        {
            _ when !hasSignals => $"The program has ended with exit code {exitCode}",
            NotExecutable or NotFound => $"This node cannot run the command. Install the program there, or correct {setting}",
            OutOfMemory => "The program was killed, as the system does when memory runs out",
            > FirstSignal => $"The program was ended by signal {exitCode - FirstSignal}",
            _ => $"The program has ended with exit code {exitCode}",
        };
        return lastError == "" ? reason : $"{reason}: {lastError}";
    }

    /// <summary>Returns the cause for a task to show. What the program has printed may be about the task of another tenant.</summary>
    public static string RemoveDetails(string reason) => reason.Split(": ")[0].TrimEnd('.');

    /// <param name="limit">The memory that it may use, as in its settings.</param>
    public static string ExplainExcess(string? limit, string usage = "the system has ended it") => $"The program used more than its memory of {limit}: {usage}";
}
