using System.Security.Cryptography;
using AgentNet.Gateway.Http;
using AgentNet.Gateway.Outbound.Connections;
using ModelContextProtocol.Protocol;

namespace AgentNet.Gateway.Connections;

/// <summary>A tool of a connected server, as people see it before they approve it.</summary>
/// <param name="Fingerprint">A hash of everything that a model reads about the tool. When it changes, the tool must be approved again.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ConnectedTool(string Name, string Description, string Fingerprint, bool IsApproved)
{
    // The limit for names of capabilities.
    private const int MaxNameLength = 100;

    internal static ConnectedTool Of(Tool tool, Connection? connection)
    {
        var fingerprint = Convert.ToHexStringLower(SHA256.HashData(JsonSerializer.SerializeToUtf8Bytes(new { tool.Name, tool.Description, tool.InputSchema, tool.OutputSchema })).AsSpan(0, 16));
        return new ConnectedTool(tool.Name, tool.Description ?? "", fingerprint, connection?.Approved.GetValueOrDefault(tool.Name) == fingerprint);
    }

    /// <summary>Maps the name of each tool to that of its capability. That begins with the name of the connection, so that a tool cannot pose as another capability.</summary>
    internal static Dictionary<string, string> NameCapabilities(IEnumerable<Tool> tools, string connection)
    {
        var longest = MaxNameLength - connection.Length - 1;
        return UniqueNames.Of(tools.Select(tool => tool.Name), Clean).ToDictionary(one => one.Key, one => $"{connection}.{one.Value}");

        string Clean(string name)
        {
            var allowed = string.Concat(name.Select(letter => char.IsAsciiLetterOrDigit(letter) || letter is '.' or '_' or '-' ? letter : '_'));
            return allowed == name && name.Length <= longest ? name : allowed[..Math.Clamp(longest - UniqueNames.SuffixLength, 0, allowed.Length)];
        }
    }

    internal static Capability ToCapability(Tool tool, string name) => new()
    {
        Name = name,
        Description = tool.Description ?? "",
        InputSchema = ForeignSchema.Fit(tool.InputSchema),
        OutputSchema = tool.OutputSchema is { } schema ? ForeignSchema.Fit(schema) : "",
    };
}
