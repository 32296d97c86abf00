using AgentNet.AI.Metering;
using AgentNet.AI.Traces;
using AgentNet.Common;
using AgentNet.Durable.Scheduling;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

internal static class ModelStepHosting
{
    /// <summary>Makes each IChatClient durable that the program has added so far.</summary>
    public static IServiceCollection AddModelSteps(this IServiceCollection services, IConfiguration configuration, AgentNetOptions options)
    {
        var prices = new ModelPrices(configuration);
        var routes = new ModelRoutes(configuration, prices, options, [.. services.Where(service => service.ServiceType == typeof(IChatClient))]);
        services.AddSingleton(prices).AddSingleton(routes);
        services.AddStartCheck(provider => routes.Unused.ForEach(name => provider.GetRequiredService<ILogger<ModelRoutes>>().LogWarning(
            "Fallback and TokensPerMinute of Models:{Name} have no effect. They need an IChatClient with this service key, added before AddAgentNet, "
            + "and AgentNet:WrapChatClients.",
            name)));
        services.AddStartCheck(provider => routes.Ignored.ForEach(mistake => provider.GetRequiredService<ILogger<ModelRoutes>>()
            .LogWarning("{Mistake} Until then, this model has no fallback and no quota.", mistake)));
        services.AddSingleton<Sealer.OpeningHandler>(() => CodeScope.Current?.HasOpenedSealedValue = true);
        ConversationTags.AddTo(services);
        if (!options.WrapChatClients) return services;

        for (var index = 0; index < services.Count; index++)
        {
            if (services[index].ServiceType != typeof(IChatClient)) continue;

            // Such an instance stays registered as it is, so that the container does not dispose it.
            var own = Registrations.InstanceOf(services[index]) as IChatClient;
            if (own is not null && DurableChatClient.InsertInto(own, prices.FindByKey(services[index].ServiceKey)) is not null) continue;

            Registrations.Wrap<IChatClient>(services, index, (_, client, key, ownsClient) => DurableChatClient.Over(client, prices.FindByKey(key), ownsClient));
        }

        var wrapped = services.Where(service => service.ServiceType == typeof(IChatClient)).ToHashSet();
        return services.AddStartCheck(provider =>
        {
            foreach (var late in services.Where(service => service.ServiceType == typeof(IChatClient) && !wrapped.Contains(service)))
            {
                provider.GetRequiredService<ILogger<MeteredChatClient>>().LogWarning(
                    "The IChatClient '{Key}' was added after AddAgentNet. If a class agent calls it, its answers are not stored, and costs, budgets and "
                    + "quotas miss those requests. Add it before AddAgentNet.",
                    late.ServiceKey ?? ModelPrices.Default);
            }
        });
    }
}
