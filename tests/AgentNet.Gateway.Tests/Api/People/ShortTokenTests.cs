using System.Text.Json.Nodes;
using AgentNet.Gateway.Access;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.People;

[NotUnder(Profile.Tenant, "Its clients have their own tenants.")]
public sealed class ShortTokenTests(DeskNode node) : IClassFixture<DeskNode>
{
    [Fact]
    public async Task A_request_narrows_the_limits_of_its_token_but_cannot_widen_them()
    {
        using var backend = new AgentNetHttpClient(node.Url, "shop");
        var token = await backend.CreateTokenAsync("alice", "desk", new() { Only = ["search", "read"], Budget = new() { Tokens = 1000, Cost = 2 } });
        (token.ExpiresAt - DateTimeOffset.UtcNow).TotalMinutes.ShouldBeInRange(13, 15);

        using var page = new AgentNetHttpClient(node.Url, token.Token);
        var wishes = new RemoteTaskOptions { Id = "a", Only = ["read", "refund"], Budget = new() { Tokens = 9999, Cost = 1 } };
        (await page.CallAsync<string>("help", "hi", wishes)).ShouldBe("alice: hi");

        var task = await page.GetTaskAsync("a");
        task.Only.ShouldBe(["read"]);
        (task.Budget!.Tokens, task.Budget.Cost, task.Client, task.Node).ShouldBe((1000, 1, "shop", null));
        $"{(await node.GetAsync("admin", "/v1/tasks?person=alice"))["tasks"]![0]!["id"]}".ShouldStartWith("acme~a-p");
    }

    [Theory]
    [InlineData("user", "{}", "not-allowed")]
    [InlineData("shop", """{"tenant":"other"}""", "not-allowed")]
    [InlineData("shop", """{"lifetimeMs":3600001}""", "invalid-request")]
    [InlineData("shop", """{"lifetimeMs":9223372036854775807}""", "invalid-request")]
    [InlineData("shop", """{"lifetimeMs":0}""", "invalid-request")]
    [InlineData("shop", """{"person":""}""", "invalid-request")]
    [InlineData("shop", """{"budget":{"tokens":-1}}""", "invalid-request")]
    [InlineData("shop", """{"agent":"desk@t1"}""", "unknown-agent")]
    [InlineData("admin", """{"tenant":"other"}""", "")]
    public async Task A_creator_cannot_give_more_than_it_has(string key, string fields, string code)
    {
        var body = JsonNode.Parse(fields)!.AsObject();
        body.TryAdd("person", "bob");
        body.TryAdd("agent", "desk");

        $"{(await node.PostAsync(key, "/v1/people/tokens", body))["code"]}".ShouldBe(code);
    }

    [Fact]
    public async Task A_token_has_the_capabilities_of_its_creator_and_ends_when_that_is_blocked()
    {
        var token = $"{(await node.PostAsync("shop", "/v1/people/tokens", new { person = "bob", agent = "tester" }))["token"]}";
        $"{(await node.PostAsync(token, "/v1/tasks", new { capability = "greet", input = new { name = "x" } }))["code"]}".ShouldBe("not-allowed");

        token = await node.CreateTokenAsync("bob");
        await node.PostAsync("admin", "/v1/clients/backend/block", new { });
        await Wait.UntilAsync(() => SendOrAbortAsync(token), answer => answer.Contains("client-blocked"));
        await node.PostAsync("admin", "/v1/clients/backend/unblock", new { });
        await Wait.UntilAsync(() => SendOrAbortAsync(token), answer => answer == "[]");
    }

    [Fact]
    public async Task An_expired_or_changed_token_changes_nothing_and_a_page_can_read_why()
    {
        var grant = new ShortTokens.Grant("carol", "", "desk", [], []);
        var expired = node.Services.GetRequiredService<ShortTokens>().Sign(grant, DateTimeOffset.UtcNow.AddSeconds(-1));
        var (valid, other) = (await node.CreateTokenAsync("carol"), await node.CreateTokenAsync("dave"));
        var changed = valid[..valid.LastIndexOf('.')] + other[other.LastIndexOf('.')..];
        var task = new { capability = "help", input = "hi" };

        $"{(await node.PostAsync(expired, "/v1/tasks", task))["code"]}".ShouldBe("token-expired");
        foreach (var wrong in (string[])[changed, valid[..(valid.LastIndexOf('.') + 1)], "agentnet-person."])
            $"{(await node.PostAsync(wrong, "/v1/tasks", task))["code"]}".ShouldBe("sign-in-required");
        (await node.GetAsync(valid, "/v1/tasks"))["tasks"]!.AsArray().ShouldBeEmpty();

        using var page = new HttpClient { DefaultRequestHeaders = { { "Origin", DeskNode.Page }, { "Authorization", $"Bearer {expired}" } } };
        (await page.GetAsync($"{node.Url}/v1/tasks")).Headers.GetValues("Access-Control-Allow-Origin").ShouldBe([DeskNode.Page]);
        (await page.GetAsync($"{node.Url}/v1/agents")).Headers.Contains("Access-Control-Allow-Origin").ShouldBeFalse();
    }

    [Theory]
    [InlineData("/v1/tasks", true)]
    [InlineData("/mcp", true)]
    [InlineData("/a2a/agents/desk/message:send", true)]
    [InlineData("/v1/people/tokens", false)]
    public async Task Pages_can_call_only_the_routes_for_people(string path, bool isOpen)
    {
        using var page = new HttpClient { DefaultRequestHeaders = { { "Origin", DeskNode.Page }, { "Access-Control-Request-Method", "POST" } } };
        using var answer = await page.SendAsync(new HttpRequestMessage(HttpMethod.Options, node.Url + path));

        (answer.IsSuccessStatusCode && answer.Headers.Contains("Access-Control-Allow-Origin")).ShouldBe(isOpen);
    }

    [Fact]
    public async Task A_token_is_valid_on_another_node_but_not_in_another_network()
    {
        using var folder = new TemporaryFolder();
        string token;
        await using (var first = await GatewayNode.StartAsync(folder.Path, net => net.AddAgent<Desk>(), DeskNode.Settings))
        {
            using var backend = new AgentNetHttpClient(first.Urls.First(), "backend");
            token = (await backend.CreateTokenAsync("erin", "desk")).Token;
            await first.StopAsync();
        }

        await using var second = await GatewayNode.StartAsync(folder.Path, net => net.AddAgent<Desk>(), DeskNode.Settings);
        (await DeskNode.SendAsync(second.Urls.First(), token, "GET", "/v1/inbox")).Status.ShouldBe(200);
        (await DeskNode.SendAsync(node.Url, token, "GET", "/v1/inbox")).Status.ShouldBe(401);
    }

    /// <summary>Blocking a client aborts its open requests.</summary>
    private async Task<string> SendOrAbortAsync(string token)
    {
        try
        {
            return (await DeskNode.SendAsync(node.Url, token, "GET", "/v1/inbox")).Body;
        }
        catch (HttpRequestException aborted)
        {
            return aborted.Message;
        }
    }
}
