using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Tasks;
using AgentNet.Tenants;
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
            using var scope = Tenant.Use(tenant);
            var submitted = await tasks.SubmitAsync(new TaskRequest { Capability = "count", Needs = { need } });
            await Wait.UntilAsync(() => tasks.GetAsync(submitted.Id), until);
        }
    }

    [Theory]
    [InlineData("Pools:clerk:Instances", "0..3")]
    [InlineData("Pools:clerk:Instances", "3..2")]
    [InlineData("Pools:clerk:Instances", "1..1001")]
    [InlineData("Pools:clerk:Instances", "many")]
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
