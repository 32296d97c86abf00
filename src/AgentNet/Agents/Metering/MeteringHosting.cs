using Microsoft.Extensions.AI;

namespace AgentNet.Metering;

internal static class MeteringHosting
{
    /// <summary>Wraps each IChatClient that the program has added so far.</summary>
    public static IServiceCollection AddMetering(this IServiceCollection services, IConfiguration configuration)
    {
        var prices = new ModelPrices(configuration);
        for (var index = 0; index < services.Count; index++)
        {
            if (services[index].ServiceType != typeof(IChatClient)) continue;

            services[index] = Wrap(services[index], (client, key, ownsClient) =>
                client is MeteredChatClient metered && (metered.Entry is not null || prices.FindByKey(key) is null)
                    ? client
                    : new MeteredChatClient(client, prices, prices.FindByKey(key), ownsClient));
        }

        var wrapped = services.Where(service => service.ServiceType == typeof(IChatClient)).ToHashSet();
        return services.AddSingleton(prices).AddStartCheck(provider =>
        {
            foreach (var late in services.Where(service => service.ServiceType == typeof(IChatClient) && !wrapped.Contains(service)))
            {
                provider.GetRequiredService<ILogger<MeteredChatClient>>().LogWarning(
                    "The IChatClient '{Key}' was added after AddAgentNet. If a class agent calls it, costs, budgets and caps miss those requests. "
                    + "Add it before AddAgentNet.",
                    late.ServiceKey ?? ModelPrices.Default);
            }
        });
    }

    /// <summary>Returns a registration that wraps a client.</summary>
    /// <param name="wrap">Gets the client, its key, and whether the wrapper must dispose it.</param>
    public static ServiceDescriptor Wrap(ServiceDescriptor own, Func<IChatClient, object?, bool, IChatClient> wrap)
    {
        return new ServiceDescriptor(typeof(IChatClient), own.ServiceKey, Create, own.Lifetime);

        IChatClient Create(IServiceProvider services, object? key)
        {
            var instance = own.IsKeyedService ? own.KeyedImplementationInstance : own.ImplementationInstance;
            var client = (IChatClient)(instance
                ?? (own.IsKeyedService ? own.KeyedImplementationFactory?.Invoke(services, key) : own.ImplementationFactory?.Invoke(services))
                ?? ActivatorUtilities.CreateInstance(services, (own.IsKeyedService ? own.KeyedImplementationType : own.ImplementationType)!));
            return wrap(client, key, instance is null);
        }
    }
}
