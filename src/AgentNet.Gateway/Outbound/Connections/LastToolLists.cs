using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using AgentNet.Gateway.Connections;
using Microsoft.Extensions.Logging;
using ModelContextProtocol;
using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Outbound.Connections;

/// <summary>
/// Keeps the tools of a <see cref="PersonalServer"/> on offer while the account or key that lists them is refused, since calls use other tokens.
/// The list is in the store, so it also serves after a restart.
/// </summary>
internal sealed class LastToolLists(ConnectionStore store, ILogger<LastToolLists> logger)
{
    // By connection, the list that this node has stored. It is null while the node cannot list the tools.
    private readonly ConcurrentDictionary<string, byte[]?> _saved = [];

    public async Task<IReadOnlyList<Tool>> ListAsync(string name, PersonalServer server, CancellationToken cancellationToken)
    {
        var row = $"tools-{TaskIds.Hash(Encoding.UTF8.GetBytes($"{name} {server.Url}"))}";
        IReadOnlyList<Tool> tools;
        try
        {
            tools = await ConnectionClient.ListToolsAsync(name, server, cancellationToken);
        }
        catch (AgentNetException failure) when (!IsOutage(failure))
        {
            if (await store.FindAsync(row, cancellationToken) is not { } stored) throw;

            if (!_saved.TryGetValue(name, out var before) || before is not null)
                logger.LogWarning("Connection {Name} keeps its last list of tools, and gets no changes of it. {Reason}", name, failure.Message);
            _saved[name] = null;
            return server.Tools = [.. JsonNode.Parse(stored)!.AsArray().Select(McpConnection.ReadTool).OfType<Tool>()];
        }

        var json = JsonSerializer.SerializeToUtf8Bytes<IList<Tool>>([.. tools], McpJsonUtilities.DefaultOptions);
        if (!json.AsSpan().SequenceEqual(_saved.GetValueOrDefault(name))) await store.SaveAsync(row, json, cancellationToken);
        _saved[name] = json;
        return tools;
    }

    /// <summary>While the server itself is down, tasks should wait instead of using up their retries.</summary>
    private static bool IsOutage(Exception? failure) => failure switch
    {
        null => false,
        TimeoutException or IOException => true,
        HttpRequestException { HttpRequestError: not HttpRequestError.Unknown } or HttpRequestException { StatusCode: >= HttpStatusCode.InternalServerError } =>
            true,
        _ => IsOutage(failure.InnerException),
    };
}
