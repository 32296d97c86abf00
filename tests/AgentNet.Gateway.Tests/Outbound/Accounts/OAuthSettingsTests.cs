using AgentNet.Gateway.Connections;
using AgentNet.Gateway.Outbound.Accounts;
using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests.Accounts;

public sealed class OAuthSettingsTests
{
    private static readonly (string Key, string Value)[] Complete =
    [
        ("Connections:tickets:As", "person"),
        ("Connections:tickets:Authority", "https://login.test"),
        ("Connections:tickets:ClientId", "shop"),
        ("Connections:tickets:ClientSecret", "secret"),
        ("Connections:tickets:RedirectUrl", "https://shop.test/accounts/tickets/callback"),
    ];

    [Theory]
    [InlineData("As", "network", "Set As=person")]
    [InlineData("Command", "tool", "all users would share the program")]
    [InlineData("Url", "http://tickets.test/mcp", "without encryption")]
    [InlineData("Authority", "http://login.test", "without encryption")]
    [InlineData("Authority", null, "needs Authority, or AuthorizeUrl and TokenUrl")]
    [InlineData("ClientId", null, "needs the ClientId")]
    [InlineData("ClientId", "", "needs the ClientId")]
    [InlineData("RedirectUrl", "https://shop.test/callback", "/accounts/tickets/callback")]
    [InlineData("RedirectUrl", "accounts/tickets/callback", "Use HTTPS")]
    public void Unsafe_or_incomplete_settings_are_refused(string name, string? value, string advice)
    {
        var configuration = new ConfigurationBuilder().AddInMemoryCollection(Complete.ToDictionary(one => one.Key, string? (one) => one.Value)).Build();
        configuration[$"Connections:tickets:{name}"] = value;
        var settings = AgentNetOptions.Read<ConnectionOptions>(configuration, "Connections:tickets");

        Should.Throw<AgentNetException>(() => OAuthSettings.Check("tickets", settings, new AgentNetOptions(), hasSource: false)).Message.ShouldContain(advice);
    }

    [Fact]
    public async Task A_node_without_a_key_does_not_start()
    {
        using var folder = new TemporaryFolder();
        var builder = TestHost.CreateWebBuilder(folder.Path, Complete);
        builder.AddAgentNet();
        await using var app = builder.Build();

        var refusal = await Should.ThrowAsync<AgentNetException>(() => app.StartNodeAsync());

        refusal.Code.ShouldBe("invalid-setting");
        refusal.Message.ShouldContain("Set AgentNet:Seal:Keys");
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("/oauth", true)]
    [InlineData("/accounts/", false)]
    public async Task The_log_warns_if_the_link_for_a_consent_leads_to_no_route(string? prefix, bool warns)
    {
        using var folder = new TemporaryFolder();
        var (log, key) = (new LogLines(), Convert.ToBase64String(new byte[32]));
        var builder = TestHost.CreateWebBuilder(folder.Path, [.. Complete, ("AgentNet:Seal:Keys:0", key)]);
        builder.Logging.AddProvider(log);
        builder.AddAgentNet();
        await using var app = builder.Build();
        if (prefix is not null) app.MapAgentAccounts(prefix);

        await app.StartNodeAsync();
        await app.StopAsync();

        log.Text.Contains("app.MapAgentAccounts(\"/accounts\")").ShouldBe(warns);
    }
}
