using AgentNet.Caps;
using AgentNet.Messages;
using AgentNet.Resources;

namespace AgentNet.Rules.Tests.Tasks;

/// <summary>Each tenant may use two of eight GPUs, except for "large" and "trial".</summary>
public sealed class QuotaTests : TaskQueueTest
{
    public QuotaTests()
    {
        Register("greeter-1", "node-a");
        Register("greeter-2", "node-b");
        SeeNodes();
    }

    protected override Dictionary<string, CapOptions> Caps { get; } = new()
    {
        ["gpus"] = new() { For = "tenant", Resources = { ["gpu"] = "2" }, AtLimit = "wait", Except = ["large"] },
        ["none"] = new() { For = "tenant", Resources = { ["gpu"] = "0" }, AtLimit = "wait", Only = ["trial"] },
    };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_task_beyond_the_quota_waits_and_blocks_no_others_also_after_a_failover(bool fromSnapshot)
    {
        Submit(Draw("acme~1"), Draw("acme~2"), Draw("acme~3"), Draw("acme~4"));
        var running = TakeAttempts();
        running.Count.ShouldBe(2);

        TakeOver(fromSnapshot);
        SeeNodes();
        Submit(Draw("other~1"), Task("acme~plain"));
        Started().ShouldBe(["other~1", "acme~plain"]);
        Queue.ExplainWait("acme~3").ShouldBe(
            "The task needs gpu=1, and its tenant has a quota of gpu=2. Its running tasks use 2. To allow more, raise AgentNet:Caps:gpus:Resources:gpu.");

        Complete(running[0]);
        Started().ShouldBe(["acme~3"]);
        Fail(running[1]);
        Started().ShouldBe(["acme~4"]);
    }

    [Fact]
    public void A_task_that_can_never_fit_is_refused()
    {
        Refuse(Draw("acme~1"), Draw("acme~2", gpus: 3)).ShouldBe("quota-too-small");
        Refuse(Draw("trial~1")).ShouldBe("quota-too-small");

        Submit(Draw("large~1", gpus: 3), Draw("no-tenant", gpus: 3));
        Started().Count.ShouldBe(2);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void Sub_tasks_count_and_use_the_share_of_their_parent(int ofParent)
    {
        Submit(Draw("acme~parent", ofParent));
        for (var id = 1; id <= 3; id++) Submit(Draw($"acme~{id}", parent: "acme~parent"));

        Started().ShouldBe(["acme~parent", "acme~1", "acme~2"]);
    }

    [Fact]
    public void A_lower_quota_interrupts_nothing()
    {
        Submit(Draw("acme~1", gpus: 2), Draw("acme~2", gpus: 2), Draw("acme~3"));
        Caps["gpus"].Resources["gpu"] = "1";
        TakeOver(fromSnapshot: false);
        SeeNodes();
        Complete(TakeAttempt());

        StateOf("acme~1").ShouldBe(TaskState.Completed);
        Started().ShouldBe(["acme~3"]);
    }

    [Theory]
    [InlineData("person", "", "2", "For=tenant")]
    [InlineData("tenant", "day", "2", "a quota of their own")]
    [InlineData("tenant", "", "1.5", "'gpu=1.5'")]
    [InlineData("tenant", "", "-1", "'gpu=-1'")]
    public void A_wrong_quota_is_refused(string owner, string period, string amount, string advice)
    {
        var cap = new CapOptions { For = owner, Per = period, Resources = { ["gpu"] = amount }, AtLimit = "wait" };

        Should.Throw<AgentNetException>(() => cap.Check("gpus")).Message.ShouldContain(advice);
    }

    private static TaskRequest Draw(string id, int gpus = 1, string parent = "") => Task(id, configure: task =>
    {
        task.ParentId = parent;
        if (gpus > 0) task.Needs.Add($"gpu={gpus}");
    });

    private void SeeNodes()
    {
        Queue.Agents.Resources.SeeNodes(Members.ToDictionary(node => node, _ => ResourceAmount.ReadAll(["gpu=4"])));
        Check();
    }
}
