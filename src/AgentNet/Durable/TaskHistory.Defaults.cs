using AgentNet.Common.Compatibility;
using AgentNet.Durable.Warnings;

namespace AgentNet.Durable;

/// <summary>A task of a release before 0.5 has not recorded its defaults, so a changed call may mean that it has got the wrong ones.</summary>
internal sealed partial class TaskHistory
{
    private volatile bool _reliesOnAssumedDefaults;
    private volatile bool _doubtsDefaults;

    /// <summary>Notes that a change shapes a value that the code gets. If the program has the other side of it, a changed call holds the task.</summary>
    public void RelyOn(Change change)
    {
        if (_stored.Defaults is not null) return;

        _reliesOnAssumedDefaults = true;
        if (Options.Has(change) != change.IsIn(Options.DefaultsInUse)) _doubtsDefaults = true;
    }

    /// <summary>Names the defaults as a possible cause of a changed call, if they can be one.</summary>
    public CodeWarning AddDoubt(CodeWarning warning) => _reliesOnAssumedDefaults && warning.Code == CodeWarnings.CallChangedCode
        ? warning with
        {
            Message = $"{warning.Message} But first check the defaults: this task began on an earlier release, and is replayed with those of "
                + $"{Services.DefaultsOfEarlierTasks}. If the program had others then, name those in {DefaultSettings.EarlierTasksKey}.",
        }
        : warning;
}
