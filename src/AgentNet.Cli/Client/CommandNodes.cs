using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Serialization;
using AgentNet.Cli.Output;
using AgentNet.Client;
using AgentNet.Common;
using AgentNet.Gateway;
using AgentNet.Joining;
using AgentNet.Security;

namespace AgentNet.Cli.Client;

/// <summary>Finds the nodes that a command may use: those named with --url, or those that run on the data folder.</summary>
internal sealed class CommandNodes(AgentNetHttpClientOptions options, string dataFolder, IReadOnlyList<Uri>? named, string? except, Uri? otherwise) : NodeDirectory(options)
{
    /// <summary>Ignores fields that this program does not know, since the node may be newer.</summary>
    private static readonly JsonSerializerOptions Json = new(GatewayJson.Options) { UnmappedMemberHandling = JsonUnmappedMemberHandling.Skip };

    public override string ExplainOtherServer => (named is null ? LocalNode.ExplainMissingApi(dataFolder) : null)
        ?? $"Name your node with --url, with the prefix of its MapAgentNet. If there is none: {LocalNode.MapApiAdvice}";

    public override string ExplainTrust => "name the authority with --ca FILE or in AGENTNET_CA.";

    public override string ExplainKey => HasKey
        ? "The node does not accept the key from --key or AGENTNET_KEY. Use one of its Gateway:ApiKeys."
        : "The node requires an API key. Pass one of its Gateway:ApiKeys with --key or in AGENTNET_KEY.";

    /// <param name="url">One or several addresses, separated by commas; null for any node that runs on the data folder.</param>
    /// <param name="authority">A PEM file with the only authority to trust; null for those that this machine trusts.</param>
    /// <param name="except">The name of a node that is not used.</param>
    /// <param name="otherwise">The address to use when no node runs on the data folder.</param>
    /// <param name="certificate">The folder with a certificate to sign in with.</param>
    public static AgentNetHttpClient Connect(
        string dataFolder, string? url = null, string? key = null, string? authority = null, string? except = null, Uri? otherwise = null,
        string? certificate = null)
    {
        // Without retries, a command fails at once when no node answers.
        var options = new AgentNetHttpClientOptions { ApiKey = key, Certificate = certificate, Json = Json, RetryFor = TimeSpan.Zero };
        var named = url?.Split(',', StringSplitOptions.TrimEntries).Select(ClientSettings.ParseNode).ToList();
        var http = NodeHandler.CreateClient(
            authority is null ? null : ReadAuthority(authority), certificate, useProxy: named?.Exists(node => !node.IsLoopback) == true);
        return new AgentNetHttpClient(http, ownsHttp: true, options, new CommandNodes(options, dataFolder, named, except, otherwise));
    }

    public override IReadOnlyList<Uri> Find() => named is not null
        ? [.. named.Select(NodeUrl.RootOf)]
        : [.. FindRunning(), .. otherwise is null ? Array.Empty<Uri>() : [otherwise]];

    public override string ExplainSilence(string? failure) =>
        named is not null ? $"No node answers at {string.Join(" or ", named.Select(node => node.OriginalString))} ({failure}). Start it there, or name another one with --url."
        : FindRunning().Any() ? $"No node on {dataFolder} answers: {failure}"
        : LocalNode.ExplainMissingApi(dataFolder) is { } reason ? reason
        : otherwise is null ? $"No node runs on {dataFolder}. Start one with: agentnet dev --data {Shell.QuotePath(dataFolder)}"
        : $"No node runs on {dataFolder}, and none answers at {otherwise.OriginalString}. Start one with: agentnet dev";

    private static X509ChainPolicy ReadAuthority(string file)
    {
        try
        {
            return Authority.Read(file);
        }
        catch (Exception wrong) when (wrong is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new AgentNetException("certificate-invalid", $"The authority in '{file}' cannot be read: {wrong.Message}");
        }
    }

    private IEnumerable<Uri> FindRunning() => NodeFile.FindRunning(dataFolder).Where(node => node.Name != except).Select(node => node.Url);
}
