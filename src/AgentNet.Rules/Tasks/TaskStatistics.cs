using AgentNet.Agents;
using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>Statistics of tasks. Counts survive restarts; latencies and rates begin at the last snapshot before this coordinator started.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TaskStatistics
{
    private const int Minute = 60;
    private const int MaxWarnings = 50;
    private const int MaxAnswers = 1000;
    private const int MinutesPerDay = 24 * 60;
    private const int MaxWarningLength = 1000;

    private readonly long[] _endedBySecond = new long[Minute];
    private readonly WorkTable _byCapability = new();
    private readonly WorkTable _byAgent = new();
    private readonly SortedList<long, long> _failedByMinute = [];
    private readonly Dictionary<string, long> _answeredAt = [];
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
        else if (happened.Step is { Failed: true, What: not "" } tool) CountAgain(_failedFunctions, task?.Request.Capability ?? "", tool.What, happened);
        else if (happened.Step is { EndedAt: > 0, Usage.OutputTokens: > 0 } answer && task is not null) NoteAnswer(answer, task, happened.At);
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
        if (task.State == TaskState.Cancelled) return;

        long? runTime = attempt is { StartedAt: > 0 } && task.Problem is not { Permanent: true } ? attempt.EndedAt - attempt.StartedAt : null;
        if (runTime is { } milliseconds) _execution.Add(milliseconds);
        if (!isCompleted) CountFailure(MinuteOf(task.EndedAt));
        _byCapability.Count(task.Request.Capability, isCompleted, runTime);

        // Lists find a task under its last agent, even if it has ended while it slept.
        if (task.Attempts is [.., var last]) _byAgent.Count(CountedAs(last.AgentId), isCompleted, runTime);
    }

    public Statistics Summarize(IReadOnlyCollection<OpenTask> open, long now) =>
        Summarize(open.Where(task => !task.IsAsleep).CountBy(WorkKind.Of).ToDictionary(), now);

    /// <param name="awake">The number of open tasks of each kind that do not sleep.</param>
    internal Statistics Summarize(IReadOnlyDictionary<WorkKind, int> awake, long now)
    {
        MoveTo(now / 1000);
        var statistics = new Statistics
        {
            Totals = Totals.Clone(),
            EndedPerSecond = _endedBySecond.Sum() / (double)Minute,
            EndToEnd = _endToEnd.Summarize(),
            Execution = _execution.Summarize(),
            FailedInLastDay = _failedByMinute.Where(failed => failed.Key >= MinuteOf(now) - MinutesPerDay).Sum(failed => failed.Value),
            AnsweredAt = { _answeredAt },
        };
        statistics.FailedFunctions.Add(_failedFunctions.Where(function => !function.IsExpired(now)));
        var states = awake.AggregateBy(work => work.Key.State, 0, (sum, work) => sum + work.Value).ToDictionary();
        statistics.Pending = states.GetValueOrDefault(TaskState.Pending);
        statistics.Waiting = states.GetValueOrDefault(TaskState.Waiting);
        statistics.Assigned = states.GetValueOrDefault(TaskState.Assigned);
        statistics.InProgress = states.GetValueOrDefault(TaskState.InProgress);
        statistics.Capabilities.Add(_byCapability.Summarize(awake, work => work.Capability));
        statistics.Agents.Add(_byAgent.Summarize(awake, work => work.Agent));
        return statistics;
    }

    internal WorkCounts Save() => new()
    {
        Capabilities = { _byCapability.Save() },
        Agents = { _byAgent.Save() },
        FailedFunctions = { _failedFunctions },
        FailedByMinute = { _failedByMinute },
    };

    internal void Restore(WorkCounts counts)
    {
        _byCapability.Restore(counts.Capabilities);
        _byAgent.Restore(counts.Agents);
        _failedFunctions.AddRange(counts.FailedFunctions);
        foreach (var (minute, count) in counts.FailedByMinute) _failedByMinute[minute] = count;
    }

    private static long MinuteOf(long milliseconds) => milliseconds / 60_000;

    private void CountFailure(long minute)
    {
        _failedByMinute[minute] = (_failedByMinute.TryGetValue(minute, out var count) ? count : 0) + 1;
        while (_failedByMinute.GetKeyAtIndex(0) < minute - MinutesPerDay) _failedByMinute.RemoveAt(0);
    }

    private void NoteAnswer(TaskStep answer, OpenTask task, long at)
    {
        if (_answeredAt.Count > MaxAnswers) _answeredAt.Clear();
        foreach (var key in answer.AnswerKeys(task.Request.Capability)) _answeredAt[key] = at;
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

    private void CountHeld(string taskId, Problem hold)
    {
        // The task has gone on after its other warnings.
        foreach (var warning in Totals.Warnings.Where(warning => warning.TaskId == taskId))
            warning.WasHeld |= warning.Code == hold.Reason.HeldFor;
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
    internal static string CountedAs(string agentId) => AgentId.IsConversation(agentId) ? AgentId.PoolOf(agentId) : agentId;
}
