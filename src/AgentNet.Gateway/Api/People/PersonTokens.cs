using System.Security.Claims;
using AgentNet.Gateway;
using AgentNet.Gateway.Access;
using Google.Protobuf;

namespace AgentNet.People;

/// <summary>Creates short tokens, with which the page of a user calls one agent on any node. See docs/secure/people.md.</summary>
public sealed class PersonTokens
{
    // A token must fit into a header. Proxies usually allow 8 KB.
    private const int MaxLength = 7000;

    private static readonly TimeSpan DefaultLifetime = TimeSpan.FromMinutes(15);

    private readonly ShortTokens _tokens;
    private readonly AgentClient _agents;
    private readonly GatewayOptions _gateway;
    private readonly TimeProvider _clock;

    internal PersonTokens(ShortTokens tokens, AgentClient agents, GatewayOptions gateway, TimeProvider clock)
    {
        _tokens = tokens;
        _agents = agents;
        _gateway = gateway;
        _clock = clock;
    }

    /// <summary>Creates a token for a user of the current tenant.</summary>
    /// <param name="person">The id of the user, such as <see cref="CurrentPerson.IdOf"/> returns.</param>
    /// <param name="agent">The name of the only agent to which the user can give tasks.</param>
    public Task<PersonToken> CreateAsync(string person, string agent, PersonTokenOptions? options = null, CancellationToken cancellationToken = default) =>
        CreateAsync(person, agent, options ?? new PersonTokenOptions(), client: null, cancellationToken);

    /// <param name="client">The client that asks, whose limits the token gets too.</param>
    internal async Task<PersonToken> CreateAsync(
        string person, string agent, PersonTokenOptions options, ClaimsPrincipal? client, CancellationToken cancellationToken)
    {
        if (!PersonId.IsValid(person ?? "")) throw Invalid(PersonId.Advice);
        if (Tenant.Current.Person != person || options.Roles?.Except(Tenant.Current.Roles).Any() == true)
            Tenant.Current.RefusePerson("create a token for another user or role");

        var lifetime = options.Lifetime ?? (DefaultLifetime < _gateway.MaxTokenLifetime ? DefaultLifetime : _gateway.MaxTokenLifetime);
        if (lifetime < TimeSpan.FromSeconds(1) || lifetime > _gateway.MaxTokenLifetime)
            throw Invalid($"A token lasts from a second to {_gateway.MaxTokenLifetime}. For a longer time, raise Gateway:MaxTokenLifetime.");
        if (string.IsNullOrEmpty(agent) || (await _agents.DescribeAsync(agent, cancellationToken))?.Name != agent)
            throw new AgentNetException("unknown-agent", $"There is no agent '{agent}'. Name one without a number or a thread, such as support.");

        var task = new TaskRequest { Capability = agent };
        new TaskCallOptions { Id = "token", Only = options.Only, Budget = options.Budget }.ApplyTo(task);
        if (TaskRequestRules.Check(task) is { } wrong) throw new AgentNetException(wrong);

        string[] may = [.. client?.FindAll(ClientClaims.CapabilityType).Select(claim => claim.Value) ?? []];
        var grant = new ShortTokens.Grant(
            person!, Tenant.Current.Name, agent, [.. options.Roles ?? []], may, client?.Identity?.Name, task.Only?.Names.ToArray(), task.Budget?.ToByteArray());
        var expiresAt = DateTimeOffset.FromUnixTimeSeconds((_clock.GetUtcNow() + lifetime).ToUnixTimeSeconds());
        var token = _tokens.Sign(grant, expiresAt);
        return token.Length <= MaxLength
            ? new PersonToken(token, expiresAt)
            : throw Invalid($"The token would have {token.Length} characters, and the limit is {MaxLength}. Name fewer tools or roles.");
    }

    private static AgentNetException Invalid(string message) => new("invalid-request", message);
}
