using AgentNet;
using Microsoft.Extensions.AI;
using Support;

namespace ClusterTests.Nodes;

/// <summary>A chat whose model answers at once, so that only the processor limits it.</summary>
internal static class SupportChat
{
    public const string Name = "support";
    public const string Answer = "Your order is on its way.";

    public static AgentNetBuilder Add(AgentNetBuilder net) =>
        net.AddAgent(new TestModel((_, _) => new TextContent(Answer)).AsAIAgent(name: Name, instructions: "You help customers."));
}
