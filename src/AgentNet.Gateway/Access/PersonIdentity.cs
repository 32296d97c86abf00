using System.Numerics;
using System.Security.Claims;
using AgentNet.People;
using AgentNet.Workflows;

namespace AgentNet.Gateway.Access;

/// <summary>A client that acts as one person. It has no role of the node, and no claim of a token or an application can make one.</summary>
internal sealed class PersonIdentity : ClaimsIdentity
{
    /// <param name="client">The program that vouches for the person, if it has a name.</param>
    /// <param name="may">The capabilities that the program may use; empty for all.</param>
    public PersonIdentity(string person, string tenant, string? client = null, IEnumerable<string>? may = null)
        : base(AccessHandler.SchemeName)
    {
        Person = CurrentPerson.Check(person);
        if (client is not null) AddClaim(new Claim(ClaimTypes.Name, client));
        if (tenant != "") AddClaim(new Claim(ClientClaims.TenantType, tenant));
        AddClaims((may ?? []).Select(capability => new Claim(ClientClaims.CapabilityType, capability)));
    }

    public string Person { get; }

    /// <summary>The roles in the application, whose questions the person can answer.</summary>
    public string[] Roles { get; init; } = [];

    /// <summary>The agents to which the person can give tasks; null for all.</summary>
    public IReadOnlyList<string>? Agents { get; init; }

    /// <summary>The capabilities of the <see cref="Agents"/>, each with the agents that offer it.</summary>
    public ILookup<string, string>? Offers { get; init; }

    public CapabilityList? Only { get; init; }

    public Budget? Budget { get; init; }

    public static PersonIdentity? Of(ClaimsPrincipal? client) => client?.Identities.OfType<PersonIdentity>().FirstOrDefault();

    public static ILookup<string, string> FindOffers(HttpContext http, IEnumerable<string> agents)
    {
        var view = http.RequestServices.GetRequiredService<AgentRegistry>().View;
        return agents.SelectMany(view.GetPool).SelectMany(agent => agent.Capabilities, (agent, capability) => (capability, agent.Name))
            .Distinct().ToLookup(offer => offer.capability, offer => offer.Name);
    }

    /// <summary>Returns this identity, since a copy of the base class would lose its limits.</summary>
    public override ClaimsIdentity Clone() => this;

    /// <summary>Refuses an agent or a conversation that is not one of the <see cref="Agents"/>.</summary>
    public void RequireAgent(string agent)
    {
        if (!MayUseAgent(agent)) throw Refuse(agent);
    }

    public bool MayUseAgent(string agent) => Agents?.Contains(agent.Split('@')[0]) != false;

    /// <summary>Whether the person can submit a task for a capability. A workflow of their own could take signals and ask the staff.</summary>
    public bool MaySubmit(string capability) =>
        !capability.StartsWith('.') && capability != RunWorkflow.Capability && Offers?.Contains(capability) != false;

    /// <summary>Applies the limits to a task, which can only narrow them.</summary>
    public void Limit(TaskRequest task)
    {
        // Right after its start, a node may not know the agents yet. Only they can get the task anyway.
        if (!MaySubmit(task.Capability) && Offers is not { Count: 0 }) throw Refuse(task.Capability);
        if (task.Agent == "" && Agents is not null) task.Agent = Offers?[task.Capability].FirstOrDefault() ?? Agents[0];
        RequireAgent(task.Agent);
        task.Only = CapabilityList.Intersect(Only, task.Only);
        if (Budget is null) return;

        var asked = task.Budget ?? Budget;
        task.Budget = new Budget(Budget)
        {
            Tokens = Lower(Budget.Tokens, asked.Tokens),
            Cost = Lower(Budget.Cost, asked.Cost),
            Time = Lower(Budget.Time, asked.Time),
            Depth = Lower(Budget.Depth, asked.Depth),
        };
    }

    private AgentNetException Refuse(string name) => new(
        "not-allowed", Agents is null ? $"A user cannot use '{name}'." : $"This token is for the agent {string.Join(" or ", Agents)}, not for '{name}'.");

    /// <summary>0 means no limit.</summary>
    private static T Lower<T>(T limit, T other)
        where T : INumber<T> => T.IsZero(limit) || T.IsZero(other) ? limit + other : T.Min(limit, other);
}
