using AgentNet.Gateway.Cluster;
using AgentNet.Messages;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Cluster;

/// <summary>What an autoscaler needs to start and stop nodes.</summary>
[Collection(nameof(GatewayNode))]
public sealed class LoadTests(GatewayNode node)
{
    [Fact]
    public void The_load_of_a_program_is_the_number_of_its_waiting_and_running_tasks()
    {
        var baker = new RegisteredAgent { Id = "baker-1", Name = "baker", Capabilities = { "bake", "sell" } };
        var statistics = new Statistics
        {
            Capabilities = { Work("bake", queued: 1, running: 200), Work("sell", queued: 2), Work("drive", queued: 400) },
            Agents = { Work("baker", running: 10), Work("baker-1", running: 20), Work("baker-9", running: 30), Work("driver-1", running: 800) },
        };

        LoadResource.Of([baker], statistics).Tasks.ShouldBe(63);

        static WorkStatistics Work(string name, int queued = 0, int running = 0) => new() { Name = name, Queued = queued, Running = running };
    }

    [Fact]
    public async Task A_program_has_a_load_as_long_as_it_has_tasks()
    {
        await node.PostAsync("/v1/tasks", new { id = "load", capability = "wait" });
        await node.PostAsync("/v1/tasks", new { id = "after-load", capability = "greet", input = new { name = "Ada" }, dependencies = new[] { "load" } });

        // Other tests may have left tasks behind.
        var service = node.Services.GetRequiredService<AgentNetOptions>().Service;
        ((int)(await node.GetAsync($"/v1/load?service={service}"))["tasks"]!).ShouldBeGreaterThanOrEqualTo(2);
        await node.PostAsync("/v1/tasks/load/cancel", new { });
    }

    [Fact]
    public async Task Workers_of_one_name_have_the_load_of_their_waiting_and_running_tasks()
    {
        await node.PostAsync("/v1/agents", new { id = "weigher-7f3a", capabilities = new[] { new { name = "weigh" } } });
        for (var number = 1; number <= 3; number++) await node.PostAsync("/v1/tasks", new { id = $"weigh-{number}", capability = "weigh" });
        await node.GetAsync("/v1/work?agent=weigher-7f3a&wait=60s");

        await Wait.UntilAsync(async () => (int)(await node.GetAsync("/v1/load?agent=weigher"))["tasks"]!, tasks => tasks == 3);
        for (var number = 1; number <= 3; number++) await node.PostAsync($"/v1/tasks/weigh-{number}/cancel", new { });
    }

    [Theory]
    [InlineData("", "400 invalid-query")]
    [InlineData("?service=shop&agent=greeter", "400 invalid-query")]
    [InlineData("?agent=no-such", "404 unknown-agent")]
    [InlineData("?service=no-such", "404 unknown-service")]
    public async Task A_program_that_has_never_run_has_no_load(string query, string refusal) =>
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Get, $"/v1/load{query}"))).ShouldBe(refusal);

    [Fact]
    public void A_node_that_stops_has_as_much_time_for_its_tasks_as_the_settings_say()
    {
        var shutdown = node.Services.GetRequiredService<ActorSystem>().Settings.Config.GetConfig("akka.coordinated-shutdown.phases.service-requests-done");
        shutdown.GetTimeSpan("timeout").ShouldBe(TimeSpan.FromSeconds(1));
    }
}
