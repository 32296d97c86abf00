using System.Net.Http.Json;
using A2A;

namespace AgentNet.Gateway.Tests.Catalog;

[Collection(nameof(GatewayNode))]
public sealed class CatalogTests(GatewayNode node)
{
    [Fact]
    public async Task The_catalogue_leads_to_the_card_of_an_agent()
    {
        var entries = (await node.GetAsync("/.well-known/ai-catalog.json"))["entries"]!.AsArray();

        entries.Select(entry => entry!["identifier"]!.ToString()).ShouldBeUnique();
        var card = entries.Single(entry => entry!["displayName"]!.ToString() == "tester")!["url"]!.ToString();
        (await node.Http.GetFromJsonAsync<AgentCard>(card))!.Name.ShouldBe("tester");
    }

    [Fact]
    public async Task An_agent_is_found_by_what_it_can_do()
    {
        (await FindAsync(new { query = new { text = "Greet a person" } })).ShouldBe("tester");
        (await FindAsync(new { query = new { text = "Greet a person", filter = new Dictionary<string, string[]> { ["tags"] = ["other", "test"], ["metadata.status"] = ["active"] } } })).ShouldBe("tester");
        (await FindAsync(new { query = new { text = "Greet a person", filter = new { tags = new[] { "other" } } } })).ShouldBeNull();
        (await node.PostAsync("/catalog/search", new { query = new { } }))["code"]!.ToString().ShouldBe("invalid-request");
    }

    private async Task<string?> FindAsync(object request) => (await node.PostAsync("/catalog/search", request))["results"]!.AsArray().FirstOrDefault()?["displayName"]!.ToString();
}
