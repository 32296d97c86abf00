using System.Text.Json;
using AgentNet.Client;

namespace AgentNet;

/// <summary>The settings of an <see cref="AgentNetHttpClient"/>: the configuration section "AgentNet:Client".</summary>
public sealed class AgentNetHttpClientOptions
{
    public const string Section = "AgentNet:Client";

    /// <summary>The addresses of nodes. If one does not answer, the next one is used. The default is http://localhost:8080.</summary>
    public IList<Uri> Nodes { get; } = [];

    /// <summary>One of the Gateway:ApiKeys of the nodes, or a token (JWT).</summary>
    public string? ApiKey { get; set; }

    /// <summary>A folder with tls.crt and tls.key, with which the client signs in over HTTPS instead of a key. It is read once.</summary>
    public string? Certificate { get; set; }

    /// <summary>A PEM file with the authority that issued the certificates of the nodes. By default the client accepts the authorities that this machine trusts.</summary>
    public string? CertificateAuthority { get; set; }

    /// <summary>
    /// How long a request is repeated while no node can accept it. A client that has never reached a node fails at once. This is not a time limit
    /// for tasks: to stop waiting for a task, cancel the call.
    /// </summary>
    public TimeSpan RetryFor { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How inputs and results are serialized. The default is the format of the agents: names in camel case, and enums as strings. A program that
    /// is compiled ahead of time sets the TypeInfoResolver to its JsonSerializerContext.
    /// </summary>
    public JsonSerializerOptions Json { get; set; } = ContentJson.Create();

    /// <summary>How long to wait for a response until the health of the node is checked, and then for the result of this check.</summary>
    internal TimeSpan HealthCheckAfter { get; set; } = TimeSpan.FromSeconds(15);

    /// <summary>How long a stream of events may send nothing before its node is considered dead. Nodes send something every 15 s.</summary>
    internal TimeSpan LongestSilence { get; set; } = TimeSpan.FromSeconds(45);
}
