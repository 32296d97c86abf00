using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Replication;

namespace AgentNet.Tests.Registry;

public sealed class RegistryViewTests
{
    [Fact]
    public void Agents_are_found_by_id_pool_and_capability()
    {
        var view = View(Agent("greeter-1", "greet", "wave"), Agent("greeter-2", "greet"), Agent("writer-1", "write"));

        view.Agents.Count().ShouldBe(3);
        view.Find("greeter-2")!.Id.ShouldBe("greeter-2");
        view.Find("greeter-3").ShouldBeNull();
        view.FindPool("writer")!.Id.ShouldBe("writer-1");
        view.FindPool("reader").ShouldBeNull();
        view.Offering("greet").Select(agent => agent.Id).ShouldBe(["greeter-1", "greeter-2"], ignoreOrder: true);
        view.Offering("wave").Select(agent => agent.Id).ShouldBe(["greeter-1"]);
        view.Offering("read").ShouldBeEmpty();
    }

    [Fact]
    public void A_removed_agent_offers_nothing()
    {
        var agent = Agent("greeter-1", "greet");
        agent.Status = AgentStatus.Removed;

        var view = View(agent);

        view.Agents.ShouldBeEmpty();
        view.Offering("greet").ShouldBeEmpty();
        view.FindPool("greeter").ShouldBeNull();
    }

    [Fact]
    public void The_first_agent_has_the_size_of_its_pool()
    {
        var first = Agent("greeter-1", "greet");
        first.PoolSize = 10;

        var view = View(first, Agent("greeter-11", "greet"), Agent("writer-9", "write"));

        view.SizeOf("greeter").ShouldBe(10);
        view.IsSurplus("greeter-10").ShouldBeFalse();
        view.IsSurplus("greeter-11").ShouldBeTrue();
        view.IsSurplus("writer-9").ShouldBeFalse();
    }

    [Fact]
    public void A_view_never_changes()
    {
        var before = View(Agent("greeter-1", "greet"));

        var after = before.With(BucketKey<AgentBucket>.For("greeter-1").Number, AgentBucket.Empty);

        before.Offering("greet").ShouldNotBeEmpty();
        after.Offering("greet").ShouldBeEmpty();
    }

    [Fact]
    public void Agents_are_spread_over_all_keys_in_a_way_that_never_changes()
    {
        var counts = Enumerable.Range(1, 10_000).CountBy(number => BucketKey<AgentBucket>.For($"greeter-{number}").Number).ToDictionary();

        counts.Count.ShouldBe(64);
        counts.Values.Max().ShouldBeLessThan(2 * 10_000 / 64);
        BucketKey<AgentBucket>.For("greeter-1").Id.ShouldBe("agents-33");
    }

    private static RegisteredAgent Agent(string id, params string[] capabilities) =>
        new() { Id = id, Name = id.Split('-')[0], Capabilities = { capabilities } };

    private static RegistryView View(params RegisteredAgent[] agents) => agents
        .GroupBy(agent => BucketKey<AgentBucket>.For(agent.Id).Number)
        .Aggregate(RegistryView.Empty, (view, bucket) => view.With(bucket.Key, AgentBucket.FromMessage(new RegisteredAgents { Agents = { bucket } })));
}
