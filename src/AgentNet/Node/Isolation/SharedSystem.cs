using AgentNet.Messages;
using Akka.Configuration;
using Akka.DistributedData;
using Akka.Remote.Transport;

namespace AgentNet.Node.Isolation;

/// <summary>
/// The actor system of all test networks and checks in this process: a cluster of one member, without a port. It has no state of any network.
/// Starting it takes longer than everything else, so it happens once.
/// </summary>
internal static class SharedSystem
{
    private static readonly Lazy<Task<ActorSystem>> Starting = new(() =>
    {
        using (ExecutionContext.SuppressFlow()) return Task.Run(CreateAsync);
    });

    public static Task<ActorSystem> StartAsync() => Starting.Value;

    private static async Task<ActorSystem> CreateAsync()
    {
        var settings = ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = off
              stdout-loglevel = off
              log-dead-letters = off
              scheduler.tick-duration = 100ms
              coordinated-shutdown.run-by-clr-shutdown-hook = off
              actor {
                provider = cluster
                serializers.agentnet = "{{typeof(ProtobufSerializer).FullName}}, AgentNet"
                serialization-bindings { "AgentNet.State.StateBucket, AgentNet" = agentnet }
              }
              remote {
                enabled-transports = ["akka.remote.none"]
                none { transport-class = "{{typeof(NoTransport).FullName}}, AgentNet", applied-adapters = [] }
              }
              cluster {
                roles = ["test", "{{NodeId.RoleOf("n1")}}", "{{NodeId.FormatRoleWithSealKeys}}"]
                downing-provider-class = ""
                scheduler.tick-duration = 100ms
                distributed-data.notify-subscribers-interval = 100ms
              }
            }
            """);
        var system = ActorSystem.Create("agentnet", settings.WithFallback(DistributedData.DefaultConfig()));
        var cluster = Cluster.Get(system);
        cluster.Join(cluster.SelfAddress);
        while (!cluster.State.Members.Any(member => member.Status == MemberStatus.Up)) await Task.Delay(1);
        return system;
    }

    /// <summary>Gives the member an address at which nothing listens.</summary>
    internal sealed class NoTransport : Transport
    {
        public NoTransport(ActorSystem system, Config config)
        {
            System = system;
            Config = config;
            SchemeIdentifier = "none";
        }

        public override Task<(Address, TaskCompletionSource<IAssociationEventListener>)> Listen() =>
            Task.FromResult((new Address(SchemeIdentifier, System.Name, "test", 1), new TaskCompletionSource<IAssociationEventListener>()));

        public override bool IsResponsibleFor(Address remote) => true;

        public override Task<AssociationHandle> Associate(Address remoteAddress) => throw new InvalidAssociationException("This actor system has no other nodes.");

        public override Task<bool> Shutdown() => Task.FromResult(true);
    }
}
