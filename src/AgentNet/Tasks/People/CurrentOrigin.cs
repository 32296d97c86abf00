using AgentNet.Tenants;

namespace AgentNet.People;

/// <summary>The user and the limits that travel with the work that an agent begins. See docs/secure/origin.md.</summary>
public static class CurrentOrigin
{
    /// <summary>
    /// Begins work that belongs only to the tenant, until the returned object is disposed: it gets no user, list of capabilities, region, budget or
    /// labels. Calls through the context remain sub-tasks, and keep all of these.
    /// </summary>
    public static IDisposable Suppress() => Tenant.Current.Detach();
}
