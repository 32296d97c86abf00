using System.Text.Json.Nodes;
using AgentNet.Gateway.Api.Audit;

namespace AgentNet.Gateway.Tests.Audit;

[Collection(nameof(GatewayNode))]
[NotUnder(Profile.SecondTenant, "The operator reads the rows of all tenants.")]
public sealed class AuditTests(GatewayNode node)
{
    [Fact]
    public async Task Changes_are_recorded_and_what_only_reads_or_submits_is_not()
    {
        await node.PostAsync("/v1/state/audited/increment", new { by = 2 });
        await node.PostAsync("/v1/agents/nobody-7/pause", new { });
        await node.PostAsync("/v1/tasks", new { id = "audited-task", capability = "greet", input = new { name = "Ada" } });
        await node.GetAsync("/v1/state/audited");

        (await FindAsync("target=audited")).ShouldBe(["full state.increment audited done"]);
        (await FindAsync("target=nobody-7")).ShouldBe(["full agents.pause nobody-7 unknown-agent"]);
        (await FindAsync("action=tasks.post")).ShouldBeEmpty();
        (await node.GetAsync("/v1/audit/verify"))["problems"]!.AsArray().ShouldBeEmpty();
    }

    [Fact]
    public async Task Refusals_are_recorded_with_the_address_and_without_anything_that_the_client_wrote()
    {
        await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Get, "/v1/agents/anything") { Headers = { Host = "example.com" } });

        (await FindAsync("outcome=host-refused&action=agents&client=127.0.0.1")).ShouldContain(" agents.get  host-refused");
    }

    [Fact]
    public async Task Pages_follow_each_other()
    {
        foreach (var key in (string[])["page-1", "page-2", "page-3"]) await node.PostAsync($"/v1/state/{key}/increment", new { });

        var first = await node.GetAsync("/v1/audit?action=state.increment&pageSize=2");
        var second = await node.GetAsync($"/v1/audit?action=state.increment&pageSize=1&pageToken={first["nextPageToken"]}");

        first["rows"]!.AsArray().Concat(second["rows"]!.AsArray()).Select(row => $"{row!["target"]}").ShouldBe(["page-3", "page-2", "page-1"]);
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Get, "/v1/audit?since=yesterday"))).ShouldBe("400 invalid-query");
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Get, "/v1/audit/verify?head=12"))).ShouldBe("422 invalid-request");
    }

    [Theory]
    [InlineData("POST", "/v1/agents/{id}/pause", "agents.pause")]
    [InlineData("POST", "/v1/groups", "groups.post")]
    [InlineData("PUT", "/v1/state/{key}/fields/{name}", "state.fields.put")]
    [InlineData("POST", "/a2a/tasks/{id}:cancel", "a2a.tasks.cancel")]
    public void Actions_are_named_after_the_path(string method, string path, string action) => RequestAudit.ActionOf(method, path).ShouldBe(action);

    private async Task<IEnumerable<string>> FindAsync(string query) =>
        (await node.GetAsync($"/v1/audit?{query}"))["rows"]!.AsArray().Select(row => $"{row!["role"]} {row["action"]} {row["target"]} {row["outcome"]}");
}
