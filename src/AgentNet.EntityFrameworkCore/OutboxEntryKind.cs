namespace AgentNet.EntityFrameworkCore;

/// <summary>What an <see cref="OutboxEntry"/> sends.</summary>
public enum OutboxEntryKind
{
    Task,
    Signal,
}
