using AgentNet.Agents;
using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>Statistics of tasks. Totals survive restarts; latencies and rates begin at the last snapshot before this coordinator started.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TaskStatistics
{
    private const int Minute = 60;
    private const int MaxWarnings = 50;
    private const int MaxRows = 10_000;   // of agents, and of capabilities: both lists must fit one frame
    private const int MaxWarningLength = 1000;

    private readonly long[] _endedBySecond = new long[Minute];
    private readonly Dictionary<string, Work> _byCapability = [];
    private readonly Dictionary<string, Work> _byAgent = [];
    private readonly LatencyHistogram _endToEnd = new();
    private readonly LatencyHistogram _execution = new();
    private readonly List<WarningCount> _failedFunctions = [];
    private long _second;

    public Totals Totals { get; set; } = new();

    public void Count(TaskEvent happened) => Count(happened, task: null);

    /// <param name="task">The task of a step. Without it, a warning is counted for no capability.</param>
    internal void Count(TaskEvent happened, OpenTask? task)
    {
        // Only events change the totals, so that a replay of the journal gives the same ones.
        while (Totals.Warnings.Count > 0 && Totals.Warnings[0].IsExpired(happened.At)) Totals.Warnings.RemoveAt(0);

        if (happened.Submitted is not null) Totals.Submitted++;
        else if (happened.AttemptEnded is { Outcome: not TaskState.Pending, Declined: false }) Totals.Retried++;
        else if (happened.LateResult is not null) Totals.LateResults++;
        else if (happened.Step is { } step && TaskStep.FindWarningCode(step.Name) is { } code) CountWarning(task?.Request.Capability ?? "", code, happened);
        else if (happened.Step is { Failed: true } function) CountAgain(_failedFunctions, task?.Request.Capability ?? "", function.What, happened);
        else if (happened.AttemptEnded?.Problem is { Code: Problem.Held } reason) CountHeld(happened.TaskId, reason);
    }

    public void CountEnded(TaskInfo task, Attempt? attempt)
    {
        var isCompleted = task.State == TaskState.Completed;
        if (isCompleted) Totals.Completed++;
        else if (task.State == TaskState.Cancelled) Totals.Cancelled++;
        else if (task.State == TaskState.TimedOut) Totals.TimedOut++;
        else Totals.Failed++;

        MoveTo(task.EndedAt / 1000);
        _endedBySecond[_second % Minute]++;
        _endToEnd.Add(task.EndedAt - task.SubmittedAt);
        if (attempt is not { StartedAt: > 0 } || task.State == TaskState.Cancelled || task.Problem is { Permanent: true }) return;

        var execution = attempt.EndedAt - attempt.StartedAt;
        _execution.Add(execution);
        Of(_byCapability, task.Request.Capability).Add(isCompleted, execution);
        Of(_byAgent, CountedAs(attempt.AgentId)).Add(isCompleted, execution);
    }

    public Statistics Summarize(IReadOnlyCollection<OpenTask> open, long now)
    {
        MoveTo(now / 1000);
        var statistics = new Statistics
        {
            Totals = Totals.Clone(),
            EndedPerSecond = _endedBySecond.Sum() / (double)Minute,
            EndToEnd = _endToEnd.Summarize(),
            Execution = _execution.Summarize(),
        };
        statistics.FailedFunctions.Add(_failedFunctions.Where(function => !function.IsExpired(now)));
        var awake = open.Where(task => !task.IsAsleep).ToList();
        var states = awake.CountBy(task => task.Info.State).ToDictionary();
        statistics.Pending = states.GetValueOrDefault(TaskState.Pending);
        statistics.Waiting = states.GetValueOrDefault(TaskState.Waiting);
        statistics.Assigned = states.GetValueOrDefault(TaskState.Assigned);
        statistics.InProgress = states.GetValueOrDefault(TaskState.InProgress);
        statistics.Capabilities.Add(Summarize(_byCapability, awake, task => task.Request.Capability));
        statistics.Agents.Add(Summarize(_byAgent, awake, task => task.Attempt is { } attempt ? CountedAs(attempt.AgentId) : ""));
        return statistics;
    }

    private static IEnumerable<WorkStatistics> Summarize(
        Dictionary<string, Work> known, IReadOnlyCollection<OpenTask> open, Func<OpenTask, string> nameOf)
    {
        var running = open.Where(task => task.Attempt is not null).CountBy(nameOf).ToDictionary();
        var queued = open.Where(task => task is { Attempt: null, IsAsleep: false }).CountBy(nameOf).ToDictionary();
        var busiest = known.Keys.Union(running.Keys).Union(queued.Keys).Where(name => name != "")
            .OrderByDescending(name => running.GetValueOrDefault(name) + queued.GetValueOrDefault(name)).Take(MaxRows);
        foreach (var name in busiest.Order(StringComparer.Ordinal))
        {
            var work = known.GetValueOrDefault(name) ?? new Work();
            yield return new WorkStatistics
            {
                Name = name,
                Running = running.GetValueOrDefault(name),
                Queued = queued.GetValueOrDefault(name),
                Completed = work.Completed,
                Failed = work.Failed,
                Execution = work.Execution.Summarize(),
            };
        }
    }

    /// <summary>Replaces the count of a capability and a code by the next one, at the end of the list.</summary>
    private static WarningCount CountAgain(IList<WarningCount> counts, string capability, string code, TaskEvent happened)
    {
        var earlier = counts.FirstOrDefault(count => count.Capability == capability && count.Code == code);
        if (earlier is not null) counts.Remove(earlier);
        if (counts.Count == MaxWarnings) counts.RemoveAt(0);

        var count = (earlier?.Count ?? 0) + 1;
        counts.Add(new WarningCount { Capability = capability, Code = code, Count = count, LastAt = happened.At, TaskId = happened.TaskId });
        return counts[^1];
    }

    private void CountWarning(string capability, string code, TaskEvent happened)
    {
        var message = happened.Step.What;
        CountAgain(Totals.Warnings, capability, code, happened).Message = message.Length > MaxWarningLength ? $"{message[..MaxWarningLength]}…" : message;
    }

    private void CountHeld(string taskId, Problem reason)
    {
        // The reason begins with the message of its warning. The task has gone on after its other warnings.
        foreach (var warning in Totals.Warnings.Where(warning => warning.TaskId == taskId))
            warning.WasHeld |= reason.Message.StartsWith(warning.Message.TrimEnd('…'), StringComparison.Ordinal);
    }

    private void MoveTo(long second)
    {
        // The clock was set back, so the counts per second are invalid.
        if (second < _second - Minute)
        {
            Array.Clear(_endedBySecond);
            _second = second;
        }

        for (_second = Math.Max(_second, second - Minute); _second < second;) _endedBySecond[++_second % Minute] = 0;
    }

    // Conversations are counted together under their agent, since there can be millions of them.
    private static string CountedAs(string agentId) => AgentId.IsConversation(agentId) ? AgentId.PoolOf(agentId) : agentId;

    private static Work Of(Dictionary<string, Work> all, string name) =>
        all.TryGetValue(name, out var work) ? work : all[name] = new Work();

    private sealed class Work
    {
        public long Completed { get; private set; }

        public long Failed { get; private set; }

        public LatencyHistogram Execution { get; } = new();

        public void Add(bool isCompleted, long milliseconds)
        {
            if (isCompleted) Completed++;
            else Failed++;
            Execution.Add(milliseconds);
        }
    }
}
