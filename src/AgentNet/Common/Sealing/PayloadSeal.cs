using AgentNet.Storage;

namespace AgentNet.Sealing;

/// <summary>
/// Encrypts payloads before they are stored, as soon as all nodes can decrypt them. When a key is replaced, the store keeps it, encrypted with the
/// new one. So the nodes need only the new key to read earlier payloads.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class PayloadSeal(AgentNetOptions options)
{
    private readonly List<SealKey> _own = options.Seal.ReadKeys();
    private SealKey? _current;
    private Cluster? _cluster;

    /// <summary>The keys that this node has, and those that it has found in the store.</summary>
    internal Dictionary<string, SealKey> Keys { get; private set; } = [];

    /// <summary>Null while the messages of progress and errors are to be stored as they are.</summary>
    internal TextSeal? Texts => AllNodesUse(Feature.SealedTexts) ? new TextSeal(_current!) : null;

    /// <summary>Returns the name of the key that encrypts new payloads.</summary>
    /// <param name="stored">See <see cref="Open"/>.</param>
    internal static string CurrentIn(string stored) => stored.Split(' ')[0];

    /// <summary>Finds the keys of the payloads.</summary>
    /// <param name="stored">The name of the current key, then replaced keys, each encrypted with a later one. Null if nothing is encrypted yet.</param>
    /// <returns>What the store should contain from now on.</returns>
    /// <exception cref="AgentNetException">This node lacks the current key.</exception>
    internal string? Open(string? stored)
    {
        if (stored is null && _own.Count == 0) return null;

        stored ??= _own[0].Name;
        Keys = _own.ToDictionary(key => key.Name);
        var copies = new HashSet<(string Key, string Encrypter)>();
        foreach (var copy in stored.Split(' ').Skip(1).Reverse().Select(Convert.FromBase64String))
        {
            if (!Keys.TryGetValue(SealKey.NameOf(copy), out var later) || later.TryOpen("", copy) is not { } secret) continue;

            var key = new SealKey(secret);
            Keys.TryAdd(key.Name, key);
            copies.Add((key.Name, later.Name));
        }

        if (!Keys.ContainsKey(CurrentIn(stored)))
            throw new AgentNetException("payload-sealed", $"The payloads in this store are encrypted, and AgentNet:Seal:Keys lacks the key {CurrentIn(stored)}. Set the same keys as on the other nodes.");

        foreach (var key in Keys.Values) key.Publish();

        // The key stays the same until it is removed from the settings. By then, all nodes have the next one.
        _current = _own.Find(key => key.Name == CurrentIn(stored)) ?? _own[0];
        var missing = _own.Where(key => key != _current && !copies.Contains((_current.Name, key.Name))).Select(key => Convert.ToBase64String(_current.SealWith(key)));
        return string.Join(' ', [_current.Name, .. stored.Split(' ').Skip(1), .. missing]);
    }

    /// <summary>Sets the cluster whose nodes must be able to decrypt payloads.</summary>
    internal void Follow(Cluster cluster) => _cluster = cluster;

    /// <summary>Whether all nodes have keys, and know a feature that uses them.</summary>
    internal bool AllNodesUse(int feature) =>
        _current is not null && _cluster?.State.Members.All(node => NodeId.HasSealKeys(node) && NodeId.FormatOf(node) >= feature) != false;

    /// <summary>Returns a key for signatures from each key in the settings, the current one first. A replaced key has none, since it may have leaked.</summary>
    internal IEnumerable<byte[]> DeriveSigningKeys(byte[] stored) => _own.OrderBy(key => key != _current).Select(key => key.DeriveSigningKey(stored));

    /// <summary>Returns a hash for the name of content that is short enough to be guessed. Null if the network has no key.</summary>
    internal byte[]? TryHash(ReadOnlySpan<byte> content) => _current?.Hash(content);

    /// <summary>Returns null if the content is to be stored as it is.</summary>
    internal byte[]? TrySeal(string owner, ReadOnlySpan<byte> content) =>
        _current is not null && (_cluster is null || _cluster.State.Members.All(NodeId.HasSealKeys)) ? _current.Seal(owner, content) : null;
}
