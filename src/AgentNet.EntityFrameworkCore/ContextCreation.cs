using AgentNet.Common;
using AgentNet.Node.Updates;

namespace AgentNet.EntityFrameworkCore;

/// <summary>Creates a context of the application for background work, in whichever way it is registered.</summary>
internal static class ContextCreation
{
    /// <param name="user">Who needs the context, as the subject of a sentence.</param>
    public static async Task<TContext> CreateContextAsync<TContext>(this AsyncServiceScope scope, string user, CancellationToken cancellationToken)
        where TContext : DbContext =>
        scope.ServiceProvider.GetService<IDbContextFactory<TContext>>() is { } factory
            ? await factory.CreateDbContextAsync(cancellationToken)
            : scope.ServiceProvider.GetService<TContext>() ?? throw new InvalidOperationException(
                $"{user} cannot create a {typeof(TContext).Name}. Register it with AddDbContext, AddDbContextPool or AddDbContextFactory.");

    /// <summary>Runs what a hosted service checks at its start in `agentnet check` too. A node cannot do so this early, since a context may need it.</summary>
    public static IServiceCollection AddContextCheck(this IServiceCollection services, Func<IServiceProvider, Task> check) => services.AddStartCheck(provider =>
    {
        if (CheckProcess.IsWanted(provider.GetRequiredService<AgentNetOptions>())) check(provider).GetAwaiter().GetResult();
    });
}
