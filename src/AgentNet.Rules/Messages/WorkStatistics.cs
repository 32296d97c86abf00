namespace AgentNet.Messages;

public sealed partial class WorkStatistics
{
    /// <summary>
    /// The ended tasks that tell how well the agents work: those that an agent has run lately, except permanent failures, which a wrong input can
    /// cause. Use these to judge or rank, and <see cref="Completed"/> and <see cref="Failed"/> to display.
    /// </summary>
    internal (long Completed, long Failed) Rated => HasRatedFailed ? (RatedCompleted, RatedFailed) : (Completed, Failed);
}
