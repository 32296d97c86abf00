using AgentNet.Rules.Tests.Tasks;
using AgentNet.Versions;

namespace AgentNet.Rules.Tests.Fitness;

public sealed class RestingNodeTests : TaskQueueTest
{
    public RestingNodeTests()
    {
        Members.Add("node-c");
        Register("greeter-1", "node-a", configure: agent => agent.Service = "shop");
        Queue.Agents.Resting = new HashSet<string> { "node-a" };
        Check();
    }

    [Theory]
    [InlineData(true, "node-c")]
    [InlineData(false, "node-b")]
    public void Its_agent_hands_tasks_to_the_preferred_version_or_else_to_the_highest(bool isRollback, string node)
    {
        Queue.Versions.See([new RunningVersion("shop", "2.0.0", ["node-a", "node-b"]), new RunningVersion("shop", "1.0.0", ["node-c"], isRollback)]);

        Submit("greeting");

        Queue.Find(TakeAttempt())!.Attempt!.Route.Node.ShouldBe(node);
    }

    [Fact]
    public void An_agent_on_another_node_comes_first()
    {
        Queue.Versions.See([new RunningVersion("shop", "1.0.0", [.. Members])]);
        Register("greeter-2", "node-b", configure: agent => agent.Service = "shop");

        Submit(Task("one"), Task("two"), Task("three"));

        TakeAttempts().Select(AgentOf).ShouldBe(["greeter-2", "greeter-2", "greeter-2"]);
    }
}
