using AgentNet.Messages;

namespace AgentNet.Rules.Tests.Versions;

/// <summary>Sharding has put a thread on a node of 1.1.0, which does not have its agent.</summary>
public sealed class MisplacedThreadTests
{
    private readonly VersionRig _cluster = new();

    [Fact]
    public void Its_turns_go_to_the_other_version_at_once()
    {
        _cluster.Run("1.0.0", "1.1.0");
        SubmitAndReject();

        _cluster.Running["a"].Route.Node.ShouldBe("node 1.0.0");
        _cluster.Loop.Tasks.FindOpen("a")!.Info.Failures.ShouldBe(0);
        _cluster.Submit("b", agent: "clerk@bob").Node.ShouldBe("node 1.0.0");
        _cluster.Submit("c").ShouldBeNull();
    }

    [Fact]
    public void Without_another_version_it_is_asked_again_only_after_a_pause()
    {
        _cluster.Run("1.1.0");
        SubmitAndReject();
        _cluster.Running.ShouldBeEmpty();

        _cluster.Pass(11);
        _cluster.Running["a"].Route.ShouldBeNull();
    }

    private void SubmitAndReject()
    {
        _cluster.Submit("a", agent: "clerk@alice").ShouldBeNull();
        _cluster.Running.Remove("a", out var run);
        _cluster.Ask(new AttemptRejected { Attempt = run!.Attempt, Problem = new Problem("unknown-agent", ""), LackingOwnVersion = "1.1.0" });
    }
}
