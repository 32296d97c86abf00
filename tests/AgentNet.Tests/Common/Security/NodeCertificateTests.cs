using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AgentNet.Security;
using Akka.Event;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Tests.Security;

public sealed class NodeCertificateTests : IDisposable
{
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    private readonly TemporaryFolder _root = new();
    private readonly FakeTimeProvider _time = new();
    private readonly CertificateFolder _authority;

    public NodeCertificateTests() => _authority = new CertificateFolder(_root["ours"]);

    public void Dispose() => _root.Dispose();

    [Fact]
    public void Nodes_accept_each_other_when_one_authority_has_issued_their_certificates()
    {
        var (one, other) = (Open(_authority.Issue(["10.0.0.1"], Year)), Open(_authority.Issue(["10.0.0.2"], Year)));
        Accepts(one, other.Certificate).ShouldBeTrue();
        Accepts(other, one.Certificate).ShouldBeTrue();
    }

    [Fact]
    public void A_node_of_another_authority_is_refused()
    {
        var stranger = Open(new CertificateFolder(_root["theirs"]).Issue(["10.0.0.1"], Year));
        Accepts(Open(_authority.Issue(["10.0.0.1"], Year)), stranger.Certificate).ShouldBeFalse();
    }

    [Fact]
    public void An_expired_certificate_is_refused()
    {
        var expired = X509CertificateLoader.LoadCertificateFromFile(Path.Combine(_authority.Issue(["10.0.0.2"], -TimeSpan.FromMinutes(1)), "tls.crt"));
        Accepts(Open(_authority.Issue(["10.0.0.1"], Year)), expired).ShouldBeFalse();
    }

    [Fact]
    public void A_certificate_for_web_servers_does_not_make_a_node()
    {
        var node = Open(_authority.Issue(["10.0.0.1"], Year));
        using var key = ECDsa.Create();
        var request = new CertificateRequest("CN=www", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension([new Oid("1.3.6.1.5.5.7.3.1")], critical: false));
        using var authority = X509Certificate2.CreateFromPemFile(_authority.AuthorityFile, _authority.AuthorityKeyFile);

        Accepts(node, request.Create(authority, DateTimeOffset.Now, DateTimeOffset.Now.AddDays(1), [1])).ShouldBeFalse();
    }

    [Fact]
    public void A_replaced_certificate_is_used_without_a_restart()
    {
        var node = Open(_authority.Issue(["10.0.0.1"], Year));
        var first = node.Certificate;
        _authority.Issue(["10.0.0.1"], Year);
        _time.Advance(TimeSpan.FromMinutes(1));

        node.Certificate.Thumbprint.ShouldNotBe(first.Thumbprint);
    }

    [Fact]
    public void While_the_files_do_not_fit_together_the_last_certificate_stays_in_use()
    {
        var folder = _authority.Issue(["10.0.0.1"], Year);
        var node = Open(folder);
        var first = node.Certificate;
        File.Copy(Path.Combine(_authority.Issue(["10.0.0.2"], Year), "tls.crt"), Path.Combine(folder, "tls.crt"), overwrite: true);
        _time.Advance(TimeSpan.FromMinutes(1));

        node.Certificate.ShouldBe(first);
    }

    [Fact]
    public void A_node_does_not_start_with_what_others_would_refuse()
    {
        Should.Throw<AgentNetException>(() => Open(_root.Path)).Code.ShouldBe("certificate-invalid");
        Should.Throw<AgentNetException>(() => Open(_authority.Issue(["10.0.0.1"], -TimeSpan.FromMinutes(1)))).Message.ShouldContain("is valid from");
    }

    private static bool Accepts(NodeCertificate node, X509Certificate2 shown) => node.Accepts(shown, [], "10.0.0.9:4053", NoLogger.Instance);

    private NodeCertificate Open(string folder) => new(new AgentNetOptions { Certificate = folder }, _time, NullLogger<NodeCertificate>.Instance);
}
