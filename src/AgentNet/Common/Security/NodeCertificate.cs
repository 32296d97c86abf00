using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AgentNet.Common.Security;
using Akka.Event;

namespace AgentNet.Security;

/// <summary>
/// The node's certificate and the authorities that it trusts: tls.crt, tls.key and ca.crt in one folder. The files may be replaced while the node runs.
/// Without a folder, the node creates a certificate and trusts no authority, see <see cref="ICertificateList"/>.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NodeCertificate
{
    private static readonly TimeSpan ReadAgainAfter = TimeSpan.FromSeconds(5);

    private readonly string? _folder;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Lock _reading = new();
    private Files _files;
    private long _readAt;

    /// <exception cref="AgentNetException">The files cannot be read, or other nodes would refuse them.</exception>
    public NodeCertificate(AgentNetOptions options, TimeProvider time, ILogger<NodeCertificate> log)
    {
        (_folder, _time, _log) = (options.Certificate is null ? null : Path.GetFullPath(options.Certificate), time, log);
        (_files, _readAt) = (_folder is null ? Create() : Read(_folder), time.GetTimestamp());
    }

    /// <summary>Trusts only the authorities in ca.crt, not those of the machine.</summary>
    public X509ChainPolicy Trust => Current.Trust;

    public X509Certificate2 Certificate => Current.Shown.TargetCertificate;

    /// <summary>The certificates that this node presents to others: its own, and those between it and the root.</summary>
    public SslStreamCertificateContext Shown => Current.Shown;

    /// <summary>The time at which the first certificate between this node and the root expires.</summary>
    public DateTime Expiry => Current.Expiry;

    private Files Current
    {
        get
        {
            lock (_reading)
            {
                if (_folder is not null && _time.GetElapsedTime(_readAt) > ReadAgainAfter) ReadAgain(_folder);
                return _files;
            }
        }
    }

    /// <summary>Whether another node may connect. Logs the reason if not.</summary>
    internal bool Accepts(X509Certificate2? certificate, X509Certificate2Collection intermediates, string node, ILoggingAdapter log)
    {
        var fault = certificate is null ? "It has none." : Authority.Verify(certificate, intermediates, Trust).Fault;
        if (fault is not null) log.Error("Refused the certificate of the node at {0}. {1}", node, fault);
        return fault is null;
    }

    /// <summary>Whether an authority that this node trusts has issued the certificate.</summary>
    internal bool Trusts(X509Certificate2 certificate, X509Certificate2Collection intermediates) =>
        _folder is not null && Authority.Verify(certificate, intermediates, Trust).Fault is null;

    private static Files Create()
    {
        using var created = CertificateFolder.CreateForProcess();
        var noAuthority = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust };
        return new Files(SslStreamCertificateContext.Create(ToUsable(created), null, offline: true), noAuthority, created.NotAfter);
    }

    // Windows can use only keys that were loaded from PKCS#12.
    private static X509Certificate2 ToUsable(X509Certificate2 certificate) =>
        X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null);

    private void ReadAgain(string folder)
    {
        _readAt = _time.GetTimestamp();
        try
        {
            var files = Read(folder);
            if (files.Shown.TargetCertificate.Thumbprint != _files.Shown.TargetCertificate.Thumbprint)
                _log.LogInformation("New connections use the new certificate in {Folder}, valid until {Expiry:u}.", folder, files.Expiry.ToUniversalTime());
            _files = files;
        }
        catch (AgentNetException wrong)
        {
            // The files may be half replaced at this moment.
            _log.LogWarning("{Problem} The previous certificate stays in use.", wrong.Message);
        }
    }

    private static Files Read(string folder)
    {
        try
        {
            var (chainFile, keyFile) = (Path.Combine(folder, "tls.crt"), Path.Combine(folder, "tls.key"));
            if (File.ReadAllText(keyFile).Contains("ENCRYPTED", StringComparison.Ordinal))
                throw new AgentNetException("certificate-invalid", $"{keyFile} is encrypted with a password, which nodes cannot read. Remove the password with: openssl pkey -in {keyFile} -out new.key");

            using var pem = X509Certificate2.CreateFromPemFile(chainFile, keyFile);
            var certificate = ToUsable(pem);
            var intermediates = new X509Certificate2Collection();
            intermediates.ImportFromPemFile(chainFile);
            intermediates.RemoveAt(0);

            var trust = Authority.Read(Path.Combine(folder, "ca.crt"));
            var (fault, expiry) = Authority.Verify(certificate, intermediates, trust);
            return fault is null
                ? new Files(SslStreamCertificateContext.Create(certificate, intermediates, offline: true), trust, expiry)
                : throw new AgentNetException("certificate-invalid", $"Other nodes would refuse the certificate in {folder}. {fault}");
        }
        catch (Exception wrong) when (wrong is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new AgentNetException(
                "certificate-invalid", $"The certificate in {folder} cannot be read: {wrong.Message} Make one with: agentnet certificates create HOST", wrong);
        }
    }

    private sealed record Files(SslStreamCertificateContext Shown, X509ChainPolicy Trust, DateTime Expiry);
}
