namespace AgentNet.Messages;

public sealed partial class SubmittedTask
{
    /// <summary>A new message of a chat as the coordinator has accepted it, with its stored ids. Null for other tasks, and for one that existed.</summary>
    internal TaskInfo? Accepted { get; set; }

    /// <summary>A turn of the coordinator before all events of <see cref="Accepted"/>.</summary>
    internal long AfterTurn { get; set; }
}
