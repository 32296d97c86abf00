using AgentNet.Tasks;

namespace AgentNet.Messages;

public sealed partial class TaskEvent
{
    /// <summary>The position from which a client can continue after this event. It follows from the event's place in its turn and is not stored.</summary>
    public EventId Id { get; internal set; }

    /// <summary>Whether only the coordinator needs the event, since nothing has happened to the task. Streams leave it out.</summary>
    internal bool IsBookkeeping => HasTreeStored || Woken is { StillSleeps: true } || Started is { HasPlaceAgain: true };
}
