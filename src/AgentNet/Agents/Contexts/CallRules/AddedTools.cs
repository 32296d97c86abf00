namespace AgentNet.Agents.Contexts.CallRules;

/// <summary>The tools of an added agent with a model, as far as the start can know them.</summary>
/// <param name="Capabilities">The capabilities that its options name as tools.</param>
/// <param name="ListAsync">Creates the agent, and returns the names of its functions and of those of its members.</param>
internal sealed record AddedTools(string Agent, string[] Capabilities, Func<IServiceProvider, Task<List<string>>> ListAsync);
