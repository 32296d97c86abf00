using AgentNet.Agents;
using AgentNet.Tasks;
using Microsoft.Agents.AI;

namespace AgentNet.AI.Remote;

internal static class RemoteAgentHosting
{
    /// <summary>Offers each agent of the network as a keyed <see cref="AIAgent"/>.</summary>
    public static IServiceCollection AddRemoteAgents(this IServiceCollection services) =>
        services.AddKeyedSingleton<AIAgent>(KeyedService.AnyKey, (provider, name) => Create(provider, (string)name!));

    private static NetworkAgent Create(IServiceProvider services, string name) =>
        new(name, services.GetRequiredService<TaskClient>(), services.GetRequiredService<AgentClient>())
        {
            Services = ActivatorUtilities.CreateInstance<RunServices>(services, name),
        };
}
