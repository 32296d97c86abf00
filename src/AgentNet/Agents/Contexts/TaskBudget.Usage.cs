using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet;

/// <summary>
/// The usage of a stored answer needs no commit of its own. The history has it with the answer, and the coordinator writes
/// it with the next reservation or the result. It counts only while its reservation is open, so it can be repeated.
/// </summary>
public sealed partial class TaskBudget
{
    /// <summary>Whether steps travel with other requests. A test network and a check have no node, and take each step at once.</summary>
    private bool CarriesSteps => _reports.Node.Id != "" && _tasks.Format.CanUse(Feature.CarriedSteps);

    /// <summary>Records a step that has used nothing. It shares the commit of the next reservation or of the result, if one follows soon.</summary>
    internal void AddToTimeline(TaskStep step) => ReportLater(new RecordStep { Attempt = _run.Attempt, Step = step, CanWait = true });

    /// <summary>Repeats the reports of the last attempt that has made any, since the coordinator may have died with it.</summary>
    internal void RepeatReports()
    {
        foreach (var record in _context.TaskHistory.FindLastUsage()) ReportLater(new RecordStep(record) { CanWait = true });
    }

    /// <summary>Reports the steps so far. Returns true if the task is certain to go on, and false if only a query can tell.</summary>
    internal Task<bool> ConfirmRunningAsync(CancellationToken cancellationToken) => Retry.WhileUnavailableAsync(
        async () =>
        {
            if (!CarriesSteps) return false;

            var steps = _reports.Steps.Take();
            var request = new BeginCall { TaskId = _run.Attempt.TaskId, Steps = { steps?.Records ?? [] } };
            var answer = await _tasks.AskAsync<CallChecked>(request, cancellationToken);
            steps?.MarkReceived();
            return answer.IsRunning;
        },
        cancellationToken);

    private Task<BudgetReserved> SendWithStepsAsync(ReserveBudget request, CancellationToken cancellationToken) => Retry.WhileUnavailableAsync(
        async () =>
        {
            var steps = CarriesSteps ? _reports.Steps.Take() : null;
            var answer = await _tasks.AskAsync<BudgetReserved>(
                steps is null ? request : new ReserveBudget(request) { EarlierSteps = { steps.Records } }, cancellationToken);
            steps?.MarkStored();
            return answer;
        },
        cancellationToken);

    /// <summary>Returns false if other requests may wait for the rest of this reservation.</summary>
    private bool TryReportLater(RecordStep record, ModelOutcome? outcome)
    {
        if (_run.HasBudget || !record.IsReserved || !_context.TaskHistory.TryAddUsage(record)) return false;

        ReportLater(new RecordStep(record) { Outcome = outcome, CanWait = true });
        return true;
    }

    private void ReportLater(RecordStep record)
    {
        var reporting = _reports.Steps.ReportAsync(record, mayWait: CarriesSteps, SendAsync, _context.CancellationToken);
        lock (_lock) _timeline = _timeline.IsCompletedSuccessfully ? reporting : Task.WhenAll(_timeline, reporting);
    }
}
