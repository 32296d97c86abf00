namespace AgentNet.Diagnosis;

/// <summary>Something that is wrong with the network now, or good to know.</summary>
/// <param name="Rule">The stable name of the rule that found it, such as node-unreachable.</param>
/// <param name="Check">What was checked: cluster, store, tasks, code, schedules, agents, inbox, models, payloads, version, defaults or access.</param>
/// <param name="Subject">The node, agent, capability, task or service that it is about; empty for the whole network.</param>
/// <param name="Command">A command that corrects it or shows more.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record Finding(string Rule, string Check, FindingLevel Level, string Subject, string Summary, string Detail, string? Command = null);
