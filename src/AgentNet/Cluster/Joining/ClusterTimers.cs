using Akka.Configuration;

namespace AgentNet.Joining;

/// <summary>The timers of Akka.NET for AgentNet:ClusterSize. They are fixed when a node starts, so they cannot follow the members.</summary>
internal static class ClusterTimers
{
    /// <summary>The largest cluster for which the timers in node.conf are made.</summary>
    public const int SmallCluster = 30;

    public static Config For(int nodes) => ConfigurationFactory.ParseString($$"""
        akka.cluster {
          # Each message of gossip lists all nodes. A failover waits for about six rounds.
          gossip-interval = {{Math.Clamp(3 * nodes, 300, 1000)}}ms

          # With many nodes, one of them is nearly always busy.
          failure-detector {
            heartbeat-interval = 1s
            expected-response-after = 1s
            acceptable-heartbeat-pause = 3s
            monitored-by-nr-of-members = 5
          }

          # Only a partition without a majority waits so long, until all know which nodes cannot be reached. See RollCaller.
          split-brain-resolver.stable-after = {{Math.Min(200 * nodes, 30_000)}}ms
        }

        # Each node has these timers for each other node. The cluster notices dead nodes without them.
        akka.remote {
          transport-failure-detector.heartbeat-interval = 30s
          system-message-ack-piggyback-timeout = {{100 * nodes}}ms
          resend-interval = {{200 * nodes}}ms
        }
        """);
}
