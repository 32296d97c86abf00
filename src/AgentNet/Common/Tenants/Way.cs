namespace AgentNet.Common.Tenants;

/// <summary>The ways in which an agent begins work that is no sub-task. <see cref="Work.PassOn"/> decides what each of them carries.</summary>
internal enum Way
{
    /// <summary>A task from a client of its own, or from an outbox.</summary>
    Task,

    /// <summary>The run of a keyed agent for another person or tenant, or after the end of the task.</summary>
    KeyedAgent,
    DurableMessage,
    Message,
    Bid,
    Trigger,
    Schedule,
}
