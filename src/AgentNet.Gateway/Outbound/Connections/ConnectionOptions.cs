namespace AgentNet.Gateway.Connections;

/// <summary>An entry of the section "Connections": an MCP server or A2A agent whose tools the network may use. The name of the entry is that of the connection.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ConnectionOptions
{
    public const string Section = "Connections";

    /// <summary>The address of the server. A setting is needed only for a server that requires a key; others are added with `agentnet connect`.</summary>
    public Uri? Url { get; set; }

    /// <summary>The key of the server, sent as "Authorization: Bearer KEY".</summary>
    public string? Key { get; set; }

    /// <summary>The program to start instead of calling an address. It speaks MCP over its standard input and output, and only settings can name it.</summary>
    public string? Command { get; set; }

    /// <summary>The arguments of <see cref="Command"/>.</summary>
    public string[] Arguments { get; set; } = [];

    /// <summary>Whether its tools read what outsiders can write, such as mail. Their callers are then marked. Set it on all nodes.</summary>
    public bool Untrusted { get; set; }
}
