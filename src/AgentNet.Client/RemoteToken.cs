namespace AgentNet;

/// <summary>A short token, which the page of a person sends as "Authorization: Bearer TOKEN".</summary>
public sealed record RemoteToken(string Token, DateTimeOffset ExpiresAt);
