using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Rules.Tests.Tasks;
using AgentNet.Tenants;
using AgentNet.Versions;
using AgentNet.Zones;

namespace AgentNet.Rules.Tests.Zones;

public sealed class RegionTests : TaskQueueTest
{
    public RegionTests()
    {
        Members.Add("node-c");
        SeeNodes();
        AddAgent("greeter-1", "node-a");
    }

    protected override Dictionary<string, TenantOptions> Tenants { get; } = new() { ["acme"] = new() { Region = "eu" } };

    [Fact]
    public void A_bound_task_waits_for_an_agent_in_its_region_and_holds_up_no_other_task()
    {
        Submit("bound", configure: task => task.Region = "eu");
        Submit("misspelt", configure: task => task.Region = "ue");
        Submit("free");

        Started().ShouldBe(["free"]);
        Queue.ExplainWait("bound")!.ShouldContain("'eu', which has no agent for 'greet'. It starts when one moves there.");
        Queue.ExplainWait("misspelt")!.ShouldEndWith("a node of shop joins with AgentNet:Region=ue. Nodes run in eu, us.");

        AddAgent("greeter-2", "node-b");
        Check();
        AgentOf(TakeAttempt()).ShouldBe("greeter-2");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_sub_task_stays_bound_through_a_retry_and_a_failover(bool fromSnapshot)
    {
        AddAgent("greeter-2", "node-b");
        Submit("parent", configure: task => task.Region = "eu");
        TakeAttempt();
        Submit("child", configure: task => task.ParentId = "parent");
        Fail(TakeAttempt());

        TakeOver(fromSnapshot);
        SeeNodes();
        Pass(5);

        AgentOf(TakeAttempt()).ShouldBe("greeter-2");
        Submit("child", configure: task => task.ParentId = "parent").Existing.ShouldBeTrue();
        Refuse(Task("other", configure: task => (task.ParentId, task.Region) = ("parent", "us"))).ShouldBe("not-allowed");
    }

    [Fact]
    public void A_task_keeps_the_region_that_its_tenant_had()
    {
        Submit("acme~a");
        Refuse(Task("acme~b", configure: task => task.Region = "us")).ShouldBe("not-allowed");
        Tenants["acme"].Region = "us";

        Submit("acme~a").Existing.ShouldBeTrue();
        Submit("acme~c");
        Check();
        Started().ShouldBe(["acme~c"]);
    }

    [Fact]
    public void A_region_needs_a_valid_name_and_cannot_be_added_to_an_existing_task()
    {
        Submit("a");

        Refuse(Task("a", configure: task => task.Region = "eu")).ShouldBe("duplicate-id");
        Refuse(Task("b", configure: task => task.Region = "EU West")).ShouldBe("invalid-request");
    }

    [Theory]
    [InlineData("greeter@alice", 4)]
    [InlineData("greeter-1", 4)]
    [InlineData("", 1)]
    public void The_only_possible_agent_hands_a_task_over_to_its_region(string agent, int poolSize)
    {
        Register("greeter-1", "node-a", configure: first => (first.Service, first.PoolSize) = ("shop", poolSize));
        Unreachable.UnionWith(["node-b", "node-c"]);
        Check();
        Submit("a", configure: task => (task.Agent, task.Region) = (agent, "eu"));
        Started().ShouldBeEmpty();
        Queue.ExplainWait("a")!.ShouldContain("AgentNet:Region=eu");

        Unreachable.Remove("node-c");
        Check();
        Queue.Find(TakeAttempt())!.Attempt!.Route.Node.ShouldBe("node-c");
    }

    [Fact]
    public void A_pool_of_one_in_another_region_comes_after_the_agents_in_the_region()
    {
        Register("single-1", "node-a", configure: agent => (agent.Service, agent.PoolSize) = ("other", 1));
        AddAgent("greeter-2", "node-b");
        Submit(Task("acme~a"), Task("acme~b"));

        TakeAttempts().Select(AgentOf).ShouldBe(["greeter-2", "greeter-2"]);
    }

    [Fact]
    public void A_durable_message_of_a_bound_tenant_is_handled_in_its_region()
    {
        Unreachable.UnionWith(["node-b", "node-c"]);
        Check();
        Submit("acme~a", DurableMessage.Capability, task => task.Agent = "greeter");
        Queue.ExplainWait("acme~a")!.ShouldContain("AgentNet:Region=eu");

        Unreachable.Remove("node-c");
        Check();
        Queue.Find(TakeAttempt())!.Attempt!.Route.Node.ShouldBe("node-c");
    }

    [Fact]
    public void A_newer_version_in_another_region_gets_no_bound_task()
    {
        Options.KeepVersion = ["greet"];
        Queue.Versions.See([new RunningVersion("shop", "2.0.0", ["node-a"]), new RunningVersion("shop", "1.0.0", ["node-b"])]);
        AddAgent("greeter-2", "node-b");
        Submit("acme~a");

        Queue.Find(TakeAttempt())!.Attempt!.Route.Node.ShouldBe("node-b");
    }

    [Fact]
    public void A_worker_is_not_in_the_region_of_the_node_that_has_registered_it()
    {
        Register("far", "node-b", "count", configure: worker => worker.IsWorker = true);
        Submit("acme~a", "count");
        Queue.ExplainWait("acme~a")!.ShouldContain("the tag 'region:eu'");

        Register("near", "node-a", "count", configure: worker => (worker.IsWorker, worker.Region) = (true, "eu"));
        Check();
        AgentOf(TakeAttempt()).ShouldBe("near");
    }

    [Fact]
    public void A_task_fails_when_all_agents_of_its_region_have_declined()
    {
        AddAgent("greeter-2", "node-b");
        Submit("acme~a");
        Queue.Complete(new AttemptResult { Attempt = TakeAttempt(), Node = "node-b", Declined = true, Problem = new Problem("declined", "No.") });

        StateOf("acme~a").ShouldBe(TaskState.Failed);
    }

    [Theory]
    [InlineData(4, "", 4, 0, 0)]
    [InlineData(28, "", 16, 12, 0)]
    [InlineData(58, "", 26, 22, 10)]
    [InlineData(3, "round-robin", 1, 1, 1)]
    public void Work_prefers_its_zone_and_then_its_region(int count, string strategy, int inZone, int inRegion, int elsewhere)
    {
        AddAgent("greeter-2", "node-b");
        AddAgent("greeter-3", "node-c");
        var tasks = Enumerable.Range(0, count).Select(number => Task($"t{number}", configure: task => task.Strategy = strategy));
        Queue.Submit(new SubmitTasks { Tasks = { tasks }, Origin = "eu/c" }, out _).ShouldBeNull();

        ((string[])["node-c", "node-b", "node-a"]).Select(Queue.Agents.AttemptsOn).ShouldBe([inZone, inRegion, elsewhere]);
    }

    private void AddAgent(string id, string node) => Register(id, node, configure: agent => agent.Service = "shop");

    private void SeeNodes()
    {
        Queue.Agents.Locations.SeeNodes(
            new Dictionary<string, Location> { ["node-a"] = new("us", "a"), ["node-b"] = new("eu", "b"), ["node-c"] = new("eu", "c") });
        Queue.Versions.See([new RunningVersion("shop", "1.0.0", [.. Members])]);
        Check();
    }
}
