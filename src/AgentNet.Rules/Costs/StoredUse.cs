namespace AgentNet.Costs;

/// <summary>What a tenant or a person has used according to the store, with the reservations of nodes that died.</summary>
/// <param name="Person">Empty for a tenant and for a forgotten person.</param>
internal sealed record StoredUse(string Tenant, string Person, string Mark, long Tokens, long Nanos);
