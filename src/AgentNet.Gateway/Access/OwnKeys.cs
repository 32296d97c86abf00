namespace AgentNet.Gateway.Access;

/// <summary>
/// Protects the keys of shared state that the network uses itself. No client may write them. Clients with full access may delete them, as a repair.
/// </summary>
internal static class OwnKeys
{
    public static TBuilder ProtectOwnKeys<TBuilder>(this TBuilder state)
        where TBuilder : IEndpointConventionBuilder => state.AddEndpointFilter((call, next) =>
    {
        var (http, key) = (call.HttpContext, $"{call.HttpContext.GetRouteValue("key")}");

        // The keys of a tenant are separate.
        if (Tenant.Current.Name != "" || !SystemNames.IsStateKey(key) || HttpMethods.IsGet(http.Request.Method)) return next(call);
        if (!http.User.May(Permission.Administer)) throw new AgentNetException(AccessHandler.Refuse(http.User, Permission.Administer));

        return HttpMethods.IsDelete(http.Request.Method)
            ? next(call)
            : throw new AgentNetException("key-reserved", $"The cluster uses the key '{key}' itself. Choose another key.");
    });
}
