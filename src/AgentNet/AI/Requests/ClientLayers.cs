using System.Reflection;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>Reads the layers of a chat client.</summary>
internal static class ClientLayers
{
    /// <summary>Returns a client and those inside it, the outermost first.</summary>
    public static IEnumerable<IChatClient> Of(IChatClient client)
    {
        for (var layer = client; layer is not null; layer = layer is DelegatingChatClient outer ? FrameworkInternals.InnerOf(outer) : null) yield return layer;
    }

    /// <summary>Agent Framework's own layers keep histories and context, so a replay must pass them. Its telemetry should show only real requests.</summary>
    public static bool UsesSession(IChatClient layer) =>
        FrameworkInternals.IsOfFramework(layer.GetType()) && !layer.GetType().Name.Contains("Telemetry", StringComparison.Ordinal);

    /// <summary>Whether a loop belongs to one agent, which has created it.</summary>
    public static bool IsOfOneAgent(FunctionInvokingChatClient loop) => Of(loop).Any(layer => FrameworkInternals.IsOfFramework(layer.GetType()));

    /// <summary>Whether all requests pass the loop of a client. A cache or a router above it may answer without it.</summary>
    public static bool AlwaysReachLoop(IChatClient client) =>
        Of(client).FirstOrDefault(layer => layer is FunctionInvokingChatClient or CachingChatClient || HasOtherClients(layer)) is FunctionInvokingChatClient;

    private static bool HasOtherClients(IChatClient layer) => !FrameworkInternals.IsOfFramework(layer.GetType()) && Array.Exists(
        layer.GetType().GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic),
        field => field.FieldType.IsAssignableTo(typeof(IChatClient)) || field.FieldType.IsAssignableTo(typeof(IEnumerable<IChatClient>)));
}
