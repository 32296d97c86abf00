using AgentNet.Cli.Commands;
using AgentNet.Gateway;
using AgentNet.Gateway.Tasks;
using AgentNet.Messages;

namespace AgentNet.Cli.Tests.Commands;

[Collection(nameof(TestNode))]
public sealed class KillCommandTests(TestNode node)
{
    [Fact]
    public async Task The_only_node_is_not_killed()
    {
        var itself = NodeFile.FindRunning(node.DataFolder).Single().Url;

        (await node.RunAsync("kill", "n1", "--hard")).Error.ShouldStartWith("'n1' is the only node");
        (await node.RunAsync("kill", "n1", "--hard", "--url", $"{itself}")).Error.ShouldStartWith("'n1' is the only node");
        (await node.RunAsync("cluster")).ExitCode.ShouldBe(0);
    }

    [Theory]
    [InlineData("killed", TaskState.InProgress, false, false)]
    [InlineData("killed", TaskState.Pending, false, false)]
    [InlineData("killed", TaskState.Pending, true, true)]
    [InlineData("other", TaskState.Assigned, false, false)]
    [InlineData("other", TaskState.InProgress, false, true)]
    [InlineData("other", TaskState.Pending, false, true)]
    [InlineData("other", TaskState.Pending, true, true)]
    public void A_task_has_left_the_killed_node_when_it_has_run_elsewhere_or_sleeps(string lastNode, TaskState state, bool isAsleep, bool hasLeft)
    {
        var attempt = new Attempt { Token = new(), Node = lastNode };
        var task = new TaskInfo { Request = new() { Id = "order" }, State = state, AsleepSince = isAsleep ? 1 : 0, Attempts = { attempt } };

        KillCommand.HasLeft(TaskResource.Of(task), "killed").ShouldBe(hasLeft);
    }
}
