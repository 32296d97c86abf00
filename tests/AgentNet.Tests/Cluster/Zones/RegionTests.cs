using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Retries;
using AgentNet.Tasks;
using AgentNet.Tenants;
using AgentNet.Workers;
using AgentNet.Workflows;
using Akka.Actor;
using Akka.Hosting;
using Microsoft.Extensions.Configuration;

namespace AgentNet.Tests.Zones;

public sealed class RegionTests
{
    private const string Workflow = "{ name: trip, stages: [{ id: first, capability: travel }] }";

    [Theory]
    [InlineData("AgentNet:Zone")]
    [InlineData("AgentNet:Region")]
    [InlineData("AgentNet:Tenants:acme:Region")]
    public void A_setting_is_a_valid_name_or_empty(string key)
    {
        Should.Throw<AgentNetException>(() => Read("EU/West")).Message.ShouldStartWith($"'{key}' cannot be 'EU/West'.");
        Read("").Location.ToString().ShouldBeEmpty();

        AgentNetOptions Read(string value) => AgentNetOptions.Read(new ConfigurationBuilder().AddInMemoryCollection([new(key, value)]).Build());
    }

    [Theory]
    [InlineData("gpu region:eu", "eu")]
    [InlineData("eu", "")]
    [InlineData("region:eu region:us", "")]
    public void A_worker_names_its_region_by_one_tag(string tags, string region) =>
        WorkerRules.RegionOf(new AgentDescriptor { Tags = { tags.Split(' ') } }).ShouldBe(region);

    [Fact]
    public void A_worker_that_has_changed_its_region_gets_no_task_of_the_former_one()
    {
        var worker = new Worker(new RegisteredAgent { Region = "eu" }, TimeSpan.Zero);
        worker.Offer(new RunAttempt { Task = new TaskRequest { Id = "a", Region = "eu" } }, TimeSpan.Zero);
        worker.Agent = new RegisteredAgent { Region = "us" };
        worker.Requests.Add(new Worker.Request("fetch", ActorRefs.Nobody, TimeSpan.MaxValue));
        worker.HandOut(TimeSpan.Zero);

        worker.Requests.ShouldHaveSingleItem();
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task All_work_of_a_bound_task_runs_in_its_region()
    {
        await using var network = new LocalCluster(net => net.AddAgent<Traveller>());
        await network.StartNodeAsync("", ("AgentNet:Region", "us"), ("AgentNet:Tenants:bank:Region", "eu"));
        await network.Nodes[0].UntilReadyAsync();
        var tasks = network.Get<TaskClient>();
        var waiting = await tasks.SubmitAsync(new TaskRequest { Capability = "travel", Region = "eu" });
        await Wait.UntilAsync(() => tasks.GetAsync(waiting.Id), task => task.WaitsFor.EndsWith("Nodes run in us.", StringComparison.Ordinal));

        // This is what a node gets from an agent that has moved to it after the coordinator's choice.
        var stray = new RunAttempt
        {
            AgentId = "traveller-1",
            Attempt = new AttemptId { TaskId = "stray", Token = new Token() },
            Task = new TaskRequest { Id = "stray", Capability = "stay", Region = "eu" },
        };
        var attempts = network.Get<IRequiredActor<Attempts>>().ActorRef;
        attempts.Tell(new Attempts.Start(stray, []));
        (await attempts.Ask<AttemptsStopped>(new StopAttempts { AgentIds = { stray.AgentId } })).Count.ShouldBe(0);

        await network.StartNodeAsync("", ("AgentNet:Region", "eu"), ("AgentNet:Resources:gpu", "1"));
        await ExpectAsync(tasks.WaitAsync(waiting.Id));
        await Task.WhenAll(((string[])["traveller-1", "traveller-2", "traveller@a", "traveller@b", "traveller@c"])
            .Select(agent => ExpectAsync(tasks.RunAsync(new TaskRequest { Capability = "travel", Agent = agent, Region = "eu" }))));
        await ExpectAsync(tasks.RunAsync(new TaskRequest(WorkflowFile.Parse(Workflow, "trip").ToTask("run", [])) { Region = "eu" }));
        using (Tenant.Use("bank")) await ExpectAsync(tasks.RunAsync(new TaskRequest { Capability = "travel" }));

        var later = DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds();
        await tasks.SubmitAsync(new TaskRequest { Id = "later", Capability = "travel", Region = "eu", StartAt = later });
        await tasks.CancelAsync(new CancelTasks { TaskId = "later" });
        var retry = await network.Get<RetryClient>().RetryAsync("later");
        (await tasks.GetAsync(retry.RetryId)).Request.Region.ShouldBe("eu");

        async Task ExpectAsync(Task<TaskEnded> running)
        {
            var ended = await running.WaitAsync(TimeSpan.FromMinutes(1));
            (await tasks.ReadAsync<string>(ended.Result)).ShouldBe("eu, then eu, bound to eu", ended.Problem?.Message);
        }
    }

    [Agent("traveller", Instances = 2)]
    private sealed class Traveller(AgentNetOptions node)
    {
        [Capability("travel")]
        public async Task<string> TravelAsync(TaskContext context) => $"{node.Region}, then {await context.CallAsync<string>("locate", null)}";

        [Capability("locate")]
        public string Locate(TaskContext context) => $"{node.Region}, bound to {context.Region}";

        [Capability("stay")]
        public static Task StayAsync(CancellationToken stop) => Task.Delay(Timeout.Infinite, stop);
    }
}
