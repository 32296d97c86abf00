using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Storage;

namespace AgentNet.Registry;

internal static class RegistryHosting
{
    public static IServiceCollection AddRegistry(this IServiceCollection services) => services
        .AddSingleton<DescriptorStore>()
        .AddSingleton<AgentRegistry>()
        .AddAkkaSetup((_, provider) => SaveDescriptors(provider))
        .AddActor<RegistryReader>("registry")
        .AddActor<RegistryCleaner>("registry-cleaner");

    private static void SaveDescriptors(IServiceProvider services)
    {
        foreach (var agent in services.GetRequiredService<AgentCatalog>().Agents)
            services.GetRequiredService<DescriptorStore>().SaveAsync(agent.Descriptor).GetAwaiter().GetResult();
    }
}
