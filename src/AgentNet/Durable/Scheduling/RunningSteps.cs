using AgentNet.Durable.Operations;
using AgentNet.Messages;

namespace AgentNet.Durable.Scheduling;

/// <summary>
/// The steps that an attempt finishes before it fails or moves to another node, since the next attempt would run them again. Used under the lock of its
/// history.
/// </summary>
internal sealed class RunningSteps(TaskHistory history)
{
    // Running steps in the branches that have lost against a failure. That race runs again if its failure ends the attempt.
    private List<StepOperation>? _losers;
    private HashSet<Operation>? _refused;

    public IEnumerable<StepOperation> Losers => _losers ?? [];

    /// <summary>Whether this code is inside a step that has not ended. A race alone is not enough.</summary>
    public static bool Contain(CodeScope scope) =>
        scope.Step is { } step && (step is { Begun.Kind: OperationKind.Step, IsRunning: true } || Contain(step.Scope));

    /// <summary>Returns a step that the attempt has to wait for. One that waits for a call, a signal or a time continues in the next attempt.</summary>
    public StepOperation? FindBusy() => history.Finder is null
        ? history.Open.OfType<StepOperation>().FirstOrDefault(IsBusy) ?? _losers?.Find(step => step.IsWorking)
        : null;

    /// <summary>Notes that an operation stays open and never runs, since its task is undone or its attempt has ended.</summary>
    public void NoteRefused(Operation operation)
    {
        (_refused ??= []).Add(operation);
        if (history.End.IsDraining) history.Pump.Kick();
    }

    /// <summary>Returns the step whose outcome the code gets next, or null. Outer steps need the outcomes of inner ones to go on.</summary>
    public StepOperation? FindEnded() =>
        history.Open.OfType<StepOperation>().Where(HasEnded).MinBy(step => step.EndEntry) is { } next && history.Outcomes.IsReady(next) ? next : null;

    public void AddLosers(IEnumerable<Operation> losers) =>
        (_losers ??= []).AddRange(losers.OfType<StepOperation>().Where(step => step is { Begun.Kind: OperationKind.Step, IsRunning: true }));

    /// <summary>Notes that the step of a losing branch has ended, and stores its result.</summary>
    /// <param name="outcome">Null if it has begun an operation, which gets no outcome.</param>
    public void EndLoser(StepOperation? step, Outcome? outcome)
    {
        if (step is null || _losers?.Remove(step) != true) return;

        if (outcome is { Error: null, IsMismatch: false } && history.End.StoresOutcomes) history.Recorder.RecordEnd(step, outcome);
        history.Pump.KickIfPending();
    }

    /// <summary>A stored outcome that the replay has not reached does not count: the code must not get it out of order.</summary>
    private static bool HasEnded(StepOperation step) => step is { Outcome.IsMismatch: false, Record.IsEndQueued: false };

    private bool IsBusy(StepOperation step) => HasEnded(step)
        || (step is { Outcome: null, Record: { End: null }, IsWorking: true, Earlier: null or { IsCompleted: true } }
            && _refused?.Contains(step) != true && (step.Begun.Kind == OperationKind.Step || Contain(step.Scope)));
}
