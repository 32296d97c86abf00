namespace AgentNet.AI.Evaluation.Replays;

/// <summary>The tasks of a replay, and what it changes. It is not the input of the replay's task, which clients could submit and read.</summary>
internal sealed record ReplayPlan(string Capability)
{
    /// <summary>The capability of the task that does a replay. Its costs are summed under this name.</summary>
    public const string TaskCapability = ".replay";

    /// <summary>The stored ids, with their tenants, newest first.</summary>
    public IReadOnlyList<string> TaskIds { get; init; } = [];

    /// <summary>The key of another model.</summary>
    public string? Model { get; init; }

    public string? Instructions { get; init; }

    /// <summary>Whether instructions, tools and options are those of the running program instead of the recorded ones.</summary>
    public bool UsesCurrentBuild { get; init; }

    /// <summary>Each program replays its own agents, since only it has their models.</summary>
    public static string AgentOf(string service) => $"{service}-replay";
}
