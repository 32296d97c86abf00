using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Node.Diagnosis;

/// <summary>The tasks that the diagnosis has found at one turn of the coordinator. Until the next turn, another search would find the same.</summary>
/// <param name="FailureCount">The coordinator's count of failed tasks at that turn.</param>
internal sealed record TroubledTasks(
    long Turn,
    long FailureCount,
    IReadOnlyList<TaskInfo> Failures,
    IReadOnlyList<TaskInfo> Crashing,
    IReadOnlyList<TaskInfo> Pending,
    IReadOnlyList<HeldTasks> Held,
    IReadOnlyList<TaskInfo> Events)
{
    private const int MaxFailures = 20;
    private const int MaxOpenTasks = 100;
    private const int ManyCrashes = 2;

    public static readonly TroubledTasks Unknown = new(-1, -1, [], [], [], [], []);

    public async Task<TroubledTasks> FindAgainAsync(TaskClient tasks, Statistics statistics, CancellationToken cancellationToken)
    {
        if (statistics.LastTurn == Turn) return this;

        // Unless another task has failed, it is enough to see which of the last ones still exist.
        var failed = statistics.Totals.Failed + statistics.Totals.TimedOut;
        var search = new FindTasks { States = { TaskState.Failed, TaskState.TimedOut }, Limit = MaxFailures };
        if (failed == FailureCount) search.Ids.Add(Failures.Select(task => task.Request.Id));
        var failures = await tasks.FindAsync(search, cancellationToken);
        var open = await tasks.FindAsync(
            new FindTasks { States = { TaskState.Pending, TaskState.Assigned, TaskState.InProgress }, Limit = MaxOpenTasks }, cancellationToken);
        var eventsMayHaveChanged = (failed > 0 && failed != FailureCount) || Events.Count > 0;
        return new TroubledTasks(
            statistics.LastTurn,
            failed,
            failures,
            Crashing: [.. open.Where(task => task.Crashes + task.ExcusedCrashes >= ManyCrashes)],
            Pending: [.. open.Where(task => task.State == TaskState.Pending)],
            Held: statistics.Sleeping == 0 ? [] : await HeldTasks.FindAsync(tasks, cancellationToken),
            Events: eventsMayHaveChanged ? await FailedEvents.ReadAsync(tasks, cancellationToken) : []);
    }
}
