using AgentNet.Agents.Contexts.CallRules;
using AgentNet.Common;
using AgentNet.Orchestration.Schedules;
using AgentNet.Registry;
using AgentNet.Signals;
using AgentNet.State;
using Akka.DistributedData;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Testing.Runtime;

/// <summary>Starts and stops the node of a test network with its host.</summary>
internal sealed class NodeStarter(IServiceProvider services) : IHostedService
{
    private readonly Lazy<IActorRef> _replicator = new(() =>
    {
        var system = NodeSystem.In(services);
        // Akka.NET offers only one replicator for each actor system, and its class is internal.
        var replicator = typeof(ReplicatorSettings).Assembly.GetType("Akka.DistributedData.Replicator", throwOnError: true)!;
        return system.ActorOf(Props.Create(replicator, ReplicatorSettings.Create(system)));
    });

    private TestNetwork? _network;

    /// <summary>Registers all agents of a pool.</summary>
    public static async Task PublishAsync(IServiceProvider services, AgentDefinition agent)
    {
        await services.GetRequiredService<DescriptorStore>().SaveAsync(agent.Descriptor);
        foreach (var id in agent.IdsUpTo(agent.Identity.Instances))
            services.GetRequiredService<AgentRegistry>().Publish(id, agent, AgentStatus.Active, id == agent.FirstId ? agent.Identity.Instances : 0);
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        Get<Database>().Initialize(cancellationToken);
        Get<DefaultsStore>().Open();
        Get<SealKeyStore>().Open();
        Get<AgentRegistry>().StandAlone();
        Get<SharedState>().StandAlone(_replicator);
        foreach (var agent in Get<AgentCatalog>().Agents) await PublishAsync(services, agent);
        await Get<RuleStartCheck>().RunAsync(cancellationToken);

        Get<TestNode>().Start();
        Get<SignalClient>().Sent += Get<TestNode>().NoteSignal;
        _network = Get<TestNetwork>();
        if (DeclaredSchedules.Of(Get<AgentCatalog>(), Get<AgentNetOptions>()).Count == 0) return;
        using var schedules = ActivatorUtilities.CreateInstance<ScheduleRegistration>(services);
        await schedules.RegisterAsync(cancellationToken);
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        Interlocked.Exchange(ref _network, null)?.Stop();
        if (_replicator.IsValueCreated) _replicator.Value.Tell(PoisonPill.Instance);
        return Task.CompletedTask;
    }

    private T Get<T>()
        where T : notnull => services.GetRequiredService<T>();
}
