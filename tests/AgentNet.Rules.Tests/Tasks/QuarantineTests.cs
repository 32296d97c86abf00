using AgentNet.Messages;
using AgentNet.Versions;

namespace AgentNet.Rules.Tests.Tasks;

/// <summary>Six threads have been on two nodes that died. The oldest node has survived.</summary>
public sealed class QuarantineTests : TaskQueueTest
{
    private readonly string[] _ids = [.. Enumerable.Range(1, 6).Select(number => $"t{number}")];
    private readonly List<string> _nodes = ["node-a"];

    public QuarantineTests()
    {
        Register("greeter-1", "node-a", configure: agent => agent.Service = "shop");
        SeeNodes();
        foreach (var id in _ids) Submit(id, configure: task => task.Agent = $"greeter@{id}");
        foreach (var node in (string[])["first", "second"])
        {
            Join(node);
            Queue.Renew(new RenewLeases { Node = node, Attempts = { TakeAttempts() } });
            Kill(node);
        }
    }

    protected override bool ConfinesSuspects => true;

    [Fact]
    public void The_last_node_is_spared_for_a_minute()
    {
        Pass(59);
        Started().ShouldBeEmpty();
        Queue.ExplainWait("t1")!.ShouldStartWith("Its process has crashed 2 times.");

        Pass(1);
        Started().ShouldBe(["t1", "t2"]);
    }

    [Fact]
    public void Suspects_start_in_waves_and_then_run_together_on_the_youngest_node()
    {
        Join("older");
        Started().ShouldBe(["t1", "t2"]);

        Join("youngest");
        Started().ShouldBe(["t3", "t4"]);
        Pass(2.5);
        Started().ShouldBeEmpty();
        Pass(0.5);

        _ids.Select(NodeOf).ShouldBe(["older", "older", "youngest", "youngest", "youngest", "youngest"]);
    }

    [Theory]
    [InlineData("t1")]
    [InlineData("t4")]
    [InlineData("t6")]
    public void Only_the_task_that_ends_its_process_fails(string poison)
    {
        var crashes = 2;
        for (var tick = 0; tick < 1000 && Queue.OpenTasks.Count > 0; tick++)
        {
            if (_nodes.Count == 1) Join($"restarted-{crashes}");
            Pass(0.5);
            if (NodeOf(poison) is { } node)
            {
                Kill(node);
                crashes++;
            }

            foreach (var task in Queue.OpenTasks.Where(task => task.Attempt is { } attempt && Now - attempt.AssignedAt > 20_000).ToList())
                Complete(new AttemptId { TaskId = task.Id, Token = task.Attempt!.Token });
        }

        crashes.ShouldBe(Options.MaxCrashes);
        _nodes.ShouldBe(["node-a"]);
        EndOf(poison)!.Problem.Code.ShouldBe(Problem.MaxCrashesExceeded);
        _ids.Except([poison]).ShouldAllBe(id => StateOf(id) == TaskState.Completed);
    }

    private string? NodeOf(string id) => Queue.FindOpen(id)?.Attempt?.Node;

    private void Join(string node)
    {
        _nodes.Add(node);
        SeeNodes();
    }

    private void Kill(string node)
    {
        _nodes.Remove(node);
        SeeNodes();
    }

    private void SeeNodes()
    {
        Members.Clear();
        Members.UnionWith(_nodes);
        Queue.Versions.See([new RunningVersion("shop", "1.0.0", [.. _nodes])]);
        Check();
    }
}
