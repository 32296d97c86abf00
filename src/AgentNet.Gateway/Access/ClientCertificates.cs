using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AgentNet.Security;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace AgentNet.Gateway.Access;

/// <summary>Finds the client with a certificate. TLS proves that the caller has the private key, and the settings list the certificate's hash.</summary>
internal sealed class ClientCertificates(GatewayOptions options, TimeProvider clock)
{
    private readonly Dictionary<string, KnownClient> _clients = options.Clients
        .SelectMany(client => client.Value.CertificateHashes, (client, hash) => (hash, new KnownClient(client.Key, client.Value)))
        .ToDictionary(StringComparer.OrdinalIgnoreCase);

    /// <summary>Asks callers for a certificate. An unknown one passes the handshake, so that its request gets an answer with the reason.</summary>
    public static void AskFor(HttpsConnectionAdapterOptions https)
    {
        https.ClientCertificateMode = ClientCertificateMode.AllowCertificate;

        // An endpoint for which the application sets another mode keeps the usual validation.
        https.ClientCertificateValidation = (_, _, errors) =>
            errors == SslPolicyErrors.None || https.ClientCertificateMode == ClientCertificateMode.AllowCertificate;
        https.OnAuthenticate += (_, tls) =>
        {
            // The node must not download from addresses that a caller has written into its certificate.
            if (https.ClientCertificateMode == ClientCertificateMode.AllowCertificate)
                tls.CertificateChainPolicy = new X509ChainPolicy { DisableCertificateDownloads = true, RevocationMode = X509RevocationMode.NoCheck };
        };
    }

    /// <summary>Whether a request signs in by a certificate. Browsers and proxies cannot: they also present theirs for the requests of others.</summary>
    public bool IsPresented(HttpRequest request) =>
        _clients.Count > 0 && AccessHandler.KeyOf(request) == "" && request.HttpContext.Connection.ClientCertificate is not null
        && request.Headers.Origin.Count == 0 && !request.Headers.ContainsKey("Sec-Fetch-Site") && AccessHandler.FindProxyHeader(request) is null;

    /// <summary>Checks the certificate of each request, since a connection can outlive it.</summary>
    /// <exception cref="AgentNetException">The certificate is refused.</exception>
    public KnownClient Identify(X509Certificate2 certificate)
    {
        var hash = Convert.ToHexStringLower(certificate.GetCertHash(HashAlgorithmName.SHA256));
        if (!_clients.TryGetValue(hash, out var client)) throw Refuse($"belongs to no client. Add {hash} to Gateway:Clients:NAME:CertificateHashes.");

        var (begin, end) = (certificate.NotBefore.ToUniversalTime(), certificate.NotAfter.ToUniversalTime());
        var now = clock.GetUtcNow().UtcDateTime;
        if (now < begin || now > end) throw Refuse($"is valid from {begin:u} to {end:u}. Replace it, or correct the clock.");

        return Authority.IsOnlyForClients(certificate)
            ? client
            : throw Refuse("must have clientAuth as its only extended key usage, so that it cannot be used for a node. Replace it.");
    }

    private static AgentNetException Refuse(string reason) => new("certificate-refused", $"The certificate {reason}");
}
