using AgentNet.Common.Tenants;
using AgentNet.People;

namespace AgentNet.Tenants;

/// <summary>
/// A customer whose tasks, threads, groups and shared state are separate from those of others. The names of these are unique only within
/// their tenant. Code without a tenant sees everything, with the tenant in each id: see <see cref="TenantId"/>.
/// </summary>
public sealed partial class Tenant
{
    private static readonly Tenant None = new("", "", roles: null);
    private static readonly AsyncLocal<Tenant?> Local = new();

    private Tenant(string name, string person, IReadOnlyList<string>? roles)
    {
        Name = name;
        Person = person;
        Mark = PersonId.MarkOf(person);
        IsRestricted = roles is not null;
        Roles = roles ?? [];
    }

    /// <summary>The tenant for which the current code works: the one of the client that sent the request, or of the task that an agent works on.</summary>
    public static Tenant Current =>
        Local.Value is { IsUndecided: false } chosen ? chosen : RequestUser.Current is { IsDefault: true } ? OfRequest : Chosen;

    /// <summary>Empty if there is no tenant.</summary>
    public string Name { get; }

    /// <summary>Works for a tenant until the returned object is disposed: <c>using (Tenant.Use("acme")) await tasks.SubmitAsync(task);</c></summary>
    /// <exception cref="AgentNetException">The name is not valid. With the defaults of 0.5, that includes an empty one.</exception>
    public static IDisposable Use(string name)
    {
        if (name == "") EmptyTenantRule.Check();
        return UseOrAll(name);
    }

    /// <summary>Works without a tenant until the returned object is disposed. Such code sees the data of all tenants.</summary>
    public static IDisposable UseAll() => UseOrAll("");

    /// <param name="name">Empty for no tenant.</param>
    internal static IDisposable UseOrAll(string name)
    {
        if (name != "" && !TenantId.IsValid(name))
            throw new AgentNetException("invalid-id", $"'{name}' is not the name of a tenant. Use 1 to {TenantId.MaxLength} letters, digits, '.', '_' and '-'.");

        var current = Chosen;
        if (current.IsUndecided) return new Tenant(name, "", roles: null) { IsUndecided = true, Key = current.Key }.Resume();
        if (name == current.Name && !current.IsConfined) return current.Resume();

        // An agent that leaves its tenant on purpose is an operator.
        var usesStoredNames = current._usesStoredNames || (current.IsConfined && name == "");
        return current.With(name, current.Person, current.IsRestricted ? current.Roles : null, current._work, usesStoredNames).Resume();
    }

    /// <summary>Works for a tenant and a person, without the restrictions of any caller whose context has flowed here.</summary>
    internal static IDisposable UseTrusted(string name, string person = "") => (name == "" && person == "" ? None : new Tenant(name, person, null)).Resume();

    /// <summary>Makes this the current tenant, with its person, until the returned object is disposed.</summary>
    internal IDisposable Resume()
    {
        var before = Local.Value;
        if (this != Chosen) Local.Value = this;
        return new Scope(before);
    }

    private sealed class Scope(Tenant? before) : IDisposable
    {
        public void Dispose() => Local.Value = before;
    }
}
