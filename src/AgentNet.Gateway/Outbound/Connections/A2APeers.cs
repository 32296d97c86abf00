using System.Text.Json.Nodes;
using A2A;

namespace AgentNet.Gateway.Outbound.Connections;

/// <summary>Calls an A2A agent, in any supported version of the protocol.</summary>
internal interface IA2APeer
{
    Task<SendMessageResponse> SendAsync(SendMessageRequest request, CancellationToken cancellationToken);

    Task<AgentTask> GetAsync(string taskId, CancellationToken cancellationToken);

    Task CancelAsync(string taskId, CancellationToken cancellationToken);
}

internal static class A2APeers
{
    /// <summary>Chooses the first interface of the agent card that this build supports. Cards of version 0.3 name it in their top-level fields.</summary>
    public static IA2APeer Choose(JsonObject card, Uri address, HttpClient http)
    {
        foreach (var one in (card["supportedInterfaces"] as JsonArray ?? []).OfType<JsonObject>())
        {
            var (url, binding, version) = ($"{one["url"]}", $"{one["protocolBinding"]}", $"{one["protocolVersion"]}");
            var isOld = version.StartsWith("0.", StringComparison.Ordinal);
            if (isOld && binding == ProtocolBindingNames.JsonRpc) return new OldA2APeer(Check(url), http);
            if (!isOld && binding is ProtocolBindingNames.JsonRpc or ProtocolBindingNames.HttpJson)
                return new A2APeer(new AgentInterface { Url = $"{Check(url)}", ProtocolBinding = binding, ProtocolVersion = version, Tenant = one["tenant"]?.ToString() }, http);
        }

        if ($"{card["preferredTransport"] ?? "JSONRPC"}" == ProtocolBindingNames.JsonRpc && card["url"] is { } old) return new OldA2APeer(Check($"{old}"), http);
        return (card["additionalInterfaces"] as JsonArray ?? []).OfType<JsonObject>().FirstOrDefault(one => $"{one["transport"]}" == ProtocolBindingNames.JsonRpc) is { } other
            ? new OldA2APeer(Check($"{other["url"]}"), http)
            : throw new AgentNetException("connection-failed", $"The agent card of {address} has no interface for JSON-RPC or HTTP. Ask its owner for one.");

        Uri Check(string text)
        {
            if (!Uri.TryCreate(address, text, out var url) || text == "")
                throw new AgentNetException("connection-failed", $"The agent card of {address} names '{text}' as an address, which is an error of that agent.");
            return http.DefaultRequestHeaders.Authorization is null || url.Host == address.Host
                ? url
                : throw new AgentNetException("connection-failed", $"The agent card of {address} names another host, which must not receive your key. Connect to {url.Host} itself.");
        }
    }
}

/// <summary>An agent that speaks version 1.0. Requests name the tenant of its interface, if there is one.</summary>
internal sealed class A2APeer(AgentInterface connection, HttpClient http) : IA2APeer
{
    private readonly IA2AClient _client = A2AClientFactory.Create(
        new AgentCard
        {
            Name = "", Description = "", Version = "", Skills = [], DefaultInputModes = [], DefaultOutputModes = [], Capabilities = new AgentCapabilities(), SupportedInterfaces = [connection],
        },
        http,
        new A2AClientOptions { PreferredBindings = [connection.ProtocolBinding] });

    public Task<SendMessageResponse> SendAsync(SendMessageRequest request, CancellationToken cancellationToken)
    {
        request.Tenant = connection.Tenant;
        return _client.SendMessageAsync(request, cancellationToken);
    }

    public Task<AgentTask> GetAsync(string taskId, CancellationToken cancellationToken) =>
        _client.GetTaskAsync(new GetTaskRequest { Id = taskId, Tenant = connection.Tenant }, cancellationToken);

    public Task CancelAsync(string taskId, CancellationToken cancellationToken) =>
        _client.CancelTaskAsync(new CancelTaskRequest { Id = taskId, Tenant = connection.Tenant }, cancellationToken);
}
