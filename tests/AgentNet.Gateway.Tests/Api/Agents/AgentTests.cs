using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;

namespace AgentNet.Gateway.Tests.Agents;

[Collection(nameof(GatewayNode))]
[NotUnder(Profile.SecondTenant, "Agents belong to the whole network.")]
public sealed class AgentTests(GatewayNode node)
{
    [Fact]
    public async Task Agents_are_found_by_what_they_can_do()
    {
        await WaitForAgentsAsync("tester-1", "tester-2", "tester-3", "tester-4");

        var agents = (await node.GetAsync("/v1/agents?capability=greet&tag=test&version=^1.0.0"))["agents"]!.AsArray();

        agents.Select(agent => agent!["id"]!.ToString()).ShouldBe(["tester-1", "tester-2", "tester-3", "tester-4"]);
        agents[0]!["capabilities"]!.AsArray().First(capability => capability!["name"]!.ToString() == "greet")!["inputSchema"]!["required"]![0]!.ToString().ShouldBe("name");
        (await node.GetAsync("/v1/agents?tag=other"))["agents"]!.AsArray().ShouldBeEmpty();
    }

    [Fact]
    [NotUnder(Profile.Tenant, "A tenant does not see the work that an agent has done for all.")]
    public async Task Agents_are_found_by_metadata_kind_and_type()
    {
        var poet = new { id = "poet-1", capabilities = new[] { new { name = "rhyme" } }, type = "langgraph", metadata = new { region = "eu", owner = "alice" } };
        var introduced = await node.PostAsync("/v1/agents", poet);
        introduced["metadata"]!.ToJsonString().ShouldBe("""{"owner":"alice","region":"eu"}""");
        await WaitForAgentsAsync("tester-1", "tester-2", "tester-3", "tester-4");

        (await FindAsync("region=eu")).ShouldBe(["poet", "tester"]);
        (await FindAsync("metadata=owner:alice,region:eu")).ShouldBe(["poet"]);
        (await FindAsync("kind=worker&type=LangGraph")).ShouldBe(["poet"]);
        (await FindAsync("region=eu&kind=agent&availability=unknown")).ShouldBe(["tester"]);
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Get, "/v1/agents?metadata=alice"))).ShouldBe("400 invalid-query");
        (await node.PostAsync("/v1/agents", new { id = "poet-2", capabilities = new[] { new { name = "rhyme" } }, metadata = new Dictionary<string, string> { ["a=b"] = "c" } }))["code"]!.ToString().ShouldBe("invalid-request");

        var found = await node.GetAsync("/v1/agents/poet-1");
        found["createdAt"]!.GetValue<DateTimeOffset>().ShouldBe(introduced["lastSeenAt"]!.GetValue<DateTimeOffset>(), tolerance: TimeSpan.FromMinutes(1));
        found["work"]!["completed"]!.GetValue<int>().ShouldBe(0);

        async Task<List<string>> FindAsync(string query) =>
            [.. (await node.GetAsync($"/v1/agents?{query}"))["agents"]!.AsArray().Select(agent => agent!["name"]!.ToString()).Distinct()];
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_paused_agent_gets_no_work_until_it_is_resumed()
    {
        await node.PostAsync("/v1/agents/tester-4/pause", new { reason = "upgrade" });
        var id = (await node.PostAsync("/v1/tasks", new { capability = "greet", agent = "tester-4", input = new { name = "Ada" } }))["id"];

        // The agent rejects the task.
        var state = await Wait.UntilAsync(async () => $"{(await node.GetAsync($"/v1/tasks/{id}"))["state"]}", state => state != "assigned");
        state.ShouldBe("pending");

        await node.PostAsync("/v1/agents/tester-4/resume", new { });

        (await node.GetAsync($"/v1/tasks/{id}?wait=true"))["agentId"]!.ToString().ShouldBe("tester-4");
    }

    [Fact]
    public async Task Running_tasks_end_only_when_their_agent_is_paused_by_force()
    {
        var id = (await node.PostAsync("/v1/tasks", new { capability = "watch", agent = "tester-3" }))["id"];
        await Wait.UntilAsync(() => node.GetAsync($"/v1/tasks/{id}"), info => info["state"]!.ToString() == "in-progress");

        (await node.PostAsync("/v1/agents/tester-3/pause", new { }))["agents"]![0]!["status"]!.ToString().ShouldBe("inactive");
        await node.PostAsync("/v1/agents/tester-3/restart", new { });
        TestAgent.WasStopped.Task.IsCompleted.ShouldBeFalse();
        (await node.PostAsync("/v1/agents/tester-3/pause?force=true", new { }))["agents"]![0]!["id"]!.ToString().ShouldBe("tester-3");
        await TestAgent.WasStopped.Task;

        (await node.GetAsync($"/v1/tasks/{id}"))["finishedAt"].ShouldBeNull();
        await node.PostAsync($"/v1/tasks/{id}/cancel", new { });
        await node.PostAsync("/v1/agents/tester-3/resume", new { });
        await WaitForAgentsAsync("tester-1", "tester-2", "tester-3", "tester-4");
    }

    [Fact]
    public async Task An_agent_starts_again_from_its_memory()
    {
        SickAgent.IsWell = true;
        await Wait.UntilAsync(() => node.GetAsync("/v1/agents/patient-3/health"), found => found.AsArray().Count >= 5);
        await node.PostAsync("/v1/agents/patient-3/pause", new { });
        await Wait.UntilAsync(() => node.GetAsync("/v1/agents/patient-3"), agent => agent["status"]!.ToString() == "inactive");

        (await node.PostAsync("/v1/agents/patient-3/restart", new { }))["agents"]![0]!["id"]!.ToString().ShouldBe("patient-3");

        // Health checks are not part of the memory, so they start anew.
        (await node.GetAsync("/v1/agents/patient-3/health")).AsArray().Count.ShouldBeLessThan(5);
        (await node.GetAsync("/v1/agents/patient-3"))["status"]!.ToString().ShouldBe("inactive");
        await node.PostAsync("/v1/agents/patient-3/resume", new { });
    }

    [Theory]
    [InlineData("writer@alice/restart", "unknown-agent")]
    [InlineData("outsider-1/restart", "invalid-request")]
    [InlineData("outsider-1/pause?force=true", "invalid-request")]
    [InlineData("outsider-1/move", "invalid-request")]
    [InlineData("tester-1/move", "unknown-member")]
    [InlineData("tester-1/resume?force=true", "invalid-query")]
    public async Task What_an_agent_cannot_do_is_refused(string command, string code)
    {
        await node.PostAsync("/v1/agents", new { id = "outsider-1", capabilities = new[] { new { name = "stay-out" } } });
        (await node.PostAsync($"/v1/agents/{command}", command.EndsWith("move") ? new { node = "n7" } : new { }))["code"]!.ToString().ShouldBe(code);
        (await node.GetAsync("/v1/agents/outsider-1"))["status"]!.ToString().ShouldBe("active");
    }

    [Fact]
    public async Task An_unhealthy_agent_gets_no_tasks()
    {
        SickAgent.IsWell = false;
        await WaitForStatusAsync("unhealthy");
        (await node.GetAsync("/v1/agents/patient-1/health"))[0]!["description"]!.ToString().ShouldBe("It has a cold.");

        SickAgent.IsWell = true;
        await WaitForStatusAsync("active");

        async Task WaitForStatusAsync(string status)
        {
            await Wait.UntilAsync(() => node.GetAsync("/v1/agents/patient-1"), agent => agent["status"]!.ToString() == status);
        }
    }

    [Fact]
    public async Task A_watcher_receives_every_change()
    {
        await using var stream = await node.Http.GetStreamAsync("/v1/agents?name=patient-2&watch=true");
        await using var events = SseParser.Create(stream).EnumerateAsync().GetAsyncEnumerator();
        (await NextAsync()).ShouldBe("agent-added active");

        // The request selects active agents only.
        await node.PostAsync("/v1/agents/patient-2/pause", new { });
        (await NextAsync()).ShouldBe("agent-removed removed");
        await node.PostAsync("/v1/agents/patient-2/resume", new { });
        (await NextAsync()).ShouldBe("agent-added active");

        async Task<string> NextAsync()
        {
            await events.MoveNextAsync();
            return $"{events.Current.EventType} {JsonNode.Parse(events.Current.Data)!["status"]}";
        }
    }

    [Fact]
    public async Task Agents_are_found_by_node_and_status_page_by_page()
    {
        await WaitForAgentsAsync("tester-1", "tester-2", "tester-3", "tester-4");

        var first = await node.GetAsync("/v1/agents?name=tester&node=n1&status=any&anyTag=test,other&pageSize=3");
        var second = await node.GetAsync($"/v1/agents?name=tester&pageSize=3&pageToken={first["nextPageToken"]}");

        first["agents"]!.AsArray().Count.ShouldBe(3);
        second["agents"]!.AsArray().Single()!["id"]!.ToString().ShouldBe("tester-4");
        second["nextPageToken"].ShouldBeNull();
        (await node.GetAsync("/v1/agents?node=n2"))["agents"]!.AsArray().ShouldBeEmpty();
    }

    [Fact]
    public async Task A_pool_grows_and_shrinks()
    {
        (await node.PostAsync("/v1/agents/tester/scale", new { size = 6 }))["size"]!.GetValue<int>().ShouldBe(6);
        await WaitForAgentsAsync("tester-1", "tester-2", "tester-3", "tester-4", "tester-5", "tester-6");
        var running = (await node.PostAsync("/v1/tasks", new { id = "long", capability = "linger", agent = "tester-6" }))["id"];

        await node.PostAsync("/v1/agents/tester/scale", new { size = 4 });
        await WaitForAgentsAsync("tester-1", "tester-2", "tester-3", "tester-4");

        // A surplus agent finishes its running tasks.
        TestAgent.HasLingered.SetResult();
        (await node.GetAsync($"/v1/tasks/{running}?wait=true"))["agentId"]!.ToString().ShouldBe("tester-6");
    }

    [Fact]
    public async Task Agents_that_come_to_a_paused_pool_are_paused_too()
    {
        await node.PostAsync("/v1/agents/tester/pause", new { });
        await Wait.UntilAsync(() => node.GetAsync("/v1/agents?name=tester"), found => found["agents"]!.AsArray().Count == 0);

        await node.PostAsync("/v1/agents/tester/scale", new { size = 5 });
        await Wait.UntilAsync(() => node.GetAsync("/v1/agents?name=tester&status=any"), found => found["agents"]!.AsArray().Count >= 5);
        (await node.GetAsync("/v1/agents/tester-5"))["status"]!.ToString().ShouldBe("inactive");

        // An agent that was paused before the pool was made smaller is active when it returns.
        await node.PostAsync("/v1/agents/tester/scale", new { size = 4 });
        await node.PostAsync("/v1/agents/tester/resume", new { });
        await WaitForAgentsAsync("tester-1", "tester-2", "tester-3", "tester-4");
        await node.PostAsync("/v1/agents/tester/scale", new { size = 5 });
        await WaitForAgentsAsync("tester-1", "tester-2", "tester-3", "tester-4", "tester-5");
        await node.PostAsync("/v1/agents/tester/scale", new { size = 4 });
        await WaitForAgentsAsync("tester-1", "tester-2", "tester-3", "tester-4");
    }

    [Fact]
    public async Task A_pool_keeps_at_least_one_agent()
    {
        var refusal = await node.PostAsync("/v1/agents/tester/scale", new { size = 0 });

        refusal["code"]!.ToString().ShouldBe("invalid-request");
        refusal["detail"]!.ToString().ShouldContain("agentnet agents pause tester");
        (await node.PostAsync("/v1/agents/nobody/scale", new { size = 2 }))["code"]!.ToString().ShouldBe("unknown-agent");
    }

    [Fact]
    [NotUnder(Profile.Tenant, "A tenant does not see the coordinator and its statistics.")]
    public async Task The_cluster_is_this_node()
    {
        var cluster = await node.GetAsync("/v1/cluster");

        cluster["members"]!.AsArray().Count.ShouldBe(1);
        cluster["members"]![0]!["isCoordinator"]!.GetValue<bool>().ShouldBeTrue();
        cluster["members"]![0]!["isDrained"]!.GetValue<bool>().ShouldBeFalse();
        (await node.GetAsync("/v1/statistics"))["epoch"]!.GetValue<int>().ShouldBe(1);
    }

    private async Task WaitForAgentsAsync(params string[] ids)
    {
        await Wait.UntilAsync(
            () => node.GetAsync("/v1/agents?name=tester"), found => found["agents"]!.AsArray().Select(agent => agent!["id"]!.ToString()).SequenceEqual(ids));
    }
}
