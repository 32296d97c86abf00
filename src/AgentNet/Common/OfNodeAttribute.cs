namespace AgentNet.Common;

/// <summary>Asks for the node's actor system. A plain <see cref="ActorSystem"/> is that of the application, if it calls AddAkka.</summary>
/// <remarks>The generator of request delegates ignores derived attributes, so endpoints name <see cref="NodeKey"/> themselves.</remarks>
[AttributeUsage(AttributeTargets.Parameter)]
internal sealed class OfNodeAttribute() : FromKeyedServicesAttribute(NodeKey)
{
    /// <summary>The name of the node's actor system, and the key of its services.</summary>
    public const string NodeKey = "agentnet";
}
