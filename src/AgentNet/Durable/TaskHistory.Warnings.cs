using AgentNet.Durable.Operations;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;

namespace AgentNet.Durable;

/// <summary>Decides whether a mistake in the code holds its task.</summary>
internal sealed partial class TaskHistory
{
    /// <summary>Reports a mistake, and holds the task if the program has chosen that. Returns whether the task goes on.</summary>
    /// <param name="call">The call that has changed, if that is the mistake.</param>
    public bool Warn(CodeWarning warning, Operation? call = null)
    {
        lock (Lock)
        {
            var goesOn = !HoldsFor(call) || Observer?.IgnoresHolds == true || _stored.FindDecision(warning.Code, warning.Subject) is not null;
            if (goesOn) Warnings.Report(warning);
            else Warnings.Hold(warning);
            return goesOn;
        }
    }

    /// <summary>Whether the task is held when this call changes.</summary>
    public bool HoldsFor(Operation? call) => Holds || call is { IsTyped: true } || (_doubtsDefaults && call is not null);

    /// <summary>Holds a task whose input no longer fits, if an earlier attempt has done anything.</summary>
    public async Task HoldIfBegunAsync(string problem)
    {
        if (_stored.IsEmpty && (await Services.FindAsync(new FindTasks { ParentId = TaskId, Limit = 1 }, CancellationToken)).Count == 0) return;

        lock (Lock) Warnings.Hold(CodeWarnings.StoredDataMismatch(Run.Task.Capability, $"input of '{Run.Task.Capability}'", problem));
    }

    /// <summary>Reports a warning that never holds the task.</summary>
    public void Advise(CodeWarning warning)
    {
        lock (Lock) Warnings.Report(warning);
    }

    /// <summary>Reports that a replay has another value than the first run. Earlier releases went on then, so a setting decides about a hold.</summary>
    public void WarnOfChangedValue(CodeWarning warning)
    {
        if (Options.Tasks.HoldChangedValues) Warn(warning);
        else Advise(warning);
    }

    /// <summary>Reports that a replay has another prompt, other work or another order. Returns whether the task goes on.</summary>
    public bool WarnOfChangedReplay(CodeWarning warning)
    {
        if (Options.Tasks.HoldChangedReplays) return Warn(warning);

        Advise(warning);
        return true;
    }

    /// <summary>Holds the task, unless an operator has decided that it goes on. Returns whether it does.</summary>
    public bool HoldUntilDecided(CodeWarning warning)
    {
        lock (Lock)
        {
            if (_stored.FindDecision(warning.Code, warning.Subject) is not null) return true;
            Warnings.Hold(warning);
            return false;
        }
    }

    public bool WasHeldFor(CodeWarning warning) => _stored.WasHeldFor(warning.Code, warning.Subject);

    /// <summary>Holds the task, whatever the settings say.</summary>
    public void HoldFor(CodeWarning warning)
    {
        lock (Lock) Warnings.Hold(warning);
    }
}
