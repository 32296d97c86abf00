using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AgentNet.Security;
using Akka.Event;
using Microsoft.Extensions.Logging.Abstractions;

namespace AgentNet.Tests.Security;

/// <summary>Certificates as companies and cert-manager issue them: by an authority below the root.</summary>
public sealed class CertificateChainTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly X509Certificate2 _root = Issue("root", issuer: null, isAuthority: true);
    private readonly X509Certificate2 _intermediate;
    private readonly X509Certificate2 _leaf;

    public CertificateChainTests()
    {
        _intermediate = Issue("issuing", _root, isAuthority: true, days: 10);
        _leaf = Issue("node", _intermediate, isAuthority: false);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_node_shows_the_whole_chain_and_another_one_accepts_it()
    {
        var node = Open([_leaf, _intermediate], [_root]);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var accepted = await listener.AcceptTcpClientAsync();
        await using var server = new SslStream(accepted.GetStream());

        string? fault = "It was not asked.";
        await using var calling = new SslStream(client.GetStream(), false, (_, shown, chain, _) =>
        {
            fault = Authority.Verify((X509Certificate2)shown!, chain!.ChainPolicy.ExtraStore, node.Trust).Fault;
            return true;
        });
        await Task.WhenAll(server.AuthenticateAsServerAsync(new SslServerAuthenticationOptions { ServerCertificateContext = node.Shown }), calling.AuthenticateAsClientAsync("node"));
        fault.ShouldBeNull();
    }

    [Fact]
    public void What_is_missing_between_node_and_root_is_named() =>
        Should.Throw<AgentNetException>(() => Open([_leaf], [_root])).Message.ShouldContain("CN=node was issued by CN=issuing, which is not the authority in ca.crt. If there are intermediate authorities between");

    [Fact]
    public void An_authority_without_its_root_is_refused() =>
        Should.Throw<AgentNetException>(() => Open([_leaf], [_intermediate])).Message.ShouldContain("only the intermediate authority CN=issuing");

    [Fact]
    public void Another_authority_cannot_take_the_name_of_the_intermediate_one()
    {
        var forged = Issue("issuing", Issue("root", issuer: null, isAuthority: true), isAuthority: true);
        var stranger = Issue("node", forged, isAuthority: false);
        Open([_leaf, _intermediate], [_root]).Accepts(stranger, [forged], "10.0.0.9:4053", NoLogger.Instance).ShouldBeFalse();
    }

    [Fact]
    public void The_chain_expires_with_its_first_certificate() =>
        Open([_leaf, _intermediate], [_root]).Expiry.ShouldBe(_intermediate.NotAfter);

    [Fact]
    public void An_encrypted_key_is_called_so()
    {
        var folder = Write([_leaf, _intermediate], [_root]);
        using var key = _leaf.GetECDsaPrivateKey()!;
        File.WriteAllText(Path.Combine(folder, "tls.key"), key.ExportEncryptedPkcs8PrivateKeyPem("secret", new PbeParameters(PbeEncryptionAlgorithm.Aes256Cbc, HashAlgorithmName.SHA256, 1)));
        Should.Throw<AgentNetException>(() => Open(folder)).Message.ShouldContain("is encrypted with a password");
    }

    private static X509Certificate2 Issue(string name, X509Certificate2? issuer, bool isAuthority, int days = 30)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={name}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isAuthority, false, 0, critical: true));
        if (!isAuthority) request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(Authority.NodeUsages, critical: false));

        // Unlike the other ways to issue one, this lets a certificate outlive its authority.
        using var issuerKey = issuer?.GetECDsaPrivateKey();
        return request.Create(
            issuer?.SubjectName ?? request.SubjectName, X509SignatureGenerator.CreateForECDsa(issuerKey ?? key), DateTimeOffset.Now.AddDays(-1), DateTimeOffset.Now.AddDays(days), [1])
            .CopyWithPrivateKey(key);
    }

    private string Write(X509Certificate2Collection chain, X509Certificate2Collection authorities)
    {
        File.WriteAllText(_folder["tls.crt"], chain.ExportCertificatePems());
        File.WriteAllText(_folder["ca.crt"], authorities.ExportCertificatePems());
        using var key = _leaf.GetECDsaPrivateKey()!;
        File.WriteAllText(_folder["tls.key"], key.ExportPkcs8PrivateKeyPem());
        return _folder.Path;
    }

    private NodeCertificate Open(X509Certificate2Collection chain, X509Certificate2Collection authorities) => Open(Write(chain, authorities));

    private static NodeCertificate Open(string folder) => new(new AgentNetOptions { Certificate = folder }, TimeProvider.System, NullLogger<NodeCertificate>.Instance);
}
