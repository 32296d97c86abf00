namespace AgentNet.Cli.Commands.Models;

/// <summary>The result of one check of `agentnet models try`.</summary>
/// <param name="Status">"ok", "warning", "wrong" or "skipped".</param>
internal sealed record TrialStep(string Status, string Check, string Found, string? Remedy = null)
{
    public const string Ok = "ok";
    public const string Warning = "warning";
    public const string Wrong = "wrong";
    public const string Skipped = "skipped";

    /// <summary>The error with which a task would end.</summary>
    public string? Code { get; init; }

    public string? ServerMessage { get; init; }

    public long Milliseconds { get; init; }
}
