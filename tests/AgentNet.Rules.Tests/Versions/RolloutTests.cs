using AgentNet.Messages;

namespace AgentNet.Rules.Tests.Versions;

public sealed class RolloutTests
{
    private int _tasks;

    [Fact]
    public void A_new_version_gets_its_share_from_its_start_and_at_last_everything()
    {
        var network = new VersionRig();
        network.Share("1.1.0", 10);
        CountOnNewVersion(network, 20).ShouldBe(0);

        network.Run("1.0.0", "1.1.0");
        CountOnNewVersion(network, 1000).ShouldBeInRange(70, 130);

        network.Share("1.1.0", 100);
        CountOnNewVersion(network, 20).ShouldBe(20);
        network.StatusOf("1.0.0").GetsNewWork.ShouldBeFalse();
    }

    [Fact]
    public void Sub_tasks_and_retries_stay_with_the_version_of_their_task()
    {
        var network = Start(share: 50);
        var versions = Enumerable.Range(0, 8).Select(number => network.Submit($"task-{number}").Version).ToList();
        for (var number = 0; number < 8; number++) network.Fail($"task-{number}", isPermanent: false);
        network.Pass(1.5);

        versions.Distinct().Count().ShouldBe(2);
        Enumerable.Range(0, 8).Select(number => network.Running[$"task-{number}"].Route.Version).ShouldBe(versions);
        Enumerable.Range(0, 8).Select(number => network.Submit($"part-{number}", parent: $"task-{number}").Version).ShouldBe(versions);
    }

    [Fact]
    public void A_conversation_stays_with_the_version_of_its_last_answer_until_the_rollout_ends()
    {
        var network = Start(share: 99);
        var earlier = new ConversationTurn { Version = "1.0.0" };

        var route = network.Submit("a", agent: "clerk@ada");
        route.Continue(last: null).Version.ShouldBe("1.1.0");
        (route.Continue(earlier).Node, route.Continue(earlier).Rollout).ShouldBe(("node 1.0.0", 0));
        route.Continue(new ConversationTurn { Version = "1.1.0", Rollout = route.Rollout }).Rollout.ShouldBe(route.Rollout);

        network.Complete("a");
        network.Share("1.1.0", 100);
        network.Submit("b", agent: "clerk@ada").Continue(earlier).Version.ShouldBe("1.1.0");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_version_that_fails_is_withdrawn_although_the_coordinator_keeps_changing(bool takesSnapshots)
    {
        var network = Start(share: 50, takesSnapshots);
        for (var number = 0; number < 100 && !network.StatusOf("1.1.0").Rollout.IsWithdrawn; number++)
        {
            if (network.Submit($"task-{number}").Version == "1.1.0") network.Fail($"task-{number}");
            else network.Complete($"task-{number}");
            network.Pass(1);
            network.FailOver();
        }

        network.StatusOf("1.1.0").Rollout.Reason.ShouldMatch(@"^'greet' failed in (\d+) of \1 tasks, and on 1\.0\.0 in 0 of \d+\.$");
        CountOnNewVersion(network, 20).ShouldBe(0);
    }

    [Fact]
    public void A_version_that_costs_more_is_withdrawn_and_can_have_another_try()
    {
        var network = Start(share: 50);
        for (var number = 0; number < 200; number++) network.Complete($"task-{number}", network.Submit($"task-{number}").Version == "1.1.0" ? 0.03 : 0.01);

        network.Loop.Tasks.Versions.Rollouts.TakeWithdrawn().ShouldHaveSingleItem()
            .Reason.ShouldMatch(@"^'greet' cost 0\.03 on average .* on 1\.0\.0 0\.01 in");

        network.Share("1.1.0", 50);
        CountOnNewVersion(network, 100).ShouldBeInRange(30, 70);
    }

    [Fact]
    public void One_conversation_that_keeps_failing_withdraws_nothing()
    {
        var network = Start(share: 50);
        var unlucky = Enumerable.Range(0, 20).First(number => network.Submit($"first-{number}", agent: $"clerk@{number}").Version == "1.1.0");
        network.Complete($"first-{unlucky}");
        for (var number = 0; number < 100; number++)
        {
            network.Submit($"again-{number}", agent: $"clerk@{unlucky}");
            network.Fail($"again-{number}");
            CountOnNewVersion(network, 1);
        }

        network.StatusOf("1.1.0").Rollout.IsInProgress.ShouldBeTrue();
    }

    [Fact]
    public void A_withdrawn_version_works_when_no_other_one_runs()
    {
        var network = Start(share: 10);
        network.Change("1.1.0", RolloutState.Withdrawn);
        network.Run("1.1.0");

        network.Submit("a", "order").Version.ShouldBe("1.1.0");
        network.StatusOf("1.1.0").GetsNewWork.ShouldBeTrue();
    }

    [Fact]
    public void A_task_that_requires_a_tag_stays_on_the_node_of_its_agent()
    {
        var network = Start(share: 100);

        network.Ask(new SubmitTasks { Tasks = { new TaskRequest { Id = "a", Capability = "greet", Tags = { "eu" } } } });

        network.Running["a"].Route.Node.ShouldBe("node 1.0.0");
    }

    [Fact]
    public void Changes_that_cannot_work_are_refused()
    {
        var network = new VersionRig();
        Refusal("1.0.0", RolloutState.Retired).ShouldContain("No other version of shop runs");
        Refusal("0.9.0", RolloutState.Withdrawn).ShouldContain("neither runs nor keeps tasks");
        Refusal("1.1.0", RolloutState.Sharing, 101).ShouldContain("Use 0 to 100");

        network.Share("1.1.0", 10);
        network.Run("1.0.0", "1.1.0");
        Refusal("1.0.0", RolloutState.Sharing, 100).ShouldContain("withdraw 1.1.0");
        Refusal("1.2.0", RolloutState.Sharing, 10).ShouldContain("shop 1.1.0 has a share of 10 %");

        string Refusal(string version, RolloutState state, int share = 0) => network.Change(version, state, share).ShouldBeOfType<Problem>().Message;
    }

    private static VersionRig Start(int share, bool takesSnapshots = false)
    {
        var network = new VersionRig(takesSnapshots);
        network.Share("1.1.0", share);
        network.Run("1.0.0", "1.1.0");
        return network;
    }

    private int CountOnNewVersion(VersionRig network, int tasks) => Enumerable.Range(0, tasks).Count(_ =>
    {
        var id = $"counted-{++_tasks}";
        var version = network.Submit(id).Version;
        network.Complete(id);
        return version == "1.1.0";
    });
}
