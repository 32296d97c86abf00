using AgentNet.Common;
using AgentNet.Durable;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Waits;
using AgentNet.Tenants;

namespace AgentNet.Workers.Operations;

/// <summary>Attempts of workers that end with a sleep or a failure.</summary>
internal sealed partial class WorkerOperations
{
    /// <summary>Ends the attempt. The task sleeps until one of these open operations can end.</summary>
    public async Task SleepAsync(WorkerClient workers, WorkToken work, IReadOnlyList<int> numbers, CancellationToken cancellationToken)
    {
        if (numbers.Count == 0) throw new AgentNetException("invalid-request", "Nothing would wake the task. List the numbers of its open operations.");

        var sleep = new AttemptResult { Sleeps = true };
        await ChangeLastAsync(workers, work, PlanAsync, cancellationToken);
        sleep.MayLeaveMemory = services.Format.IsInUse(Feature.SleepingTrees);
        await workers.EndAsync(work, sleep, cancellationToken);

        async Task PlanAsync(WorkerHistory history)
        {
            var now = services.Clock.GetUtcNow();
            var until = (now + SignalRules.LongestWait).ToUnixTimeMilliseconds();
            foreach (var (_, begun, end) in await FindAwaitedAsync(workers, history, numbers, cancellationToken))
            {
                if (end is not null)
                    until = 0;
                else if (begun.Kind is OperationKind.Delay or OperationKind.Signal)
                    until = Math.Min(until, begun.Until);
                else if (begun.Kind == OperationKind.Call && await FindApprovalAsync(history, begun) is { } approval)
                    sleep.AwaitedQuestions.Add(approval);
                else if (begun.Kind == OperationKind.Call && (begun.Name == Question.Capability || history.Options.SleepOnCalls))
                    sleep.AwaitedQuestions.Add(TaskIds.OfCall(history.TaskId, begun.Slot, 1));
                else
                    throw new AgentNetException("invalid-request", $"The task cannot sleep during '{begun.Name}'. List only operations with 'canSleep'.");

                if (begun.Kind == OperationKind.Signal && !sleep.AwaitedSignals.Contains(begun.Name)) sleep.AwaitedSignals.Add(begun.Name);
            }

            sleep.RetryAfter = Math.Max(1, until - now.ToUnixTimeMilliseconds());
            if (sleep.AwaitedQuestions.Count > 0 && history.Options.SleepOnCalls) await services.Tasks.AllowSleepingTreesAsync(cancellationToken);
        }

        // If the approval has just been given, its question wakes the task at once.
        async Task<string?> FindApprovalAsync(WorkerHistory history, OperationBegun call) =>
            await new WorkerRuleCheck(history, workers, call).FindQuestionIdAsync(cancellationToken) is { } question
            && !(history.Options.SleepOnCalls && await services.FindAsync(TaskIds.OfCall(history.TaskId, call.Slot, 1), cancellationToken) is not null)
                ? question
                : null;
    }

    /// <summary>Ends the attempt with a failure, and tells the coordinator how far the task has come.</summary>
    /// <param name="causes">The numbers of the failed operations that the next attempt tries again.</param>
    public async Task FailAsync(
        WorkerClient workers, WorkToken work, Problem problem, bool isPermanent, IReadOnlyList<int> causes, CancellationToken cancellationToken)
    {
        if (causes.Count > 0) await ChangeLastAsync(workers, work, ReopenAsync, cancellationToken);

        var failure = new AttemptResult { Outcome = TaskState.Failed, Problem = problem, Permanent = isPermanent };
        if (!isPermanent)
        {
            var stored = await Retry.WhileUnavailableAsync(() => services.Store.ReadAsync(work.Attempt.TaskId, cancellationToken), cancellationToken);
            failure.FinishedWork = CountFinishedWork(stored.Operations);
        }

        await workers.EndAsync(work, failure, cancellationToken);

        Task ReopenAsync(WorkerHistory history) => history.UpdateAsync(workers, change => Reopen(change, causes), cancellationToken);
    }

    /// <summary>Work that has followed the failure of a step, such as a cleanup, is no progress while that step keeps failing.</summary>
    private static int CountFinishedWork(List<RecordedOperation> operations)
    {
        var stuckAfter = operations.Where(operation => operation is { End: null, IsDropped: false }).Min(operation => operation.FailedAfter);
        return operations.Take(stuckAfter ?? int.MaxValue)
            .Count(operation => operation is { IsCompleted: true, IsDropped: false, Begun.Kind: not (OperationKind.Delay or OperationKind.Race) });
    }

    private static bool Reopen(HistoryChange change, IReadOnlyList<int> numbers)
    {
        var failed = numbers.Distinct().Select(change.Get).Where(operation => operation.End?.Failure is not null).ToList();
        if (failed.Count == 0) return false;

        // The code will not repeat its reaction to a failure that does not come again.
        var failedAfter = failed.Min(operation => operation.FailedAfter);
        change.StopExpecting(operation => operation.Number > failedAfter);
        change.Add(new HistoryEntry { Amended = new Amendment { Reopened = { failed.Select(operation => operation.Number) } } });
        return true;
    }

    /// <summary>Uses the history before the attempt ends. Does nothing if it has ended already, since reports may be repeated.</summary>
    private async Task ChangeLastAsync(WorkerClient workers, WorkToken work, Func<WorkerHistory, Task> change, CancellationToken cancellationToken)
    {
        // The worker may have got these numbers from another node.
        _histories.TryRemove(work, out _);
        try
        {
            var history = await OpenAsync(workers, work, cancellationToken);
            using var tenant = Tenant.UseFor(history.Request);
            await change(history);
        }
        catch (AgentNetException lost) when (lost.Code == "attempt-lost")
        {
            // Nothing was changed.
        }
        finally
        {
            _histories.TryRemove(work, out _);
        }
    }

    /// <summary>Returns these operations, with the contenders of each race in its place. Of a race that is decided, only the winner counts.</summary>
    private async Task<List<StoredOperation>> FindAwaitedAsync(
        WorkerClient workers, WorkerHistory history, IReadOnlyList<int> numbers, CancellationToken cancellationToken)
    {
        var (awaited, length) = await history.UpdateAsync(workers, change => (Find(change), change.Stored.Operations.Count), cancellationToken);
        if (length >= TaskHistory.LongHistory)
            await WarnAsync(history, CodeWarnings.HistoryOfWorkerLong(history.Request.Capability, length), cancellationToken);
        return awaited;

        List<StoredOperation> Find(HistoryChange change) => [.. numbers.Distinct().Select(change.Get).SelectMany(operation =>
        {
            if (operation.Begun.Kind != OperationKind.Race) return [StoredOperation.Of(operation)];

            // Only the content of a large signal is not in memory.
            var contenders = change.GetContenders(operation).ConvertAll(StoredOperation.Of);
            return change.Stored.Values.GetValueOrDefault(operation.Begun.Slot) is { } decision
                ? [contenders[WorkerWait.FindWinner(JsonElement.Parse(decision), contenders)]]
                : contenders;
        })];
    }
}
