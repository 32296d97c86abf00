using AgentNet.Gateway.Tasks;

namespace AgentNet.Gateway.Api.Replays;

/// <summary>The tasks to replay, and what to change. Without a change, the replay shows how much the model's answers vary.</summary>
/// <param name="Capability">An agent with a model.</param>
/// <param name="Budget">The limit of the whole replay, in tokens or money.</param>
/// <param name="Since">The age of the oldest task. The default is 7d.</param>
/// <param name="Limit">The number of tasks, the newest first: 100 by default, and up to 1000.</param>
/// <param name="Model">The name of another model of the agent's program.</param>
/// <param name="Instructions">Other instructions.</param>
/// <param name="CurrentBuild">Whether to use the instructions, tools and options that the agent has now, instead of the recorded ones.</param>
internal sealed record ReplayBody(
    string? Capability, BudgetBody? Budget, string? Since = null, int? Limit = null,
    string? Model = null, string? Instructions = null, bool CurrentBuild = false);
