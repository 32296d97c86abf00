using AgentNet.Common;
using AgentNet.Groups;
using AgentNet.Messaging;
using AgentNet.Node.Updates;
using AgentNet.Testing.Crashes;
using AgentNet.Workers;
using Akka.Hosting;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Testing;

/// <summary>Adds a test network and fakes to the services of a program.</summary>
public static class TestNetworkHosting
{
    /// <summary>
    /// Replaces the node of a program by a <see cref="TestNetwork"/>, which becomes one of its services. Call it after AddAgentNet, for example in
    /// ConfigureTestServices of a WebApplicationFactory.
    /// </summary>
    public static IServiceCollection AddTestNetwork(this IServiceCollection services, TestNetworkOptions? options = null)
    {
        if (!services.Any(service => service.ServiceType == typeof(AgentCatalog)))
            throw new InvalidOperationException("The program has no node that a test network could replace. Call AddTestNetwork after AddAgentNet.");
        if (services.Any(service => service.ServiceType == typeof(TestNetwork))) throw new InvalidOperationException("The program has a test network already.");

        options ??= new TestNetworkOptions();
        var clock = new TestClock(options.StartTime ?? DateTimeOffset.FromUnixTimeSeconds(TimeProvider.System.GetUtcNow().ToUnixTimeSeconds()));
        foreach (var hosted in services.Where(IsHostedByNode).ToList()) services.Remove(hosted);

        // The program's own hosted services may use the network.
        services.Insert(0, ServiceDescriptor.Singleton<IHostedService>(provider => new NodeStarter(provider)));
        NodeSystem.Replace(services, SharedSystem.StartAsync().GetAwaiter().GetResult(), keepsOwn: true);
        return services
            .AddSingleton(clock)
            .AddSingleton<TimeProvider>(clock)
            .AddSingleton(new HistoryTimes { TestClock = new TestClock(DateTimeOffset.UnixEpoch) })
            .AddSingleton(_ => Database.CreateInMemory(clock))
            // Its timer only repeats questions to the coordinator.
            .AddSingleton(new TaskResults(TimeProvider.System))
            .AddSingleton<Timeline>()
            .AddSingleton<TestNode>()
            .AddSingleton<IJobObserver>(provider => provider.GetRequiredService<TestNode>())
            .AddSingleton<ITurnSource>(provider => provider.GetRequiredService<TestNode>())
            .AddSingleton<ILiveNetwork>(provider => provider.GetRequiredService<TestNode>())
            .AddSingleton<TimeSkipper>()
            .AddSingleton(provider => new TestNetwork(provider, options))
            .AddActor<Coordinator>(node => node.ReceiveAtCoordinator)
            .AddActor<TaskFeed>(node => node.ReceiveAtFeed)
            .AddActor<AgentRegions.Pool>(node => node.ReceiveAtAgent)
            .AddActor<AgentRegions.Conversations>(node => node.ReceiveAtAgent)
            .AddActor<DeadLetters>(node => node.ReceiveDeadLetter)
            .AddActor<WorkerManager>(_ => TestNode.Refuse)
            .AddActor<GroupManager>(_ => TestNode.Refuse);
    }

    /// <summary>
    /// Replaces a service that has effects, such as one that sends mail. <see cref="TestNetwork.CallsTo{TService}"/> returns its calls, and a crash test
    /// reports those that happen twice.
    /// </summary>
    /// <typeparam name="TService">An interface.</typeparam>
    /// <param name="behavior">Answers the calls. Without it, methods do nothing and return default values.</param>
    public static IServiceCollection AddFake<TService>(this IServiceCollection services, TService? behavior = null)
        where TService : class
    {
        var fake = ServiceFake.Create(behavior);
        return services.AddSingleton(fake).AddKeyedSingleton<ServiceFake>(typeof(TService), (ServiceFake)(object)fake);
    }

    /// <summary>Replaces a language model by <see cref="TestNetwork.Model"/>. In AddAgentNet, call it before adding the agents that use the model.</summary>
    /// <param name="name">The name of the model in the settings.</param>
    public static IServiceCollection AddScriptedModel(this IServiceCollection services, string name = "default")
    {
        services.TryAddSingleton(_ => new ScriptedModel());
        if (name == "default") services.AddSingleton<IChatClient>(provider => provider.GetRequiredService<ScriptedModel>());
        return services.AddKeyedSingleton<IChatClient>(name, (provider, _) => provider.GetRequiredService<ScriptedModel>());
    }

    /// <summary>The services that join a cluster, listen, clean up or start programs.</summary>
    private static bool IsHostedByNode(ServiceDescriptor service) =>
        service is { IsKeyedService: false } && service.ServiceType == typeof(IHostedService)
        && (service.ImplementationType ?? service.ImplementationFactory?.Method.DeclaringType)?.Assembly is { } assembly
        && SourceLine.IsProduct(assembly);

    private static IServiceCollection AddActor<TActor>(this IServiceCollection services, Func<TestNode, Action<object, Action<object>>> receiver) =>
        services.AddSingleton<IRequiredActor<TActor>>(provider =>
            new InlineActor<TActor>(NodeSystem.In(provider), receiver(provider.GetRequiredService<TestNode>())));
}
