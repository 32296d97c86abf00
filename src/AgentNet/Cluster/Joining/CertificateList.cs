using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AgentNet.Common.Security;
using AgentNet.Sealing;
using AgentNet.Storage;

namespace AgentNet.Joining;

/// <summary>
/// The certificates of the nodes that find each other through the store. Each node lists the hash of its own, and accepts those that the others have
/// listed. So the store contains no secret, and a node that uses a copy of it is unknown to the original network.
/// </summary>
internal sealed class CertificateList(AgentNetOptions options, NodeStore nodes, Func<X509Certificate2> own) : ICertificateList
{
    private readonly List<SealKey> _keys = options.Seal.ReadKeys();
    private readonly SemaphoreSlim _reading = new(1);

    // Kept in memory, so that nodes can connect again while the database is unavailable.
    private volatile IReadOnlyList<NodeCertificateRow> _rows = [];
    private long _readAt;

    /// <summary>Reads the list again, and adds this node's certificate if it is missing.</summary>
    public async Task RenewAsync(string self, CancellationToken cancellationToken)
    {
        await ReadAsync(cancellationToken);
        var hash = HashOf(own());
        if (_rows.Any(row => row.Node == self && row.Hash == hash)) return;

        var proofs = string.Join(' ', _keys.Select(key => Convert.ToBase64String(key.Seal(OwnerOf(hash), []))));
        await nodes.SaveCertificateAsync(new NodeCertificateRow { Node = self, Hash = hash, Proofs = proofs }, cancellationToken);
    }

    /// <summary>Returns why this node cannot connect to another one, or null if it may.</summary>
    public string? FindObstacle(string node)
    {
        // The other node may have a certificate of the same authority.
        if (options.Certificate is not null) return null;

        return _rows.FirstOrDefault(row => row.Node == node) is { } listed
            ? FindFault(listed)
            : "It runs without AgentNet:Discovery=store, so the two cannot connect.";
    }

    public async Task<string?> FindFaultAsync(X509Certificate2 certificate, CancellationToken cancellationToken)
    {
        var hash = HashOf(certificate);
        if (IsAccepted()) return null;

        await ReadAsync(cancellationToken);
        if (IsAccepted()) return null;
        return _rows.FirstOrDefault(row => row.Hash == hash) is { } listed
            ? FindFault(listed)
            : "Its certificate is not listed in the store: it uses another database, or runs without AgentNet:Discovery=store.";

        bool IsAccepted() => _rows.Any(row => row.Hash == hash && FindFault(row) is null);
    }

    private string? FindFault(NodeCertificateRow row) =>
        _keys.Count == 0 || options.Seal.AdmitNodesWithoutKeys || row.Proofs.Split(' ').Any(proof => IsProof(proof, row.Hash))
            ? null
            : "It has none of this node's AgentNet:Seal:Keys. While you add the first key to a running cluster, set AgentNet:Seal:AdmitNodesWithoutKeys=true.";

    private bool IsProof(string proof, string hash)
    {
        var buffer = new byte[proof.Length];
        if (!Convert.TryFromBase64String(proof, buffer, out var length)) return false;

        var content = buffer[..length];
        return _keys.Exists(key => key.Name == SealKey.NameOf(content) && key.TryOpen(OwnerOf(hash), content) is not null);
    }

    // Any caller with an unknown certificate causes a query, so there is only one at a time.
    private async Task ReadAsync(CancellationToken cancellationToken)
    {
        var askedAt = Stopwatch.GetTimestamp();
        await _reading.WaitAsync(cancellationToken);
        try
        {
            if (_readAt > askedAt) return;

            var beganAt = Stopwatch.GetTimestamp();
            _rows = await nodes.FindCertificatesAsync(cancellationToken);
            _readAt = beganAt;
        }
        finally
        {
            _reading.Release();
        }
    }

    private static string HashOf(X509Certificate2 certificate) => Convert.ToHexStringLower(certificate.GetCertHash(HashAlgorithmName.SHA256));

    private static string OwnerOf(string hash) => SystemNames.CertificateOwnerPrefix + hash;
}
