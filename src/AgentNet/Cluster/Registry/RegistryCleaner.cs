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

            // While a program has other nodes, they take over what one of them had.
            var stopped = registry.View.Agents.Select(agent => agent.Service).Distinct()
                .Where(service => !cluster.State.Members.Any(member => member.HasRole(service))).ToHashSet();
            var gone = registry.View.Agents.Where(agent => stopped.Contains(agent.Service) && registry.NodeNameOf(agent) is null)
                .ToLookup(agent => agent.Service);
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
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer("look", new Look(), LookAgainAfter);

    private sealed record Look;
}
