namespace AgentNet.Balancing;

/// <summary>When and where a task ran, in milliseconds.</summary>
internal sealed record TaskRun(long ArrivedAt, long AssignedAt, long EndedAt, string AgentId)
{
    public long Duration => Math.Max(1, EndedAt - AssignedAt);
}
