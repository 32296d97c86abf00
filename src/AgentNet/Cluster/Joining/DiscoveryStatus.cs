namespace AgentNet.Joining;

/// <summary>Remembers why a node with <see cref="AgentNetOptions.Discovery"/> has not joined yet, for the message with which it gives up.</summary>
internal sealed class DiscoveryStatus
{
    /// <summary>Why the latest search for other nodes has failed, or null if it has succeeded.</summary>
    public string? SearchFailure { get; set; }

    /// <summary>What the node waits for, judging by the nodes that it has found.</summary>
    public string? Obstacle { get; set; }

    public string Advice => SearchFailure ?? Obstacle ?? "The search for other nodes has not answered. Check AgentNet:Discovery.";
}
