using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Waits;
using AgentNet.Tenants;

namespace AgentNet.Workers.Operations;

/// <summary>Warnings about the code of workers, and tasks that are held for them.</summary>
internal sealed partial class WorkerOperations
{
    /// <summary>Adds a warning to the task or holds it, unless an operator has decided that it goes on.</summary>
    /// <exception cref="AgentNetException">The task is held, so the worker has lost it.</exception>
    public async Task ReportAsync(WorkerClient workers, WorkToken work, WorkerMistake mistake, CancellationToken cancellationToken)
    {
        var warning = mistake.ToWarning();
        var history = await OpenAsync(workers, work, cancellationToken);
        using var tenant = Tenant.UseFor(history.Request);
        if (mistake.CanHold && await history.UpdateAsync(workers, TryHold, cancellationToken))
            throw await HoldAsync(workers, history, warning, cancellationToken);

        await WarnAsync(history, warning, cancellationToken);

        bool TryHold(HistoryChange change)
        {
            if (history.Options.ChangedCalls != ChangedCalls.Hold) return false;
            if (change.Stored.FindDecision(warning.Code, warning.Subject) == true) return false;

            change.Add(new HistoryEntry { Held = $"{warning.Code} {warning.Subject}" });
            return true;
        }
    }

    /// <summary>Holds a task again that was woken without a decision. Its worker would see the second use only after the first has got an outcome.</summary>
    private async Task HoldIfStillAmbiguousAsync(WorkerClient workers, WorkerHistory history, CancellationToken cancellationToken)
    {
        if (await history.UpdateAsync(workers, change => change.FindUndecidedHold(WorkerMistake.Ambiguous), cancellationToken) is { } subject)
            throw await HoldAsync(workers, history, WorkerMistake.DescribeAmbiguous(subject), cancellationToken);
    }

    /// <summary>Ends the attempt, and returns the error for its worker.</summary>
    private async Task<AgentNetException> HoldAsync(WorkerClient workers, WorkerHistory history, CodeWarning warning, CancellationToken cancellationToken)
    {
        await WarnAsync(history, warning, cancellationToken);
        var reason = CodeWarnings.ExplainHold(warning);
        var held = new AttemptResult { Sleeps = true, RetryAfter = (long)SignalRules.LongestWait.TotalMilliseconds, Problem = reason };
        await workers.EndAsync(history.Work, held, cancellationToken);
        return new AgentNetException("attempt-lost", $"Task '{history.TaskId}' is held. {reason.Message}");
    }

    private Task WarnAsync(WorkerHistory history, CodeWarning warning, CancellationToken cancellationToken)
    {
        services.Logger.LogWarning("Task {TaskId} ({Code}): {Message}", history.TaskId, warning.Code, warning.Message);
        var step = TaskStep.OfWarning(new Problem(warning.Code, warning.Message), warning.Subject, services.Clock.GetUtcNow().ToUnixTimeMilliseconds());
        return services.Tasks.RecordAsync(history.Work.Attempt, step, cancellationToken);
    }
}
