using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Outbound.Connections;

/// <summary>An open connection to a server whose tools the network uses, over MCP or A2A.</summary>
internal interface IToolServer : IAsyncDisposable
{
    /// <summary>The kind of the agent that offers its tools in the registry.</summary>
    AgentKind Kind { get; }

    Task<IReadOnlyList<Tool>> ListToolsAsync(CancellationToken cancellationToken);

    Task<ToolAnswer> CallAsync(string tool, ToolCall call, CancellationToken cancellationToken);
}

/// <param name="Result">The result of the task, as JSON.</param>
/// <param name="Parts">The JSON that a model reads instead, if the result lacks parts of the answer or has them in a form that a model cannot read.</param>
internal sealed record ToolAnswer(byte[] Result, byte[]? Parts = null);

/// <param name="TaskId">The id of the task. It is the same for each attempt, so that the server can recognize a retry.</param>
/// <param name="Attempt">1 for the first attempt.</param>
internal sealed record ToolCall(string TaskId, ReadOnlyMemory<byte> Input, int Attempt = 1, string Person = "");
