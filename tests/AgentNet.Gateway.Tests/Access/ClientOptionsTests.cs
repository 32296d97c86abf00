using AgentNet.Gateway.Access;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Gateway.Tests.Access;

public sealed class ClientOptionsTests
{
    private static readonly string Hash = ClientOptions.HashOf("shop-key");

    [Fact]
    public void A_client_is_found_by_its_key_though_the_settings_have_only_the_hash()
    {
        var keys = new ClientKeys(Read($"ApiKeys:0=full-key", $"Clients:shop:KeyHash={Hash.ToUpperInvariant()}", "Clients:shop:Tenant=acme", "Clients:shop:May:0=greet"));

        var shop = keys.Find("shop-key")!.ToPrincipal();
        shop.Identity!.Name.ShouldBe("shop");
        shop.Tenant().ShouldBe("acme");
        shop.FindAll(ClientClaims.CapabilityType).Select(claim => claim.Value).ShouldBe(["greet"]);
        keys.Find("full-key")!.ToPrincipal().Tenant().ShouldBe("");
        keys.Find(Hash).ShouldBeNull();
        keys.Find("").ShouldBeNull();
    }

    [Theory]
    [InlineData("needs either a Key or a KeyHash", "Clients:shop:Role=user")]
    [InlineData("needs either a Key or a KeyHash", "Clients:shop:Key=shop-key", "Clients:shop:KeyHash=HASH")]
    [InlineData("is not a SHA-256", "Clients:shop:KeyHash=shop-key")]
    [InlineData("which is not in Gateway:Clients", "Clients:shop:Key=shop-key", "Threats:SuspendClients=shpo")]
    [InlineData("could lock out all others", "Clients:shop:Key=shop-key", "Clients:shop:SpeaksForPeople=true", "Threats:SuspendClients=shop")]
    [InlineData("SuspendFor must be between", "Threats:SuspendFor=0s")]
    [InlineData("CertificateHashes that is not a SHA-256", "Clients:shop:CertificateHashes=shop-key")]
    [InlineData("twice", "Clients:shop:CertificateHashes=HASH", "Clients:desk:CertificateHashes=HASH")]
    [InlineData("TLS ends at the proxy", "Clients:shop:CertificateHashes=HASH", "BehindProxy=true")]
    [InlineData("Use up to 50 letters", "Clients:shop:Key=shop-key", "Clients:shop:Tenant=acme~eu")]
    [InlineData("'shop' has the key of another client", "ApiKeys:0=shop-key", "Clients:shop:KeyHash=HASH")]
    public void Wrong_clients_are_refused_without_showing_their_keys(string problem, params string[] settings)
    {
        var refusal = Should.Throw<AgentNetException>(() => Read([.. settings.Select(setting => setting.Replace("HASH", Hash))]));

        refusal.Code.ShouldBe("invalid-setting");
        refusal.Message.ShouldContain(problem.Replace("'shop'", "Gateway:Clients:shop"));
        refusal.Message.ShouldNotContain("shop-key");
    }

    [Fact]
    public void A_scope_that_does_not_fit_into_a_header_is_refused() =>
        Should.Throw<AgentNetException>(() => Read("JwtScopes:0=\"agents\"")).Message.ShouldContain("Gateway:JwtScopes");

    private static GatewayOptions Read(params string[] settings) => AgentNetOptions.Read<GatewayOptions>(
        new ConfigurationBuilder().AddInMemoryCollection(settings.Select(setting => setting.Split('=')).Select(setting => KeyValuePair.Create($"Gateway:{setting[0]}", (string?)setting[1]))).Build(),
        GatewayOptions.Section);
}
