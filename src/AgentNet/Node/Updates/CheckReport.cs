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

    /// <summary>The number of schedules, triggers and memories of agents for each forecast that has any.</summary>
    public IReadOnlyDictionary<Forecast, int> Others { get; init; } = new Dictionary<Forecast, int>();

    /// <summary>What has no forecast, and does not change the exit code.</summary>
    public IReadOnlyList<Gap> Unexamined { get; init; } = [];

    /// <summary>The changes of the store's tables that this build needs, and who makes them. It does not change the exit code.</summary>
    public string? Migration { get; init; }

    public int ExitCode => Tasks.Keys.Concat(Threads.Keys).Concat(Others.Keys).DefaultIfEmpty().Max() switch
    {
        < Forecast.Unknown => Safe,
        Forecast.Unknown => Incomplete,
        _ => Harmful,
    };

    /// <param name="Example">The id of one of them.</param>
    internal sealed record Gap(string Kind, string Name, string Reason, int Count, string Example);
}
