using AgentNet.Messages;

namespace AgentNet;

/// <summary>
/// The usage of a stored answer needs no commit of its own. The history has it with the answer, and the coordinator writes
/// it with the next reservation or the result. It counts only while its reservation is open, so it can be repeated.
/// </summary>
public sealed partial class TaskBudget
{
    /// <summary>Repeats the reports of the last attempt that has made any, since the coordinator may have died with it.</summary>
    internal void RepeatReports()
    {
        foreach (var record in _context.TaskHistory.FindLastUsage()) AwaitBeforeNextRequest(ReportLaterAsync(record, outcome: null));
    }

    /// <summary>Returns false if other requests may wait for the rest of this reservation.</summary>
    private bool TryReportLater(RecordStep record, ModelOutcome? outcome)
    {
        if (_run.HasBudget || !record.IsReserved || !_context.TaskHistory.TryAddUsage(record)) return false;

        AwaitBeforeNextRequest(ReportLaterAsync(record, outcome));
        return true;
    }

    private async Task ReportLaterAsync(RecordStep record, ModelOutcome? outcome)
    {
        lock (_reports.Usage) _reports.Usage.Add(record);
        await SendAsync(new RecordStep(record) { Outcome = outcome, CanWait = true });
        lock (_reports.Usage) _reports.Usage.Remove(record);
    }
}
