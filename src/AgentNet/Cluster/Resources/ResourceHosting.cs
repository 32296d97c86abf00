namespace AgentNet.Resources;

internal static class ResourceHosting
{
    public static IServiceCollection AddResources(this IServiceCollection services) => services
        .AddSingleton<DeclaredResources>()
        .AddHostedService(provider => provider.GetRequiredService<DeclaredResources>())
        .AddSingleton<TaskNeeds>();
}
