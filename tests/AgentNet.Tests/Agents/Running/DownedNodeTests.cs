using AgentNet.Messages;
using AgentNet.Tasks;
using Akka.Actor;

namespace AgentNet.Tests.Agents;

public sealed class DownedNodeTests
{
    [Fact]
    public async Task A_node_that_ends_for_a_failed_replica_does_not_wait_for_its_attempts()
    {
        var (started, released) = (new TaskCompletionSource(), new TaskCompletionSource<string>());
        await using var network = new LocalCluster(net => net.AddAgent("shop", "order", (string _) =>
        {
            started.TrySetResult();
            return released.Task;
        }));
        await network.StartNodeAsync("", ("AgentNet:TimeToFinish", "10m"));
        await network.Get<TaskClient>().SubmitAsync(new TaskRequest { Id = "order", Capability = "order", Input = Payload.FromObject("tea") });
        await started.Task.WaitAsync(TimeSpan.FromMinutes(1));

        var ended = CoordinatedShutdown.Get(network.Get<ActorSystem>()).Run(CoordinatedShutdown.ClusterDowningReason.Instance);
        try
        {
            await Should.NotThrowAsync(ended.WaitAsync(TimeSpan.FromMinutes(1)));
        }
        finally
        {
            released.SetResult("shipped");
        }
    }
}
