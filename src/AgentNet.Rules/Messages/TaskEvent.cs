using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Messages;

public sealed partial class TaskEvent
{
    /// <summary>The position from which a client can continue after this event. It follows from the event's place in its turn and is not stored.</summary>
    public EventId Id { get; internal set; }

    /// <summary>Whether only the coordinator needs the event, since nothing has happened to the task. Streams leave it out.</summary>
    internal bool IsBookkeeping => HasTreeStored || Woken is { StillSleeps: true } || Started is { HasPlaceAgain: true };

    /// <summary>The name under which readers of the feed wait for the task that this event submits: its conversation, or the questions of its tenant.</summary>
    internal string? Receiver => Submitted is { IsQuestion: true } ? QuestionsOf(TenantId.TenantOf(TaskId)) : Submitted?.Agent;

    /// <summary>The space keeps this name apart from the ids of tasks.</summary>
    internal static string QuestionsOf(string tenant) => $"questions {tenant}";
}
