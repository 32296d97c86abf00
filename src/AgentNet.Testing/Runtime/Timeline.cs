using System.Globalization;
using System.Text;
using AgentNet.Tasks.Waits;

namespace AgentNet.Testing.Runtime;

/// <summary>What has happened to the tasks of a test, in words.</summary>
internal sealed class Timeline(TimeProvider clock)
{
    private const int MaxLines = 200;
    private const int MaxContentLength = 100;

    private readonly Lock _lock = new();
    private readonly List<(DateTimeOffset At, string TaskId, Func<string?> Describe)> _entries = [];
    private readonly Dictionary<string, TaskRequest> _requests = [];

    public void Add(TaskEvent happened)
    {
        lock (_lock)
        {
            if (happened.Submitted is { } request) _requests[happened.TaskId] = request;
            if (happened.TaskId != "") _entries.Add((clock.GetUtcNow(), happened.TaskId, () => Describe(happened)));
        }
    }

    /// <summary>Adds a step that the code has begun. It is left out if it turns out to be replayed.</summary>
    public void AddStep(string taskId, StepOperation step)
    {
        lock (_lock) _entries.Add((clock.GetUtcNow(), taskId, () => step.Branches.Length == 0 ? null : $"step '{step.Begun.Name}'{DescribeFailure()}"));

        string DescribeFailure() => step.Outcome?.Error is { } error ? $" fails: {error.Message}" : "";
    }

    /// <summary>Adds a signal of the test. The timeline of each task shows it, so that a wrong key stands beside the awaited one.</summary>
    public void AddSignal(string name, string key)
    {
        lock (_lock) _entries.Add((clock.GetUtcNow(), "", () => $"sends the signal {name}/{key}"));
    }

    /// <summary>Returns the first and the last lines about a task and its sub-tasks.</summary>
    /// <param name="taskId">Null for all tasks.</param>
    public string Print(string? taskId = null)
    {
        lock (_lock)
        {
            var lines = (
                from entry in _entries
                let path = FindPath(entry.TaskId)
                where taskId is null || entry.TaskId == "" || path.Contains(taskId)
                let text = entry.Describe()
                where text is not null
                let name = entry.TaskId == "" ? "the test" : _requests.GetValueOrDefault(entry.TaskId)?.Capability
                select $"{Format(entry.At)}  {new string(' ', 2 * (path.Count - 1))}{name}: {text}").ToList();
            if (lines.Count > MaxLines) lines = [.. lines[..(MaxLines / 2)], $"({lines.Count - MaxLines} more lines)", .. lines[^(MaxLines / 2)..]];
            return string.Join(Environment.NewLine, lines);
        }
    }

    private static string? Describe(TaskEvent happened) => happened switch
    {
        { Submitted: { } request } => $"submitted {Describe(request.Input)}",
        { Assigned.Number: > 1 } => $"attempt {happened.Assigned.Number} begins",
        { AttemptEnded.Problem: { } problem } => $"attempt ends with {problem.Code}: {problem.Message}",
        { Slept: { } slept } => Describe(slept, happened.At),
        { Step: { EndedAt: > 0 } step } => $"{step.Name}: {step.What}",
        { Ended: { State: TaskState.Completed } ended } => $"completed {Describe(ended.Result)}",
        { Ended: { } ended } => $"{ended.State.ToString().ToLowerInvariant()} with {ended.Problem?.Code}: {ended.Problem?.Message}",
        _ => null,
    };

    private static string Describe(TaskSlept slept, long at)
    {
        var ends = slept.AwaitedSignals.Select(signal => $"the signal {signal}").ToList();
        if (slept.AwaitsQuestion) ends.Add(slept.MayLeaveMemory ? "a sub-task or question ends" : "a user answers");
        var wakeAt = DateTimeOffset.FromUnixTimeMilliseconds(slept.WakeAt);
        if (SignalRules.EndOfWait(wakeAt, DateTimeOffset.FromUnixTimeMilliseconds(at)) is not null) ends.Add(Format(wakeAt));
        return slept.StartsOver ? "starts over" : ends.Count == 0 ? "sleeps without a limit" : $"sleeps until {string.Join(" or ", ends)}";
    }

    private static string Describe(Payload? payload) =>
        payload is not null && payload.TryRead(out var content) ? Texts.Shorten(Encoding.UTF8.GetString(content.Span), MaxContentLength) : "";

    private static string Format(DateTimeOffset time) => time.ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);

    /// <summary>Returns the ids of a task and of the tasks above it.</summary>
    private List<string> FindPath(string taskId) =>
        _requests.GetValueOrDefault(taskId)?.ParentId is { Length: > 0 } parent ? [taskId, .. FindPath(parent)] : [taskId];
}
