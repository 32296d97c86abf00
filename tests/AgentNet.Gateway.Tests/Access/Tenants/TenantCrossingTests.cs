using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using AgentNet.Gateway.Outbound.Uplink;
using AgentNet.Gateway.Tests.A2A;
using AgentNet.Groups;
using AgentNet.Messaging;
using AgentNet.Tenants;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Gateway.Tests.Tenants;

/// <summary>The tenants "a" and "b" use the same names, and the tenant stays with their work wherever it goes.</summary>
[NotUnder(Profile.Tenant, "It has tenants of its own, and an operator.")]
public sealed class TenantCrossingTests(TenantCrossingTests.SharedNode node) : IClassFixture<TenantCrossingTests.SharedNode>
{
    private static readonly string[] Tenants = ["a", "b"];

    [Fact]
    public async Task Odd_names_of_conversations_stay_with_their_tenant_and_come_back_unchanged()
    {
        string[] names = ["x", "planted@a~x", "planted@b~x", "anna~x", "team/a~x", "ada@x"];
        foreach (var tenant in Tenants)
            foreach (var name in names)
            {
                var task = await node.PostAsync(tenant, "/v1/tasks?wait=30", new { capability = "name", agent = $"namer@{name}" });
                $"{task["result"]}".ShouldBe(tenant);
            }

        foreach (var tenant in Tenants)
        {
            (await ListAsync(tenant)).ShouldBe(names.Select(name => $"namer@{name}"), ignoreOrder: true);
            await Wait.UntilAsync(() => node.GetAsync(tenant, "/v1/tasks?agent=@x"), found => found["tasks"]!.AsArray().Count == 1);
        }

        (await node.GetAsync("", "/v1/tasks?agent=@a~x"))["tasks"]!.AsArray().Count.ShouldBe(1);
        foreach (var id in await ListAsync("a")) $"{(await node.PostAsync("a", $"/v1/agents/{Uri.EscapeDataString(id)}/forget", new { }))["turns"]}".ShouldBe("1");
        (await ListAsync("a")).ShouldBeEmpty();
        (await ListAsync("b")).Count.ShouldBe(names.Length);

        async Task<List<string>> ListAsync(string tenant) =>
            [.. (await node.GetAsync(tenant, "/v1/conversations?agent=namer")).AsArray().Select(one => $"{one!["id"]}")];
    }

    [Theory]
    [InlineData("a", "ada@example.com")]
    [InlineData("a", "b~order")]
    [InlineData("", "b~ada@example.com")]
    public async Task An_id_with_the_marks_of_a_tenant_or_conversation_is_refused(string tenant, string id) =>
        $"{(await node.PostAsync(tenant, "/v1/tasks", new { id, capability = "name" }))["code"]}".ShouldBe("invalid-id");

    [Fact]
    public async Task A_conversation_without_a_name_is_refused_since_all_tenants_would_share_it()
    {
        $"{(await node.PostAsync("a", "/v1/messages", new { agent = "tester@", type = "ping" }))["code"]}".ShouldBe("invalid-request");
        $"{(await node.PostAsync("a", "/v1/agents/tester@/forget", new { }))["code"]}".ShouldBe("invalid-request");
    }

    [Fact]
    public async Task Schedules_triggers_workflows_and_messages_work_for_their_tenant()
    {
        foreach (var tenant in Tenants)
        {
            await node.SendAsync(tenant, HttpMethod.Put, "/v1/schedules/tick", new { cron = "* * * * * *", task = new { capability = "name" } });
            await node.PostAsync(tenant, "/v1/signals/knock/team%2Fada@example.com?id=knock", new { });
            await node.PostAsync(tenant, "/v1/workflows", new { runId = "run", definition = "{ name: w, stages: [{ id: only, capability: name }] }" });
            $"{(await node.PostAsync(tenant, "/v1/messages", new { agent = "namer", type = "name" }))["content"]}".ShouldBe(tenant);
        }

        foreach (var tenant in Tenants)
        {
            $"{(await node.GetAsync(tenant, "/v1/tasks/run?wait=30"))["result"]}".ShouldBe(tenant);
            foreach (var label in new[] { "schedule:tick", "trigger:open" })
            {
                var found = await Wait.UntilAsync(
                    async () => (await node.GetAsync(tenant, $"/v1/tasks?state=completed&label={label}"))["tasks"]!.AsArray(), tasks => tasks.Count > 0);
                $"{(await node.GetAsync(tenant, $"/v1/tasks/{found[0]!["id"]}"))["result"]}".ShouldBe(tenant);
            }

            await node.PostAsync(tenant, "/v1/schedules/tick/pause", new { });
        }
    }

    [Fact]
    public async Task A_worker_gets_the_tenant_with_the_task()
    {
        await node.PostAsync("", "/v1/agents", new { id = "shout-1", capabilities = new[] { new { name = "shout" } }, maxConcurrency = 3 });
        foreach (var tenant in Tenants.Append(""))
        {
            await node.PostAsync(tenant, "/v1/tasks", new { id = "shouted", capability = "shout" });
            var work = await node.GetAsync("", "/v1/work?agent=shout-1&wait=30");
            $"{work["tenant"]}".ShouldBe(tenant);
        }
    }

    [Fact]
    public async Task A_tenant_gets_push_notifications()
    {
        await using var receiver = await PushReceiver.StartAsync();
        var message = new { messageId = "pushed", role = "ROLE_USER", parts = new[] { new { text = "Ada" } }, metadata = new { skillId = "greet" } };
        var configuration = new { pushNotificationConfig = new { url = receiver.Url } };

        var answer = await node.PostAsync("a", "/a2a/message:send", new { message, configuration });

        (await receiver.Calls.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1))).TaskId.ShouldBe($"{answer["task"]!["id"]}");
    }

    [Fact]
    public async Task A_conversation_does_not_get_its_own_message_to_a_group()
    {
        var groups = node.Services.GetRequiredService<GroupClient>();
        using var tenant = Tenant.Use("a");
        await groups.CreateAsync("team");
        await groups.JoinAsync("team", "tester@ada");
        await groups.JoinAsync("team", "tester@anna~x");

        // The sender as an agent knows its own id.
        (await groups.SendAsync("team", "ping", sender: "tester@a~ada")).ShouldHaveSingleItem().AgentId.ShouldBe("tester@anna~x");
    }

    [Fact]
    public async Task Dead_letters_keep_their_tenant()
    {
        var letters = node.Services.GetRequiredService<DeadLetterClient>();
        foreach (var tenant in Tenants) await node.PostAsync(tenant, "/v1/messages", new { agent = "tester", type = "unheard-of", sender = "tester@eve" });
        (await letters.GetAsync()).Letters.Count.ShouldBe(2);

        await node.PostAsync("a", "/v1/agents/tester@eve/forget", new { });

        (await letters.GetAsync()).Letters.ShouldHaveSingleItem().Message.Tenant.ShouldBe("b");
    }

    [Fact]
    public async Task Behind_an_uplink_each_has_a_tenant_that_no_customer_of_that_network_has()
    {
        using var folder = new TemporaryFolder();
        await using (var factory = await GatewayNode.StartAsync(
            folder.Path,
            net => net.AddAgent("press", "press", (int _) => Tenant.Current.Name),
            ("AgentNet:Uplink:Url", node.Url), ("AgentNet:Uplink:Key", "key-"), ("AgentNet:Uplink:Offer:0", "press"), ("AgentNet:Uplink:Name", "factory")))
        {
            await Wait.UntilAsync(() => node.GetAsync("", "/v1/agents?capability=press"), found => found["agents"]!.AsArray().Count > 0);
            foreach (var (tenant, there) in new[] { ("a", "factory.a"), ("b", "factory.b"), ("", "") })
                (await node.PostAsync(tenant, "/v1/tasks?wait=50", new { id = "pressed", capability = "press", input = 1 }))["result"]!.ToString().ShouldBe(there);
            await factory.StopAsync();
        }
    }

    [Fact]
    public void Long_tenants_stay_different_behind_an_uplink()
    {
        var names = Tenants.Select(end => UplinkTenant.Of("factory", $"{new string('t', TenantId.MaxLength - 1)}{end}~order")).ToList();

        names.ShouldBeUnique();
        names.ShouldAllBe(name => TenantId.IsValid(name));
    }

    /// <summary>A node with a key for each tenant, and one for the operator, whose tenant is empty.</summary>
    public sealed class SharedNode : NodeFixture
    {
        protected override IHost Build() => GatewayNode.Create(
            DataFolder,
            net => net.AddAgent<TestAgent>().AddAgent<Namer>(),
            [
                ("Gateway:ApiKeys:0", "key-"), ("AgentNet:PrivateHosts:0", "127.0.0.1"), ("AgentNet:TimeToFinish", "1s"),
                ("AgentNet:Triggers:open:Signal", "knock"), ("AgentNet:Triggers:open:Capability", "name"),
                .. Tenants.SelectMany(name => new[]
                {
                    ($"Gateway:Clients:{name}:Key", $"key-{name}"), ($"Gateway:Clients:{name}:Role", "full"), ($"Gateway:Clients:{name}:Tenant", name),
                }),
            ]);

        public Task<JsonNode> GetAsync(string tenant, string path) => SendAsync(tenant, HttpMethod.Get, path, body: null);

        public Task<JsonNode> PostAsync(string tenant, string path, object body) => SendAsync(tenant, HttpMethod.Post, path, body);

        public async Task<JsonNode> SendAsync(string tenant, HttpMethod method, string path, object? body)
        {
            using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new AuthenticationHeaderValue("Bearer", $"key-{tenant}") } };
            using var request = new HttpRequestMessage(method, Url + path) { Content = body is null ? null : JsonContent.Create(body) };
            using var answer = await http.SendAsync(request);
            return JsonNode.Parse(await answer.Content.ReadAsStringAsync())!;
        }
    }

    [Agent("namer")]
    private sealed class Namer
    {
        [Capability("name")]
        public string Name() => Tenant.Current.Name;
    }
}
