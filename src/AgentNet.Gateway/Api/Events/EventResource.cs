using AgentNet.Gateway.Http;
using AgentNet.Gateway.Tasks;

namespace AgentNet.Gateway.Events;

/// <summary>An event of a task.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record EventResource(
    string Kind, DateTimeOffset? At, string? TaskId, string? Capability, string? AgentId, string? Node,
    TaskState? State, ProgressResource? Progress, RawJson? Content, Problem? Problem, DateTimeOffset? RetryAt, StepResource? Step, long? Epoch)
{
    /// <summary>In task-partial: the member of a team that has written the part.</summary>
    public string? Member { get; init; }

    public static EventResource Of(TaskEvent happened) => new(
        KindOf(happened),
        happened.At.ToTime(),
        happened.TaskId.OrNull(),
        happened.Submitted?.Capability,
        (happened.Assigned?.AgentId ?? happened.Ended?.AgentId ?? happened.LateResult?.AgentId).OrNull(),
        (happened.Assigned?.Node ?? happened.Started?.Node ?? happened.AttemptEnded?.Node ?? happened.Ended?.Node ?? happened.CoordinatorStarted?.Node).OrNull(),
        happened.Ended?.State,
        ProgressResource.Of(happened.Progressed),
        RawJson.Of(happened.Part ?? happened.Ended?.Result),
        happened.AttemptEnded?.Problem ?? happened.Ended?.Problem,
        (happened.AttemptEnded?.RetryAt ?? happened.Slept?.WakeAt)?.ToTime(),
        StepResource.Of(happened.Step),
        happened.CoordinatorStarted?.Epoch ?? happened.Token?.Epoch)
    {
        Member = happened.Part?.Member.OrNull(),
    };

    public static string KindOf(TaskEvent happened) => happened.KindCase switch
    {
        TaskEvent.KindOneofCase.CoordinatorStarted => "coordinator-started",
        TaskEvent.KindOneofCase.Submitted => "task-added",
        TaskEvent.KindOneofCase.Assigned => happened.Assigned.Number > 1 ? "task-restarted" : "task-assigned",
        TaskEvent.KindOneofCase.Started => happened.Started switch
        {
            { AwaySince: > 0 } => "task-worker-away",
            { AwayTime: > 0 } => "task-worker-back",
            _ => "task-started",
        },
        TaskEvent.KindOneofCase.Progressed => "task-progressed",
        TaskEvent.KindOneofCase.Part => "task-partial",
        TaskEvent.KindOneofCase.AttemptEnded => happened.AttemptEnded is { Outcome: TaskState.Pending } or { Declined: true } ? "task-unassigned" : "task-retried",
        TaskEvent.KindOneofCase.Step => "task-step",
        TaskEvent.KindOneofCase.PriorityChanged => "task-priority-changed",
        TaskEvent.KindOneofCase.BudgetExtended => "task-budget-extended",
        TaskEvent.KindOneofCase.LateResult => "task-late-result",
        TaskEvent.KindOneofCase.Slept => "task-slept",
        TaskEvent.KindOneofCase.Woken => "task-woken",
        _ => $"task-{JsonNamingPolicy.KebabCaseLower.ConvertName(happened.Ended.State.ToString())}",
    };
}
