namespace AgentNet.People;

/// <summary>A user's answer to a typed question. It was checked against the schema of its type when it was given.</summary>
/// <param name="By">The user's name, if it is known.</param>
public sealed record Answer<T>(T Value, string? By = null);
