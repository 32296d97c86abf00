namespace AgentNet.Node.Updates;

/// <summary>The result of a check before a deployment.</summary>
/// <param name="Tasks">The number of open tasks for each forecast that has any.</param>
/// <param name="OtherTasks">The open tasks of other programs and workers, which the update does not concern.</param>
/// <param name="Verdicts">Those that do not simply go on, unless the caller has asked for all.</param>
internal sealed record CheckReport(
    string Service,
    string Version,
    IReadOnlyDictionary<Forecast, int> Tasks,
    IReadOnlyDictionary<Forecast, int> Threads,
    int OtherTasks,
    double Seconds,
    IReadOnlyList<Verdict> Verdicts)
{
    /// <summary>The exit codes are those of the command line.</summary>
    public const int Safe = 0, Harmful = 1, NotRun = 2, Incomplete = 6;

    public int ExitCode => Tasks.Keys.Concat(Threads.Keys).DefaultIfEmpty().Max() switch
    {
        < Forecast.Unknown => Safe,
        Forecast.Unknown => Incomplete,
        _ => Harmful,
    };
}
