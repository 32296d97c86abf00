namespace AgentNet.Balancing;

/// <summary>What <see cref="Fastest"/> needs to know about the agents of one capability, for one choice.</summary>
/// <param name="performances">By agent. Null if no agent has had a task lately.</param>
/// <param name="allowsTrial">Whether this task may go to an agent whose measurement is outdated.</param>
internal sealed class Forecast(Dictionary<string, AgentPerformance>? performances, bool allowsTrial, long now)
{
    private const int AgentsToAverage = 50;

    private double? _average;

    /// <summary>
    /// A new agent gets one task at once, and counts as average until it has completed one. So an agent that hangs does not attract
    /// all tasks.
    /// </summary>
    public AgentLoad AddTo(AgentLoad load)
    {
        var known = performances?.GetValueOrDefault(load.Agent.Id);
        return load with
        {
            ExpectedSeconds = known is { Seconds: > 0 } ? known.Seconds : _average ??= FindAverage(),
            IsDueForTrial = known is null || (allowsTrial && known.IsOutdated(now)),
        };
    }

    private double FindAverage() =>
        performances?.Values.Take(AgentsToAverage).Select(one => one.Seconds).Where(seconds => seconds > 0).DefaultIfEmpty(1).Average() ?? 1;
}
