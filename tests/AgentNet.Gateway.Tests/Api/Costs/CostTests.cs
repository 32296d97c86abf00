using System.Text.Json.Nodes;
using AgentNet.Agents;
using AgentNet.Gateway.Api.Costs;
using AgentNet.Gateway.Tests.People;
using AgentNet.Messages;
using AgentNet.Tasks.Costs;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Costs;

[NotUnder(Profile.Tenant, "Its clients have their own tenants.")]
public sealed class CostTests
{
    [Fact]
    public async Task Tenants_see_their_own_costs_people_see_none_and_a_forgotten_person_leaves_the_total()
    {
        using var folder = new TemporaryFolder();
        await using var node = await GatewayNode.StartAsync(folder["node"], net => net.AddAgent("desk", "help", SpendAsync), DeskNode.Settings);
        var url = node.Urls.First();
        foreach (var (key, person) in new[] { ("shop", "ada"), ("backend", "bob") })
            (await DeskNode.SendAsync(url, key, "POST", "/v1/tasks?wait=true", new { capability = "help", input = 2, person })).Status.ShouldBeLessThan(300);

        await Wait.UntilAsync(() => ReadAsync("admin", "by=person"), rows => rows == "ada 2, bob 2, total 4");
        (await ReadAsync("shop", "by=person&since=1d")).ShouldBe("ada 2, total 2");
        (await DeskNode.SendAsync(url, "admin", "GET", "/v1/costs?by=tenant&tenant=acme&format=csv")).Body
            .ShouldEndWith("\r\n\"acme\",1,10,0,0,0,2,0,0,0,0,0\r\n");

        var issued = await DeskNode.SendAsync(url, "backend", "POST", "/v1/people/tokens", new { person = "bob", agent = "desk" });
        var token = JsonNode.Parse(issued.Body)!["token"];
        (await DeskNode.SendAsync(url, $"{token}", "GET", "/v1/costs")).Status.ShouldBe(403);
        string[] mistakes = ["tenant=other", "by=colour", "since=2h", "since=2027-01-02&until=2027-01-01", "label=a%3Db", "by=model&label=a", "format=xls"];
        foreach (var wrong in mistakes)
            (await DeskNode.SendAsync(url, "shop", "GET", $"/v1/costs?{wrong}")).Body.ShouldContain("invalid-query");

        await node.Services.GetRequiredService<ConversationClient>().ForgetPersonAsync("bob");
        (await ReadAsync("admin", "by=person")).ShouldBe("ada 2, total 4");

        async Task<string> ReadAsync(string key, string query)
        {
            var report = JsonNode.Parse((await DeskNode.SendAsync(url, key, "GET", $"/v1/costs?{query}")).Body)!;
            var rows = report["rows"]!.AsArray().Select(row => $"{row!["name"]} {row["sums"]!["cost"]}");
            return string.Join(", ", rows.Append($"total {report["total"]!["cost"]}"));
        }
    }

    [Theory]
    [InlineData("=cmd|' /C calc'!A0", "\"'=cmd|' /C calc'!A0\"")]
    [InlineData("\t@SUM(A1)", "\" '@SUM(A1)\"")]
    [InlineData("a;-1+1", "\"a;'-1+1\"")]
    [InlineData("say \"a=b\",\n+1", "\"say \"\"a=b\"\", +1\"")]
    public void No_name_in_a_spreadsheet_is_a_formula(string name, string cell)
    {
        var report = new CostReport("label", default, default, [new CostRow(name, null, CostSums.None)], false, null, CostSums.None, []);

        CostCsv.Write(report).Split("\r\n")[1].ShouldStartWith($"{cell},0,");
    }

    private static async Task<double> SpendAsync(double cost, TaskContext task)
    {
        await task.Budget.RecordAsync(new TaskStep { Name = "paint", What = "painter", Usage = new Usage { InputTokens = 10, Cost = cost } });
        return cost;
    }
}
