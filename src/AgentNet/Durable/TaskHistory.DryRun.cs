using AgentNet.Common.Tenants;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Replay;

namespace AgentNet.Durable;

/// <summary>What the check before a deployment needs.</summary>
internal sealed partial class TaskHistory
{
    /// <summary>Null in a real attempt.</summary>
    public DryRun? DryRun => Observer as DryRun;

    /// <summary>The operations that earlier attempts have begun, in the order in which a replay expects them.</summary>
    public IEnumerable<RecordedOperation> StoredBeginnings => _stored.Order.Where(mark => mark.End is null).Select(mark => mark.Operation);

    /// <summary>Does not return in a dry run. Await it before code that has an effect and is no step.</summary>
    /// <param name="what">What would begin, such as "a request to a model". Null for the work of an unfinished step.</param>
    public Task HaltIfDryAsync(string? what, Work? work = null)
    {
        if (DryRun is not { } dry) return Task.CompletedTask;

        lock (Lock) dry.Halt(CurrentScope, what);
        work?.Dispose();
        return new TaskCompletionSource().Task;
    }
}
