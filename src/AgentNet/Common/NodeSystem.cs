using Microsoft.Extensions.DependencyInjection.Extensions;

namespace AgentNet.Common;

/// <summary>
/// Registers the node's actor system under a key, so that the application can call AddAkka for one of its own, before or after AddAgentNet. If it
/// does not, the services without a key are those of the node too.
/// </summary>
internal sealed class NodeSystem
{
    private const string Key = OfNodeAttribute.NodeKey;

    private static readonly Type[] Keyed =
        [typeof(AkkaConfigurationBuilder), typeof(ActorSystem), typeof(ActorRegistry), typeof(IActorRegistry), typeof(IReadOnlyActorRegistry)];

    private readonly Lazy<bool> _isPrivate;

    private NodeSystem(IServiceCollection services) => _isPrivate = new(() => HasOwnSystem(services));

    /// <summary>Whether the application has an actor system of its own.</summary>
    public bool IsPrivate => _isPrivate.Value;

    public static void Add(IServiceCollection services, Action<AkkaConfigurationBuilder, IServiceProvider> configure)
    {
        services.AddOptions().AddSingleton(new NodeSystem(services));
        foreach (var service in new ServiceCollection().AddAkka(Key, configure))
        {
            if (service.ImplementationFactory is not { } create)
            {
                if (service.ServiceType != typeof(IHostedService)) services.TryAdd(service);
            }
            else if (Keyed.Contains(service.ServiceType))
            {
                services.AddKeyedSingleton(service.ServiceType, Key, (provider, _) => create(new Services(provider)));
                services.TryAddSingleton(service.ServiceType, provider => provider.GetRequiredKeyedService(service.ServiceType, Key));
            }
            else
            {
                services.Add(ServiceDescriptor.Describe(service.ServiceType, provider => create(new Services(provider)), service.Lifetime));
            }
        }

        services.AddSingleton<IHostedService>(provider => ActivatorUtilities.CreateInstance<AkkaHostedService>(new Services(provider)));
    }

    /// <summary>Gives the node a system that is running already, and that the host does not dispose.</summary>
    /// <param name="keepsOwn">Whether the application keeps a system of its own.</param>
    public static void Replace(IServiceCollection services, ActorSystem system, bool keepsOwn)
    {
        // Health checks ask for the builder, and the real one would open the store and join a network.
        var builder = new AkkaConfigurationBuilder(new ServiceCollection(), Key);
        if (!keepsOwn || !HasOwnSystem(services)) services.AddSingleton(system).AddSingleton(builder);
        services.AddKeyedSingleton(Key, system).AddKeyedSingleton(Key, builder);
    }

    public static ActorSystem In(IServiceProvider services) => services.GetRequiredKeyedService<ActorSystem>(Key);

    private static bool HasOwnSystem(IServiceCollection services) => services.Any(service =>
        !service.IsKeyedService && service.ServiceType == typeof(ActorSystem)
        && service.ImplementationFactory is { } create && create.Method.Module != typeof(NodeSystem).Module);

    /// <summary>The services as the node's actors see them, including those that the application adds with ConfigureAkka.</summary>
    private sealed class Services(IServiceProvider all) : IKeyedServiceProvider
    {
        public object? GetService(Type serviceType) =>
            Keyed.Contains(serviceType) ? all.GetRequiredKeyedService(serviceType, Key)
            : serviceType == typeof(IServiceProvider) ? this
            : serviceType.IsGenericType && serviceType.GetGenericTypeDefinition() == typeof(IRequiredActor<>) && all.GetRequiredService<NodeSystem>().IsPrivate
                ? ActivatorUtilities.CreateInstance(this, typeof(RequiredActor<>).MakeGenericType(serviceType.GenericTypeArguments))
            : all.GetService(serviceType);

        public object? GetKeyedService(Type serviceType, object? serviceKey) => ((IKeyedServiceProvider)all).GetKeyedService(serviceType, serviceKey);

        public object GetRequiredKeyedService(Type serviceType, object? serviceKey) => all.GetRequiredKeyedService(serviceType, serviceKey);
    }
}
