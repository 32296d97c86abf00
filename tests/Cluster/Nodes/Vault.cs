using AgentNet;
using AgentNet.Agents;

namespace ClusterTests.Nodes;

/// <summary>Opens a sealed card, and keeps it in the memory of its process.</summary>
[Agent("vault")]
internal sealed class Vault(Sealer sealer)
{
    private static string _lastCard = "";

    [Capability("charge")]
    public string Charge(Sealed<string> card)
    {
        _lastCard = sealer.Open(card);
        return _lastCard[^4..];
    }
}
