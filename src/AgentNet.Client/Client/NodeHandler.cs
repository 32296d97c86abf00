using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace AgentNet.Client;

/// <summary>Creates the HttpClient for connections to nodes.</summary>
internal static class NodeHandler
{
    private static readonly TimeSpan TimeToConnect = TimeSpan.FromSeconds(10);

    // After this time a large body is sent although the node has not asked for it. The default of one second is too short for a busy node.
    private static readonly TimeSpan TimeToRefuse = TimeSpan.FromSeconds(10);

    // After this time the address of a node is looked up again, since it may have changed.
    private static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(5);

    public static HttpClient CreateClient(AgentNetHttpClientOptions options) => CreateClient(
        options.CertificateAuthority is { } authority ? Trust(authority) : null, options.Certificate, useProxy: options.Nodes.Any(node => !node.IsLoopback));

    /// <param name="trust">The authorities to trust; null for those that this machine trusts.</param>
    /// <param name="certificate">The folder with the client's own certificate, if it has one.</param>
    public static HttpClient CreateClient(X509ChainPolicy? trust, string? certificate, bool useProxy) => new(new SocketsHttpHandler
    {
        UseProxy = useProxy,
        ConnectTimeout = TimeToConnect,
        Expect100ContinueTimeout = TimeToRefuse,
        PooledConnectionLifetime = ConnectionLifetime,
        SslOptions = { CertificateChainPolicy = trust, ClientCertificateContext = string.IsNullOrEmpty(certificate) ? null : ReadCertificate(certificate) },
    })
    {
        // Some requests wait for the end of a task. The node limits how long.
        Timeout = Timeout.InfiniteTimeSpan,
    };

    private static SslStreamCertificateContext ReadCertificate(string folder)
    {
        try
        {
            // Windows can use only keys that were loaded from PKCS#12.
            using var pem = X509Certificate2.CreateFromPemFile(Path.Combine(folder, "tls.crt"), Path.Combine(folder, "tls.key"));
#if NET9_0_OR_GREATER
            var certificate = X509CertificateLoader.LoadPkcs12(pem.Export(X509ContentType.Pkcs12), null);
#else
            var certificate = new X509Certificate2(pem.Export(X509ContentType.Pkcs12));
#endif
            return SslStreamCertificateContext.Create(certificate, additionalCertificates: null, offline: true);
        }
        catch (Exception wrong) when (wrong is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new AgentNetHttpException(
                "certificate-invalid", $"'{folder}' must be a folder with tls.crt and tls.key, as PEM without a password: {wrong.Message}", cause: wrong);
        }
    }

    /// <summary>Trusts only the authorities of a PEM file.</summary>
    private static X509ChainPolicy Trust(string authority)
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck, DisableCertificateDownloads = true };
        try
        {
            trust.CustomTrustStore.ImportFromPemFile(authority);
            return trust.CustomTrustStore.Any(IsRoot) ? trust : throw new CryptographicException("It has no root certificate.");
        }
        catch (Exception wrong) when (wrong is IOException or UnauthorizedAccessException or CryptographicException or ArgumentException)
        {
            throw new AgentNetHttpException("certificate-invalid", $"The authority in '{authority}' cannot be read: {wrong.Message}", cause: wrong);
        }
    }

    private static bool IsRoot(X509Certificate2 certificate) => certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData);
}
