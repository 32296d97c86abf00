namespace AgentNet.Agents.Contexts.CallRules;

/// <summary>Tools that rules may name although the start does not find them. A name may end with *.</summary>
internal sealed record OptionalTools(string[] Names);
