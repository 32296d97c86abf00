using AgentNet.Durable.Warnings;

namespace AgentNet.Durable;

/// <summary>A build that cannot run a task at all says nothing about the task. Its work waits for the next build, instead of being undone.</summary>
internal sealed partial class TaskHistory
{
    public const string FrameworkUnsupported = "framework-unsupported";

    private static readonly TimeSpan LongestBuildWait = TimeSpan.FromHours(1);

    /// <summary>The exception of the agent's factory or constructor in this attempt, or null.</summary>
    public Exception? CreationFailure { get; set; }

    /// <summary>Holds a task that has begun its work. It tries again by itself, since a factory may also fail for a moment.</summary>
    private bool TryHoldForBuild(Exception error)
    {
        var unsupported = CausesOf(error).OfType<PermanentTaskException>().FirstOrDefault(cause => cause.Code == FrameworkUnsupported);
        var isOfFactory = error == CreationFailure && error is not (PermanentTaskException or TaskPostponedException or TaskDeclinedException);
        if ((unsupported is null && !isOfFactory) || !MayHaveRunBefore || _stored.Operations.Count == 0 || CancellationToken.IsCancellationRequested) return false;

        var warning = unsupported is null
            ? CodeWarnings.AgentBroken(Run.Task.Capability, error)
            : new CodeWarning(FrameworkUnsupported, Run.Task.Capability, unsupported.Message);
        Services.Logger.LogError(error, "This build cannot continue task {TaskId}, which is held.", TaskId);

        var holds = _stored.Entries.Count(entry => entry.Held.StartsWith(warning.Code, StringComparison.Ordinal));
        Warnings.Hold(warning, TimeSpan.FromSeconds(Math.Min(Math.Pow(2, holds), LongestBuildWait.TotalSeconds)));
        return true;
    }
}
