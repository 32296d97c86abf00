namespace AgentNet;

/// <summary>A short token, which the page of a user sends as "Authorization: Bearer TOKEN".</summary>
public sealed record RemoteToken(string Token, DateTimeOffset ExpiresAt);
