using System.Collections.Immutable;

namespace AgentNet.Common.Tenants;

/// <summary>
/// Decides what <c>Tenant.Use("")</c> does, which is usually the result of a missing claim. That method is static, so it asks all
/// nodes of its process.
/// </summary>
internal sealed class EmptyTenantRule(Func<bool> refuses, ILogger<EmptyTenantRule> logger) : IDisposable
{
    private const string Advice = "Refuse a user whose tenant is missing. To work for all tenants on purpose, call Tenant.UseAll().";

    private static ImmutableList<EmptyTenantRule> _ofNodes = [];

    private bool _hasWarned;

    /// <exception cref="AgentNetException">A node has the defaults of 0.5.</exception>
    public static void Check() => _ofNodes.ForEach(rule => rule.Apply());

    public void Register() => ImmutableInterlocked.Update(ref _ofNodes, rules => rules.Add(this));

    public void Dispose() => ImmutableInterlocked.Update(ref _ofNodes, rules => rules.RemoveAll(rule => rule == this));

    internal void Apply()
    {
        if (refuses()) throw new AgentNetException("invalid-id", $"The name of the tenant is empty. {Advice}");
        if (!Interlocked.Exchange(ref _hasWarned, true)) logger.LogWarning("Tenant.Use was called with an empty name, which opens all tenants. {Advice}", Advice);
    }
}
