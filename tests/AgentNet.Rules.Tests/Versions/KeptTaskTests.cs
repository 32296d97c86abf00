using AgentNet.Messages;

namespace AgentNet.Rules.Tests.Versions;

public sealed class KeptTaskTests
{
    [Fact]
    public void Other_capabilities_run_where_their_agent_is()
    {
        var network = new VersionRig();
        network.Run("1.0.0", "1.1.0");

        network.Submit("a", "greet").ShouldBeNull();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_sleeping_task_continues_on_its_version_which_is_needed_until_then(bool takesSnapshots)
    {
        var network = new VersionRig(takesSnapshots);
        network.Submit("old", "order");
        network.Sleep("old");
        network.Run("1.0.0", "1.1.0");
        network.FailOver();

        network.Submit("new", "order").Node.ShouldBe("node 1.1.0");
        network.StatusOf("1.0.0").KeptTasks.ShouldBe(1);
        network.StatusOf("1.0.0").GetsNewWork.ShouldBeFalse();

        network.Wake("old");
        network.Running["old"].Route.Version.ShouldBe("1.0.0");
        network.StatusOf("1.0.0").KeptTasks.ShouldBe(1);
        network.Submit("part", "greet", parent: "old").Version.ShouldBe("1.0.0");

        network.Complete("old");
        network.StatusOf("1.0.0").KeptTasks.ShouldBe(0);
    }

    [Theory]
    [InlineData(false, "1.0.0")]
    [InlineData(true, "1.1.0")]
    public void A_task_waits_for_its_version_until_that_returns_or_is_retired(bool retires, string expected)
    {
        var network = new VersionRig();
        network.Submit("old", "order");
        network.Running.Clear();
        network.Run("1.1.0");

        network.Running.ShouldBeEmpty();
        network.Loop.Tasks.ExplainWait("old").ShouldNotBeNull().ShouldContain("agentnet versions retire shop 1.0.0");
        (network.StatusOf("1.0.0").Nodes, network.StatusOf("1.0.0").KeptTasks).ShouldBe((0, 1));
        network.Submit("new", "order").Version.ShouldBe("1.1.0");

        if (retires) network.Change("1.0.0", RolloutState.Retired).ShouldBeOfType<VersionReport>();
        else network.Run("1.0.0", "1.1.0");
        network.Pass(0.5);
        network.Running["old"].Route.Version.ShouldBe(expected);
    }

    [Fact]
    public void A_withdrawn_version_finishes_its_tasks_and_begins_no_others()
    {
        var network = new VersionRig();
        network.Run("1.0.0", "1.1.0");
        network.Submit("begun", "order");
        network.Sleep("begun");

        network.Change("1.1.0", RolloutState.Withdrawn);
        network.Wake("begun");

        network.Running["begun"].Route.Version.ShouldBe("1.1.0");
        network.Submit("next", "order").Version.ShouldBe("1.0.0");
    }

    [Fact]
    public void A_version_without_the_capability_does_not_keep_the_task()
    {
        var network = new VersionRig();
        network.Run("1.0.0", "1.1.0");
        network.Submit("a", "order");

        var problem = new Problem(VersionRoute.NotInVersion, "");
        network.Ask(new AttemptRejected { Attempt = network.Running["a"].Attempt, Problem = problem, LackingVersion = "1.1.0" });

        network.Running["a"].Route.Version.ShouldBe("1.0.0");
        network.Loop.Tasks.FindOpen("a")!.Info.Failures.ShouldBe(0);
        network.Submit("b", "order").Version.ShouldBe("1.0.0");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Tasks_are_counted_by_version_also_after_a_failover(bool takesSnapshots)
    {
        var network = new VersionRig(takesSnapshots);
        network.Submit("a");
        network.Complete("a", cost: 0.5);
        network.Pass(1);
        network.Run("1.1.0");
        network.Submit("b");
        network.Fail("b", isPermanent: false);
        network.Pass(1.5);
        network.Fail("b");
        network.FailOver();

        network.Report.Work.Select(work => (work.Version, work.Completed, work.Failed, work.Retried, work.Cost))
            .ShouldBe([("1.1.0", 0, 1, 1, 0), ("1.0.0", 1, 0, 0, 0.5)]);
    }

    [Fact]
    public void Statistics_keep_the_last_five_versions_of_a_capability()
    {
        var network = new VersionRig();
        for (var minor = 1; minor <= 6; minor++)
        {
            network.Run($"1.{minor}.0");
            network.Submit($"task-{minor}");
            network.Complete($"task-{minor}");
            network.Pass(1);
        }

        network.Report.Work.Select(work => work.Version).ShouldBe(["1.6.0", "1.5.0", "1.4.0", "1.3.0", "1.2.0"]);
    }
}
