using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using AgentNet.Client;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Api.People;
using AgentNet.Security;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Gateway.Tests.Access;

public sealed class ClientCertificateTests(ClientCertificateTests.EncryptedNode node) : IClassFixture<ClientCertificateTests.EncryptedNode>
{
    private const string NodeName = "127.0.0.1";

    [Fact]
    public async Task A_certificate_has_the_name_the_permissions_and_the_tenant_of_its_client()
    {
        using var shop = new AgentNetHttpClient(node.OptionsOf("shop"));
        var task = await shop.SubmitAsync("greet", new { name = "Ada" });

        (await shop.WaitAsync<string>(task)).ShouldBe("Hello, Ada!");
        (await GetAsync("shop", $"/v1/tasks/{task}", "client")).ShouldBe("shop");
        (await GetAsync("rival", $"/v1/tasks/{task}", "code")).ShouldBe("unknown-task");
        (await GetAsync("shop", "/v1/clients", "code")).ShouldBe("not-allowed");
        (await Should.ThrowAsync<AgentNetHttpException>(() => shop.SubmitAsync("fail"))).Code.ShouldBe("not-allowed");
    }

    [Fact]
    public async Task A_certificate_can_speak_for_people() => (await GetAsync("shop", "/chat/me", "person", (PersonSignIn.Header, "alice"))).ShouldBe("alice");

    [Theory]
    [InlineData("namesake", "belongs to no client")]
    [InlineData("expired", "is valid from")]
    [InlineData(NodeName, "cannot be used for a node")]
    public async Task A_refusal_says_what_is_wrong_with_the_certificate(string name, string reason)
    {
        (await GetAsync(name, "/v1/tasks", "code")).ShouldBe("certificate-refused");
        (await GetAsync(name, "/v1/tasks", "detail")).ShouldContain(reason);
    }

    [Theory]
    [InlineData("Origin", "https://other.example")]
    [InlineData("Sec-Fetch-Site", "cross-site")]
    [InlineData("Via", "1.1 proxy")]
    [InlineData("Authorization", "Bearer wrong")]
    public async Task A_certificate_does_not_sign_in_a_browser_a_proxy_or_a_wrong_key(string header, string value) =>
        (await GetAsync("shop", "/v1/tasks", "code", (header, value))).ShouldBe("sign-in-required");

    [Fact]
    public async Task A_key_needs_no_certificate_and_can_block_a_client_that_has_one()
    {
        using var admin = NodeHandler.CreateClient(node.OptionsOf(null));
        admin.DefaultRequestHeaders.Authorization = new("Bearer", "admin");

        (await admin.PostAsync($"{node.Url}/v1/clients/stolen/block", null)).StatusCode.ShouldBe(HttpStatusCode.OK);

        using var stolen = new AgentNetHttpClient(node.OptionsOf("stolen"));
        await Wait.UntilAsync(() => Should.ThrowAsync<AgentNetHttpException>(() => stolen.GetTaskAsync("none")), refusal => refusal.Code == "client-blocked");
    }

    [Fact]
    public void Nodes_refuse_the_certificate_of_a_client_even_if_they_trust_its_issuer()
    {
        var file = Path.Combine(node.FolderOf("shop"), "tls.crt");
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(file);

        Authority.Verify(certificate, [], Authority.Read(file)).Fault.ShouldNotBeNull().ShouldContain("is not valid for nodes");
    }

    private async Task<string> GetAsync(string client, string path, string field, params (string Name, string Value)[] headers)
    {
        using var http = NodeHandler.CreateClient(node.OptionsOf(client));
        foreach (var (name, value) in headers) http.DefaultRequestHeaders.Add(name, value);
        using var answer = await http.GetAsync(node.Url + path);
        return $"{(await answer.Content.ReadFromJsonAsync<JsonNode>())![field]}";
    }

    /// <summary>A node that serves HTTPS with a certificate from the section Kestrel.</summary>
    public sealed class EncryptedNode : NodeFixture
    {
        private static readonly TimeSpan Day = TimeSpan.FromDays(1);

        private string Certificates => Path.Combine(DataFolder, "certificates");

        public string FolderOf(string client) => Path.Combine(Certificates, client);

        public AgentNetHttpClientOptions OptionsOf(string? client) => new()
        {
            Nodes = { new Uri(Url) },
            CertificateAuthority = Path.Combine(Certificates, "ca.crt"),
            Certificate = client is null ? null : FolderOf(client),
        };

        protected override IHost Build()
        {
            var own = new CertificateFolder(Certificates).Issue([NodeName], Day);
            using var ofNode = X509CertificateLoader.LoadCertificateFromFile(Path.Combine(own, "tls.crt"));
            CertificateFolder.CreateForClient(FolderOf("namesake"), "shop", Day);
            var builder = TestHost.CreateWebBuilder(
                DataFolder,
                ("urls", "https://127.0.0.1:0"),
                ("Kestrel:Certificates:Default:Path", Path.Combine(own, "tls.crt")),
                ("Kestrel:Certificates:Default:KeyPath", Path.Combine(own, "tls.key")),
                ("Gateway:ApiKeys", "admin"),
                ("Gateway:Clients:node:CertificateHashes", ofNode.GetCertHashString(HashAlgorithmName.SHA256)),
                ("Gateway:Clients:shop:Tenant", "acme"),
                ("Gateway:Clients:shop:May", "greet"),
                ("Gateway:Clients:shop:SpeaksForPeople", "true"),
                ("Gateway:Clients:rival:Tenant", "globex"),
                CreateClient("shop", Day),
                CreateClient("rival", Day),
                CreateClient("stolen", Day),
                CreateClient("expired", TimeSpan.FromMinutes(-1)));
            var app = builder.AddAgentNet(net => net.AddAgent<TestAgent>()).Build().MapAgentNet();
            app.MapForPeople("/chat").MapGet("/me", (HttpContext http) => Results.Json(new { person = PersonIdentity.Of(http.User)!.Person }));
            return app;
        }

        private (string Key, string Value) CreateClient(string name, TimeSpan lifetime) =>
            ($"Gateway:Clients:{name}:CertificateHashes", CertificateFolder.CreateForClient(FolderOf(name), name, lifetime));
    }
}
