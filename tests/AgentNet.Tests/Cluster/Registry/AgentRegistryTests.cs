using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Replication;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.Tests.Registry;

public sealed class AgentRegistryTests
{
    [Fact]
    public async Task Tasks_wait_for_a_program_that_was_away_while_all_other_nodes_were_restarted_and_that_a_setting_keeps()
    {
        await using var network = new LocalCluster(_ => { });
        await network.StartNodeAsync();
        network.Get<AgentRegistry>().Publish(new RegisteredAgent { Id = "baker-1", Name = "baker", Service = "bakery", Capabilities = { "bake" } });
        network.Get<AgentRegistry>().Publish(new RegisteredAgent { Id = "driver-1", Name = "driver", Service = "taxi" });
        await Wait.UntilAsync(
            () => network.Get<DescriptorStore>().LoadAgentsAsync(),
            fields => fields.SelectMany(stored => stored.Bucket.Entries.Keys).Intersect(["baker-1", "driver-1"]).Count() == 2);

        var stoppedAt = DateTimeOffset.UtcNow;
        await network.RestartAsync(("AgentNet:Health:ForgetAfter", "0"), ("AgentNet:Health:KeepServices:0", "bakery"));

        var task = await network.Get<TaskClient>().SubmitAsync(new TaskRequest { Capability = "bake" });
        (await network.Get<TaskClient>().GetAsync(task.Id)).State.ShouldBe(TaskState.Pending);

        var registry = network.Get<AgentRegistry>();
        await Wait.UntilAsync(() => registry.View.Find("baker-1") is { SeenAt: > 0 } && registry.View.Find("driver-1") is { Status: AgentStatus.Removed });
        registry.LastSeenOf(registry.View.Find("baker-1")!)!.Value.ShouldBe(stoppedAt, tolerance: TimeSpan.FromMinutes(1));
        registry.View.Offering("bake").ShouldNotBeEmpty();
    }

    [Fact]
    public async Task A_leader_with_an_outdated_view_does_not_bring_back_a_removed_agent()
    {
        await using var network = await LocalCluster.StartAsync(1, _ => { });
        var registry = network.Get<AgentRegistry>();
        registry.Publish(new RegisteredAgent { Id = "baker-1", Name = "baker", Service = "bakery" });
        var outdated = (await Wait.UntilAsync(() => registry.View.Find("baker-1"), found => found is not null))!;
        registry.Remove("baker-1");

        registry.SaveLastSeen(outdated);

        await registry.RefreshAsync(CancellationToken.None);
        registry.View.Find("baker-1")!.Status.ShouldBe(AgentStatus.Removed);
    }

    [Fact]
    public async Task Callers_wait_for_an_agent_until_it_registers_or_their_time_is_over()
    {
        var registry = new AgentRegistry(null!, new AgentNetOptions());
        var found = registry.WaitUntilAsync(() => registry.View.Offering("bake").Any(), TimeSpan.FromDays(90));
        found.IsCompleted.ShouldBeFalse();

        var baker = new RegisteredAgent { Id = "baker-1", Capabilities = { "bake" } };
        registry.Merge(BucketKey<AgentBucket>.For(baker.Id), AgentBucket.Empty.With(baker, DateTimeOffset.UtcNow));

        (await found.WaitAsync(TimeSpan.FromSeconds(30))).ShouldBeTrue();
        (await registry.WaitUntilAsync(() => registry.View.Offering("fry").Any(), TimeSpan.Zero)).ShouldBeFalse();
    }
}
