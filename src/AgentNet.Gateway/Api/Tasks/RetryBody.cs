namespace AgentNet.Gateway.Tasks;

/// <summary>How a failed or held task continues. Without any field it continues where it stopped.</summary>
/// <param name="From">The name or number of the step, call or stage from which all work is done again.</param>
/// <param name="Reuse">For a held task: the call whose input has changed gets the earlier result.</param>
/// <param name="Again">For a held task: the call whose input has changed runs again.</param>
/// <param name="Confirm">Allows a retry that repeats finished work, or that follows work which finished after the failure.</param>
/// <param name="DryRun">Only returns what the retry would do.</param>
/// <param name="Budget">A new budget. By default the retry gets what the failed task has left.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RetryBody(
    string? From = null, bool Reuse = false, bool Again = false, bool Confirm = false, bool DryRun = false, BudgetBody? Budget = null)
{
    /// <summary>Skips the undo at which the task is held, and runs the others.</summary>
    public bool SkipUndo { get; init; }

    /// <summary>Ends a task that is undoing its work, without any more undos.</summary>
    public bool GiveUp { get; init; }
}
