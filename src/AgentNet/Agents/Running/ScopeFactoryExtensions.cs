namespace AgentNet.Agents.Running;

internal static class ScopeFactoryExtensions
{
    /// <summary>Returns a singleton to a released class, whose public constructor cannot take it.</summary>
    public static T GetService<T>(this IServiceScopeFactory scopes)
        where T : notnull
    {
        using var scope = scopes.CreateScope();
        return scope.ServiceProvider.GetRequiredService<T>();
    }
}
