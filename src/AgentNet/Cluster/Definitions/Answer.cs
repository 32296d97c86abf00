namespace AgentNet.People;

/// <summary>A person's answer to a question.</summary>
/// <param name="By">The person's name, if it is known.</param>
public sealed record Answer(string Text, string? By = null);
