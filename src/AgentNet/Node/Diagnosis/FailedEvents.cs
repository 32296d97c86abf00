using AgentNet.Diagnosis;
using AgentNet.Messages;
using AgentNet.Orchestration.Resuming;
using AgentNet.Tasks;

namespace AgentNet.Node.Diagnosis;

/// <summary>The events of questions that no handler has got. Nothing else waits for them, so they would go unnoticed.</summary>
internal static class FailedEvents
{
    private const int MaxRead = 100;
    private const int ManyFailures = 3;

    /// <summary>Returns the newest ones that have no retry.</summary>
    public static async Task<IReadOnlyList<TaskInfo>> ReadAsync(TaskClient tasks, CancellationToken cancellationToken)
    {
        List<TaskInfo> failed = [];
        foreach (var type in (string[])[QuestionEvents.Asked, QuestionEvents.Ended])
        {
            var query = new FindTasks { Capability = type, States = { TaskState.Failed, TaskState.TimedOut }, Limit = MaxRead };
            failed.AddRange(await tasks.FindAsync(query, cancellationToken));
        }

        if (failed.Count == 0) return [];

        var retries = new FindTasks { Ids = { failed.Select(task => RetryRequests.IdOf(task.Request)) }, Limit = failed.Count };
        var retried = (await tasks.FindAsync(retries, cancellationToken)).SelectMany(retry => retry.Request.RetryOf).ToHashSet();
        return [.. failed.Where(task => !retried.Contains(task.Request.Id)).OrderByDescending(task => task.Number)];
    }

    /// <summary>An event is retried for a week before it fails, and meanwhile no approver hears of their question.</summary>
    public static IEnumerable<Finding> FindFailing(NetworkHealth network)
    {
        var failing = network.Pending.Where(task => QuestionEvents.Is(task.Request) && task.Failures >= ManyFailures).ToList();
        if (failing is not [var first, ..]) yield break;

        yield return new Finding(
            "question-handler-failing", "inbox", FindingLevel.Warning, "", "The handler of questions keeps failing",
            $"Events that wait for another attempt: {failing.Count:N0}. The handler has thrown: {first.Attempts.LastOrDefault()?.Problem?.Message}",
            $"agentnet task {first.Request.Id}");
    }

    public static IEnumerable<Finding> Find(NetworkHealth network)
    {
        if (network.FailedEvents is not [var newest, ..] failed) yield break;

        yield return new Finding(
            "question-event-failed", "inbox", FindingLevel.Warning, "",
            failed.Count == 1 ? "An event of a question was not handled" : $"{failed.Count:N0} events of questions were not handled",
            $"{(failed.Count == 1 ? "Task" : "The newest is")} {newest.Request.Id}: {newest.Problem?.Message} Correct the cause, and send the event again.",
            $"agentnet retry {newest.Request.Id}");
    }
}
