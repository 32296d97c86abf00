namespace AgentNet.People;

/// <summary>A short token, which a page sends as "Authorization: Bearer TOKEN".</summary>
public sealed record PersonToken(string Token, DateTimeOffset ExpiresAt);
