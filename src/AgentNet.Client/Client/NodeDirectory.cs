namespace AgentNet.Client;

/// <summary>Lists the nodes that a client may use, and explains how to correct its settings.</summary>
internal class NodeDirectory(AgentNetHttpClientOptions options)
{
    private static readonly Uri Default = new("http://localhost:8080");

    protected bool HasKey => options.ApiKey is not null;

    /// <summary>Returns the nodes in the order in which they are tried.</summary>
    public virtual IReadOnlyList<Uri> Find() => options.Nodes.Count == 0 ? [Default] : [.. options.Nodes];

    /// <param name="failure">The error of the last node that was tried; null if there is no node to try.</param>
    public virtual string ExplainSilence(string? failure) =>
        $"No node answers at {string.Join(", ", Find().Select(node => node.OriginalString))} ({failure}). Start one there, or correct {AgentNetHttpClientOptions.Section}:{nameof(options.Nodes)}.";

    public virtual string ExplainOtherServer => $"Correct {AgentNetHttpClientOptions.Section}:{nameof(options.Nodes)}.";

    public virtual string ExplainTrust => $"name the authority in {AgentNetHttpClientOptions.Section}:{nameof(options.CertificateAuthority)}.";

    public string ExplainSignIn => HasKey || string.IsNullOrEmpty(options.Certificate)
        ? ExplainKey
        : "The node has not received the certificate. Call it by https and without a proxy that ends TLS, and set Gateway:Clients:NAME:CertificateHashes.";

    public virtual string ExplainKey => HasKey
        ? $"The node does not accept the key in {AgentNetHttpClientOptions.Section}:{nameof(options.ApiKey)}. Use one of its Gateway:ApiKeys."
        : $"The node requires an API key. Set {AgentNetHttpClientOptions.Section}:{nameof(options.ApiKey)} to one of its Gateway:ApiKeys.";
}
