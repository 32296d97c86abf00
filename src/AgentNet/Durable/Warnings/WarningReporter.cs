using System.Diagnostics;
using AgentNet.Durable.Scheduling;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks.Waits;

namespace AgentNet.Durable.Warnings;

/// <summary>Reports the mistakes in the code of a task, and holds the task for them. Used under the lock of its history.</summary>
internal sealed class WarningReporter(TaskHistory history)
{
    private HashSet<(string Code, string Subject)>? _reported;

    /// <summary>Ends when all warnings so far are in the timeline.</summary>
    public Task Reporting { get; private set; } = Task.CompletedTask;

    private TaskHistories Services => history.Services;

    /// <summary>Writes a warning to the log and the timeline, once in each attempt.</summary>
    /// <param name="isCertain">False if correct code may get it too. The crash test then ignores it.</param>
    public void Report(CodeWarning warning, bool isCertain = true)
    {
        Debug.Assert(history.Lock.IsHeldByCurrentThread);
        if (!(_reported ??= []).Add((warning.Code, warning.Subject))) return;

        warning = history.AddDoubt(warning);
        if (isCertain) history.Observer?.Warned(warning);

        Services.Logger.LogWarning("Task {TaskId} ({Code}): {Message}", history.TaskId, warning.Code, warning.Message);
        var (before, step) = (Reporting, TaskStep.OfWarning(new Problem(warning.Code, warning.Message), warning.Subject, history.Now));
        Reporting = Task.Run(async () =>
        {
            await before;
            await Services.Tasks.RecordAsync(history.Run.Attempt, step, history.CancellationToken);
        });
    }

    /// <summary>Reports a warning and holds the task, unless the attempt has ended for another reason than a sleep.</summary>
    /// <param name="retryDelay">Null if only an update or an operator wakes the task.</param>
    public void Hold(CodeWarning warning, TimeSpan? retryDelay = null)
    {
        if (!history.End.CanHold) return;

        Report(warning);
        history.Recorder.Append(new HistoryEntry { Held = $"{warning.Code} {warning.Subject}" });

        var until = Services.Clock.GetUtcNow() + (retryDelay ?? SignalRules.LongestWait);
        var problem = CodeWarnings.ExplainHold(history.AddDoubt(warning));
        history.End.PauseAfterSteps(new AttemptPause(until, new AttemptResult { Sleeps = true, Problem = problem }));
    }
}
