namespace AgentNet.Messages;

internal sealed partial class Rollout
{
    /// <summary>The share that ends a rollout.</summary>
    public const int Everything = 100;

    /// <summary>Whether the version gets only a part of the new work, and is compared with another one.</summary>
    public bool IsInProgress => State == RolloutState.Sharing && Share < Everything;

    public bool IsWithdrawn => State is RolloutState.Withdrawn or RolloutState.Retired;
}
