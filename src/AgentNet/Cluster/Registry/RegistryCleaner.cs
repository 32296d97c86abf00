using System.Diagnostics;
using AgentNet.Common;
using AgentNet.Messages;

namespace AgentNet.Registry;

/// <summary>Removes agents from the registry when their program has not run anywhere for a while. The leader of the cluster does it.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class RegistryCleaner : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, long> _goneSince = [];

    public RegistryCleaner(AgentRegistry registry, AgentNetOptions options)
    {
        var cluster = Cluster.Get(Context.System);
        Receive<Look>(_ =>
        {
            registry.SeeNodes();
            var gone = registry.View.Agents.Where(agent => registry.NodeNameOf(agent) is null && !IsRunning(agent)).ToLookup(agent => agent.Service);
            foreach (var service in _goneSince.Keys.Where(service => !gone.Contains(service)).ToList()) _goneSince.Remove(service);
            foreach (var agents in gone)
            {
                _goneSince.TryAdd(agents.Key, Stopwatch.GetTimestamp());
                if (!cluster.IsLeader()) continue;

                var isForgotten = !options.Health.KeepServices.Contains(agents.Key) && Stopwatch.GetElapsedTime(_goneSince[agents.Key]) >= options.Health.ForgetAfter;
                foreach (var agent in agents)
                {
                    if (isForgotten) registry.Remove(agent.Id);
                    else if (agent.SeenAt == 0) registry.SaveLastSeen(agent);
                }
            }
        });

        // Its other nodes take over what one of them had.
        bool IsRunning(RegisteredAgent agent) => cluster.State.Members.Any(member => member.HasRole(agent.Service));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer("look", new Look(), LookAgainAfter);

    private sealed record Look;
}
