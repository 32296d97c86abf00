using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Connections;

/// <summary>An open connection to a server whose tools the network uses, over MCP or A2A.</summary>
internal interface IToolServer : IAsyncDisposable
{
    /// <summary>The kind of the agent that offers its tools in the registry.</summary>
    AgentKind Kind { get; }

    Task<IReadOnlyList<Tool>> ListToolsAsync(CancellationToken cancellationToken);

    /// <summary>Calls a tool and returns its result as JSON.</summary>
    Task<byte[]> CallAsync(string tool, ToolCall call, CancellationToken cancellationToken);
}

/// <param name="TaskId">The id of the task. It is the same for each attempt, so that the server can recognize a retry.</param>
/// <param name="Attempt">1 for the first attempt.</param>
internal sealed record ToolCall(string TaskId, ReadOnlyMemory<byte> Input, int Attempt = 1);
