using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Tasks;
using AgentNet.Tenants;
using AgentNet.Workers;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Tests.Agents;

public sealed class GrowingPoolTests
{
    private readonly TaskCompletionSource _release = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task A_pool_grows_within_its_range_and_agents_that_return_have_their_memory()
    {
        await using var network = await StartAsync(("AgentNet:Pools:clerk:Instances", "1..3"));
        var (tasks, agents, registry) = (network.Get<TaskClient>(), network.Get<AgentClient>(), network.Get<AgentRegistry>());
        registry.View.SizeOf("clerk").ShouldBe(1);

        var calls = Enumerable.Range(0, 3).Select(_ => tasks.CallAsync<int>("count")).ToList();
        await Wait.UntilAsync(() => tasks.CountAsync(new FindTasks { States = { TaskState.InProgress } }), running => running == 3);
        (await Should.ThrowAsync<AgentNetException>(agents.ScaleAsync("clerk", 4))).Message.ShouldContain("AgentNet:Pools:clerk:Instances is 1..3");

        await agents.ScaleAsync("clerk", 1);
        await Wait.UntilAsync(() => registry.View.GetPool("clerk").Count(), size => size == 1);
        _release.SetResult();
        (await Task.WhenAll(calls)).ShouldBe([1, 1, 1]);

        var again = await tasks.RunAsync(new TaskRequest { Capability = "count", Agent = "clerk-3" });
        (await tasks.ReadAsync<int>(again.Result)).ShouldBe(2);
    }

    [Fact]
    public async Task A_pool_grows_for_another_tenant_while_a_task_waits_for_its_quota()
    {
        await using var network = await StartAsync(
            ("AgentNet:Pools:clerk:Instances", "1..9"), ("AgentNet:Resources:gpu", "4"),
            ("AgentNet:Caps:gpus:For", "tenant"), ("AgentNet:Caps:gpus:Resources:gpu", "1"), ("AgentNet:Caps:gpus:AtLimit", "wait"));
        var tasks = network.Get<TaskClient>();

        await SubmitAsync("acme", "gpu=1", task => task.State == TaskState.InProgress);
        await SubmitAsync("acme", "gpu=1", task => task.WaitsFor.Contains("a quota of gpu=1"));
        await SubmitAsync("other", "gpu=1", task => task.State == TaskState.InProgress);

        network.Get<AgentRegistry>().View.SizeOf("clerk").ShouldBe(2);
        (await Should.ThrowAsync<AgentNetException>(SubmitAsync("acme", "gpu=2", _ => true))).Code.ShouldBe("quota-too-small");
        _release.SetResult();

        async Task SubmitAsync(string tenant, string need, Func<TaskInfo, bool> until)
        {
            using var scope = Tenant.UseOrAll(tenant);
            var submitted = await tasks.SubmitAsync(new TaskRequest { Capability = "count", Needs = { need } });
            await Wait.UntilAsync(() => tasks.GetAsync(submitted.Id), until);
        }
    }

    [Fact]
    public async Task The_maximum_of_agents_holds_for_workers_for_scaling_and_for_a_growing_pool()
    {
        await using var network = await StartAsync(("AgentNet:Pools:clerk:Instances", "1..9"));
        var (workers, registry, options) = (network.Get<WorkerClient>(), network.Get<AgentRegistry>(), network.Get<AgentNetOptions>());
        var pools = network.Get<AgentCatalog>().Agents;
        await Wait.UntilAsync(() => pools.Min(pool => registry.View.SizeOf(pool.Name)), smallest => smallest > 0);
        options.MaxAgents = pools.Sum(pool => registry.View.SizeOf(pool.Name)) + 3;

        var admitted = (await Task.WhenAll(Enumerable.Range(1, 20).Select(number => TryRegisterAsync($"guest-{number}")))).OfType<string>().ToList();
        admitted.Count.ShouldBe(3);
        (await TryRegisterAsync(admitted[0])).ShouldNotBeNull();
        (await Should.ThrowAsync<AgentNetException>(network.Get<AgentClient>().ScaleAsync("clerk", 2))).Code.ShouldBe("too-many-agents");

        options.MaxAgents += 2;
        var calls = Enumerable.Range(0, 9).Select(_ => network.Get<TaskClient>().CallAsync<int>("count")).ToList();
        await Wait.UntilAsync(() => registry.View.SizeOf("clerk"), size => size == 3);
        await workers.LeaveAsync(admitted[0]);
        await Wait.UntilAsync(() => registry.View.SizeOf("clerk"), size => size == 4);
        _release.SetResult();
        await Task.WhenAll(calls);

        async Task<string?> TryRegisterAsync(string id)
        {
            var guest = new AgentDescriptor { Name = "guest", Version = "1.0.0", MaxConcurrency = 1, Capabilities = { new Capability { Name = "visit" } } };
            try
            {
                return (await workers.IntroduceAsync(id, guest)).Id;
            }
            catch (AgentNetException refused) when (refused.Code == "too-many-agents")
            {
                return null;
            }
        }
    }

    [Theory]
    [InlineData("Pools:clerk:Instances", "0..3")]
    [InlineData("Pools:clerk:Instances", "3..2")]
    [InlineData("Pools:clerk:Instances", "1..1001")]
    [InlineData("Pools:clerk:Instances", "many")]
    [InlineData("MaxAgents", "0")]
    public void A_wrong_size_is_refused_at_the_start(string key, string value)
    {
        var settings = new ConfigurationBuilder().AddInMemoryCollection([new($"AgentNet:{key}", value)]).Build();

        Should.Throw<AgentNetException>(() => AgentNetOptions.Read(settings)).Message.ShouldContain(key);
    }

    private async Task<LocalCluster> StartAsync(params (string, string)[] settings)
    {
        var network = new LocalCluster(net => net.AddAgent<Clerk>().Services.AddSingleton(_release));
        await network.StartNodeAsync("", settings);
        await network.Nodes[0].UntilReadyAsync();
        return network;
    }

    [Agent("clerk", MaxConcurrency = 1)]
    private sealed class Clerk(TaskCompletionSource release)
    {
        [Capability("count")]
        public async Task<int> CountAsync(TaskContext task)
        {
            await release.Task.WaitAsync(task.CancellationToken);
            var count = await task.Memory.GetAsync<int>("count") + 1;
            await task.Memory.SetAsync("count", count);
            return count;
        }
    }
}
