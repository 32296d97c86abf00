using System.Net;
using System.Text.Json.Nodes;
using AgentNet.AI.Inspection;
using AgentNet.People;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Gateway.Tests.Tasks;

/// <summary>Steps over HTTP, on a node with clients, tenants and encrypted payloads.</summary>
public sealed class StepTests(StepTests.Node node) : IClassFixture<StepTests.Node>
{
    [Fact]
    [NotUnder(Profile.Tenant, "The clients of this test have tenants of their own.")]
    public async Task Only_operators_who_may_see_the_task_read_its_steps_and_the_audit_log_records_that()
    {
        await RunAsync("acme", "order");

        (await GetAsync("acme", "/v1/tasks/order/steps"))["steps"]![1]!["input"]!.GetValue<string>().ShouldBe("tea");
        (await GetAsync("full", "/v1/tasks/acme~order/steps/2"))["result"]!.GetValue<string>().ShouldBe("TEA");
        (await GetAsync("full", "/v1/audit")).ToJsonString().ShouldContain("tasks.steps.get");
        foreach (var path in new[] { "steps", "steps/1" })
        {
            (await RefuseAsync("beta", $"/v1/tasks/order/{path}")).ShouldBe(HttpStatusCode.NotFound);
            foreach (var client in new[] { "user", "read-only", "shouting" })
                (await RefuseAsync(client, $"/v1/tasks/acme~order/{path}")).ShouldBe(HttpStatusCode.Forbidden);
        }
    }

    [Fact]
    public async Task A_client_with_a_list_sees_only_the_inputs_of_its_capabilities()
    {
        await RunAsync("full", "listed");

        var call = await GetAsync("ordering", "/v1/tasks/listed/steps/shout");

        call["input"].ShouldBeNull();
        call["note"]!.GetValue<string>().ShouldContain("may not use 'shout'");
    }

    [Fact]
    public async Task A_person_cannot_read_steps()
    {
        using var person = CurrentPerson.Use("alice");
        var refused = await Should.ThrowAsync<AgentNetException>(node.Services.GetRequiredService<StepClient>().ListAsync("any", 0, 10, _ => true, default));

        refused.Code.ShouldBe("not-allowed");
    }

    [Fact]
    public async Task Steps_come_in_pages_and_attempts_have_the_version()
    {
        await RunAsync("full", "paged");

        var first = await GetAsync("full", "/v1/tasks/paged/steps?pageSize=2");
        var last = await GetAsync("full", $"/v1/tasks/paged/steps?pageSize=2&pageToken={first["nextPageToken"]}");

        last["steps"]!.AsArray().Select(step => $"{step!["name"]}").ShouldBe(["ship"]);
        last["nextPageToken"].ShouldBeNull();
        (await GetAsync("full", "/v1/tasks/paged"))["attempts"]![0]!["version"]!.GetValue<string>().ShouldBe("2.3.4");
        (await RefuseAsync("full", "/v1/tasks/paged/steps/9")).ShouldBe(HttpStatusCode.UnprocessableEntity);
        (await RefuseAsync("full", "/v1/tasks/paged/steps?pageToken=x")).ShouldBe(HttpStatusCode.BadRequest);
    }

    private async Task RunAsync(string client, string id)
    {
        using var http = new AgentNetHttpClient(node.Url, client);
        await http.AskAsync<string>("order", "tea", new RemoteTaskOptions { Id = id });
    }

    private async Task<JsonNode> GetAsync(string client, string path)
    {
        using var http = new AgentNetHttpClient(node.Url, client);
        return (await http.SendAsync<JsonNode>(HttpMethod.Get, path))!;
    }

    private async Task<HttpStatusCode?> RefuseAsync(string client, string path) =>
        (await Should.ThrowAsync<AgentNetHttpException>(() => GetAsync(client, path))).StatusCode;

    public sealed class Node : NodeFixture
    {
        private static readonly string[] Clients = ["full", "user", "read-only", "acme", "beta", "ordering", "shouting"];

        protected override IHost Build() => GatewayNode.Create(
            DataFolder,
            net => net
                .AddAgent("shouter", "shout", (string text) => text.ToUpperInvariant())
                .AddAgent("orders", "order", async (string text, TaskContext context) =>
                {
                    await context.Steps.OnceAsync("reserve", () => Task.FromResult("shelf 7"));
                    await context.CallAsync<string>("shout", text);
                    return await context.Steps.OnceAsync("ship", () => Task.FromResult("shipped"));
                }),
            [
                .. Clients.Select(name => ($"Gateway:Clients:{name}:Key", name)),
                .. Clients.Select(name => ($"Gateway:Clients:{name}:Role", name is "full" or "user" or "read-only" ? name : "operator")),
                ("Gateway:Clients:acme:Tenant", "acme"),
                ("Gateway:Clients:beta:Tenant", "beta"),
                ("Gateway:Clients:ordering:May:0", "order"),
                ("Gateway:Clients:shouting:May:0", "shout"),
                ("AgentNet:Seal:Keys:0", Convert.ToBase64String(Enumerable.Repeat((byte)3, 32).ToArray())),
                ("AgentNet:Version", "2.3.4"),
            ]);
    }
}
