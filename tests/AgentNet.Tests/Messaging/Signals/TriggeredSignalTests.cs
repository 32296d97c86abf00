using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Signals;
using AgentNet.Tasks;

namespace AgentNet.Tests.Signals;

public sealed class TriggeredSignalTests
{
    [Fact]
    public async Task A_signal_that_has_a_trigger_is_kept_like_any_other_and_takes_no_room_from_them()
    {
        await using var network = new LocalCluster(net => net.AddAgent("clerk", "note", (int amount, TaskContext _) => Task.FromResult(amount)));
        await network.StartNodeAsync(settings:
        [
            ("AgentNet:Signals:MaxKept", "1"),
            ("AgentNet:Triggers:book:Signal", "payment"), ("AgentNet:Triggers:book:Capability", "note"),
            ("AgentNet:Triggers:undo:Signal", "refund"), ("AgentNet:Triggers:undo:Capability", "note"),
        ]);
        await Wait.UntilAsync(() => network.Get<AgentRegistry>().View.Offering("note"), agents => agents.Any());
        var signals = network.Get<SignalClient>();

        var sent = await signals.SendAsync("payment", "17", 80, "first");
        sent.Starts.ShouldBe(["first.book"]);
        (sent.KeptUntil.ShouldNotBeNull() - DateTimeOffset.UtcNow).TotalDays.ShouldBe(7, tolerance: 0.1);

        await signals.SendAsync("payment", "18", 90);
        await signals.SendAsync("payments", "1");
        (await Should.ThrowAsync<AgentNetException>(signals.SendAsync("payments", "2"))).Code.ShouldBe("signals-full");

        // A signal that is refused for its id starts nothing.
        (await Should.ThrowAsync<AgentNetException>(signals.SendAsync("refund", "17", 80, "first"))).Code.ShouldBe("duplicate-id");
        (await network.Get<TaskClient>().CountAsync(new FindTasks { Labels = { "trigger=undo" } })).ShouldBe(0);
    }
}
