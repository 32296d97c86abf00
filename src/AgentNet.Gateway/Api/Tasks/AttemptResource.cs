using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Tasks;

/// <summary>An attempt at a task. Without an outcome it is still running, or the task was given to another agent.</summary>
/// <param name="Choice">Why this agent was chosen.</param>
/// <param name="Epoch">The epoch of the coordinator that assigned it.</param>
/// <param name="IsLate">Whether the result came after another attempt had replaced this one. It is recorded, but not applied.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record AttemptResource(
    string AgentId, string? Node, string? Choice, long Epoch,
    DateTimeOffset? AssignedAt, DateTimeOffset? StartedAt, DateTimeOffset? EndedAt, TaskState? Outcome, Problem? Problem, bool? IsLate)
{
    /// <summary>Since when its worker is away, with which the task stays.</summary>
    public DateTimeOffset? AwaySince { get; init; }

    /// <summary>The version of the program or worker that has run it.</summary>
    public string? Version { get; init; }

    public static AttemptResource Of(Attempt attempt) => new(
        attempt.AgentId, attempt.Node.OrNull(), Describe(attempt.Choice), attempt.Token.Epoch,
        attempt.AssignedAt.ToTime(), attempt.StartedAt.ToTime(), attempt.EndedAt.ToTime(),
        attempt.Outcome == TaskState.Pending ? null : attempt.Outcome, attempt.Problem, attempt.Late ? true : null)
    {
        AwaySince = attempt.EndedAt == 0 ? attempt.AwaySince.ToTime() : null,
        Version = attempt.Version.OrNull(),
    };

    private static string? Describe(AgentChoice? choice)
    {
        if (choice is null) return null;

        var how = choice.Strategy switch
        {
            _ when choice.Rivals == 1 => choice.PassedOver == 0 ? "the only able agent" : "the only one left",
            "" => $"least loaded of {choice.Rivals} able agents",
            "round-robin" => $"next in turn of {choice.Rivals} able agents",
            "weighted-round-robin" => $"next in turn by weight of {choice.Rivals} able agents",
            "weighted-random" => $"drawn by weight from {choice.Rivals} able agents",
            "capability-score" => $"drawn by score from {choice.Rivals} able agents",
            "fastest" when choice.IsTrial => $"tried, to measure its speed, of {choice.Rivals} able agents",
            "fastest" => $"predicted to end first of {choice.Rivals} able agents",
            var own => $"best by {own} of {choice.Rivals} able agents",
        };
        var passedOver = choice.PassedOver == 0 ? "" : $"; {choice.PassedOver} passed over, which failed or had hardly any room";
        return $"{how}, {choice.Running} running{(choice.IsNear ? ", in the zone of the task" : "")}{passedOver}";
    }
}
