namespace AgentNet.Agents;

/// <summary>What an agent has written down about a user, for their other threads.</summary>
/// <param name="Name">Chosen by the model, such as "diet.md".</param>
/// <param name="Description">Empty if the model gave none.</param>
/// <param name="Untrusted">The untrusted sources that its writers had read.</param>
public sealed record PersonNote(string Name, string Description, string Text, DateTimeOffset ChangedAt, IReadOnlyList<string> Untrusted);
