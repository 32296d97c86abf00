namespace ClusterTests.Nodes;

/// <summary>A node as another one sees it.</summary>
internal sealed record ClusterMember(
    string Name, string Address, string Status, bool IsReachable, bool IsCoordinator, int Agents, string? Zone, string? Release);
