using AgentNet.Common.Sealing;

namespace AgentNet.Sealing;

/// <summary>The keys with which the cluster encrypts inputs, results and threads before they are stored, and those of sealed values.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SealOptions
{
    /// <summary>Keys of 32 bytes in base64. One of them encrypts, until you remove it. All nodes need the same keys. Without a key, nothing is encrypted.</summary>
    public string[] Keys { get; set; } = [];

    /// <summary>
    /// Whether this node accepts nodes without one of its keys, with AgentNet:Discovery=store. Set it only while you add the first key to a running cluster.
    /// </summary>
    public bool AdmitNodesWithoutKeys { get; set; }

    /// <summary>The keys that open values which are sealed for this service. Only its own nodes may have them. `agentnet seal keys` creates one.</summary>
    public string[] PrivateKeys { get; set; } = [];

    /// <summary>The public key of each service for which this program seals values, by the name of that service.</summary>
    public Dictionary<string, string> PublicKeys { get; set; } = [];

    /// <exception cref="AgentNetException">A key is invalid.</exception>
    internal void Check()
    {
        ReadKeys();
        ReadPrivateKeys();
        ReadPublicKeys();
    }

    internal List<ServiceKey> ReadPrivateKeys() => [.. PrivateKeys.Select((text, index) => ServiceKey.ReadPrivate(text, $"AgentNet:Seal:PrivateKeys:{index}"))];

    internal NamedSettings<ServiceKey> ReadPublicKeys() =>
        new(PublicKeys.ToDictionary(key => key.Key, key => ServiceKey.ReadPublic(key.Value, $"AgentNet:Seal:PublicKeys:{key.Key}")));

    internal List<SealKey> ReadKeys() => [.. Keys.Select(Read).DistinctBy(key => key.Name)];

    private static SealKey Read(string text, int index)
    {
        var key = new byte[SealKey.Size];
        return Convert.TryFromBase64String(text, key, out var length) && length == SealKey.Size
            ? new SealKey(key)
            : throw new AgentNetException("invalid-setting", $"AgentNet:Seal:Keys:{index} must be {SealKey.Size} bytes in base64. Create a key with: openssl rand -base64 {SealKey.Size}");
    }
}
