using System.Net.Http.Json;
using System.Text.Json.Nodes;
using AgentNet.Node.Updates;
using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Registry;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests;

/// <summary>What a real node does about a call rule that matches no tool, and what `agentnet doctor` gets.</summary>
public sealed class RuleFindingTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly LogLines _log = new();

    [Fact]
    public async Task The_start_fails_before_the_node_offers_an_agent()
    {
        await using var app = Build("0.4");

        (await Should.ThrowAsync<AgentNetException>(app.StartNodeAsync)).Code.ShouldBe("rule-unmatched");

        app.Services.GetRequiredService<AgentRegistry>().View.Agents.ShouldBeEmpty();
    }

    [Fact]
    public async Task With_earlier_defaults_the_log_and_the_findings_follow_the_tools()
    {
        await using var app = Build("0.3");
        await app.StartNodeAsync();
        await app.UntilReadyAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };

        await Wait.UntilAsync(() => _log.Text.Contains("The call rule for 'refunt' matches no tool"));
        (await FindAsync()).ShouldBe("refunt warning, crm.delete hint");
        await OfferAsync("first", "crm.remove");
        await Wait.UntilAsync(FindAsync, found => found == "crm.delete warning, refunt warning");
        await OfferAsync("second", "crm.delete");
        await Wait.UntilAsync(FindAsync, found => found == "refunt warning");

        (await http.GetStringAsync("/v1/findings")).ShouldNotContain("rule-unmatched");
        _log.Text.ShouldNotContain("for 'crm.delete'");
        await app.StopAsync();

        async Task<string> FindAsync() => string.Join(", ", (await http.GetFromJsonAsync<JsonNode[]>("/v1/findings?settings=true"))!
            .Where(finding => $"{finding["rule"]}" == "rule-unmatched").Select(finding => $"{finding["subject"]} {finding["level"]}"));

        async Task OfferAsync(string worker, string capability) =>
            (await http.PostAsJsonAsync("/v1/agents", new { id = $"{worker}-1", capabilities = new[] { new { name = capability } } }))
            .EnsureSuccessStatusCode();
    }

    [Fact]
    public async Task The_check_before_a_deployment_refuses_such_a_build()
    {
        await using var app = Build("0.3");
        await app.StartNodeAsync();
        await app.UntilReadyAsync();

        var checking = () => UpdateCheck.RunAsync(app.Services, next =>
        {
            next.Configuration["AgentNet:Defaults"] = "0.4";
            next.AddAgentNet(net => net.AddAgent("bank", "pay-back", (int amount) => amount).AskAfterUntrusted(approver: null, "refund"));
        });

        // The check fails for another reason until the node has stored its registry.
        await Wait.UntilAsync(() => Should.ThrowAsync<AgentNetException>(checking), refused => refused.Code == "rule-unmatched");
        await app.StopAsync();
    }

    public void Dispose()
    {
        _folder.Dispose();
        _log.Dispose();
    }

    private WebApplication Build(string defaults)
    {
        var builder = TestHost.CreateWebBuilder(_folder.Path, ("AgentNet:Defaults", defaults));
        builder.Logging.AddProvider(_log);
        return builder.AddAgentNet(net => net.AddAgent("bank", "refund", (int amount) => amount)
            .AskAfterUntrusted(approver: null, "refund", "refunt", "crm.delete").MarkToolsOptional("crm.*")).Build().MapAgentNet();
    }
}
