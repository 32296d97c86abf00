using AgentNet.Gateway.Http;

namespace AgentNet.Gateway.Tasks;

/// <summary>A task as the API returns it. It includes a small result; <see cref="ResultPath"/> serves results of any size.</summary>
/// <param name="AsksPersonSince">Since when it waits for a person's answer, see /v1/inbox.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record TaskResource(
    string Id, string? Name, string Capability, TaskState State, int Priority,
    string? AgentId, string? Node, int Attempt, int Failures, int Crashes,
    DateTimeOffset? SubmittedAt, DateTimeOffset? StartedAt, DateTimeOffset? FinishedAt, DateTimeOffset? RetryAt, DateTimeOffset? AsksPersonSince,
    ProgressResource? Progress, RawJson? Result, string? ResultPath, Problem? Problem,
    string? BatchId, string? ParentId, IReadOnlyList<string>? Dependencies, IReadOnlyDictionary<string, string>? Labels,
    UsageResource? Usage, BudgetBody? Budget, IReadOnlyList<AttemptResource> Attempts, IReadOnlyList<StepResource>? Steps)
{
    private const int DefaultPriority = 5;

    /// <summary>The name of the client that submitted the task, if it has signed in with a name.</summary>
    public string? Client { get; init; }

    /// <summary>The person to whom the task belongs.</summary>
    public string? Person { get; init; }

    /// <summary>All that agents may use for the task, if that is limited.</summary>
    public IReadOnlyList<string>? Only { get; init; }

    /// <summary>The untrusted sources that the task has read, itself or through other work.</summary>
    public IReadOnlyList<string>? Untrusted { get; init; }

    /// <summary>The time before which the task does not start, if it has one.</summary>
    public DateTimeOffset? StartAt { get; init; }

    /// <summary>Since when the task waits for a time or a signal, without an agent. It wakes at RetryAt at the latest, unless it is held.</summary>
    public DateTimeOffset? AsleepSince { get; init; }

    /// <summary>Since when the task or one of its sub-tasks sleeps or waits for an answer.</summary>
    public DateTimeOffset? PausedSince { get; init; }

    /// <summary>The beginning of the input, if that is a small text or message. Only GET /v1/tasks has it, and not for sub-tasks.</summary>
    public string? Title { get; init; }

    /// <summary>The signals that wake the task earlier, each as NAME/KEY.</summary>
    public IReadOnlyList<string>? AwaitedSignals { get; init; }

    /// <summary>True if the task also wakes when one of its sub-tasks or questions ends.</summary>
    public bool? AwaitsSubTask { get; init; }

    /// <summary>The resources that the task needs on its node, including those that its capability names.</summary>
    public IReadOnlyList<string>? Needs { get; init; }

    /// <summary>The only region in which the task and its sub-tasks may run.</summary>
    public string? Region { get; init; }

    /// <summary>The limit or resource for which the task waits, and what would help. Lists of tasks do not have it.</summary>
    public string? WaitsFor { get; init; }

    /// <summary>The input, if it is small JSON. Only GET /v1/tasks/{id} has it.</summary>
    public RawJson? Input { get; init; }

    /// <summary>The path that serves the input, of any size. Only GET /v1/tasks/{id} has it.</summary>
    public string? InputPath { get; init; }

    /// <summary>True while the task waits until its code is corrected or it is retried. Its state is pending, and its problem says why.</summary>
    public bool? IsHeld { get; init; }

    /// <summary>The code of the mistake for which the task is held, such as call-changed.</summary>
    public string? HeldFor { get; init; }

    /// <summary>True if a retry with "again" drops the call for which the task is held.</summary>
    public bool? MayDropCall { get; init; }

    /// <summary>True while the task undoes its work before it ends. Its state is that of an open task.</summary>
    public bool? IsUndoing { get; init; }

    /// <summary>A sub-task that is held, if there is one. Only GET /v1/tasks/{id} has it.</summary>
    public string? HeldSubTask { get; init; }

    /// <summary>The failed task that this one continues, then the one that that task has continued, and so on.</summary>
    public IReadOnlyList<string>? RetryOf { get; init; }

    /// <summary>The step, call or stage of the failed task from which this one does the work again.</summary>
    public string? RetryFrom { get; init; }

    /// <summary>The task that continues this failed one.</summary>
    public string? RetriedAs { get; init; }

    public static TaskResource Of(TaskInfo task)
    {
        var (request, last) = (task.Request, task.Attempts.LastOrDefault());
        return new TaskResource(
            request.Id, request.Name.OrNull(), request.Capability, task.State, task.HasPriority ? task.Priority : request.HasPriority ? request.Priority : DefaultPriority,
            last?.AgentId, last?.Node.OrNull(), task.AttemptCount, task.Failures, task.Crashes,
            task.SubmittedAt.ToTime(), last?.StartedAt.ToTime(), task.EndedAt.ToTime(),
            task.IsHeld ? null : task.RetryAt.ToTime(), task.AsksPersonSince.ToTime(),
            ProgressResource.Of(task.Progress),
            RawJson.Of(task.Result),
            task.Result is null ? null : $"/v1/tasks/{Uri.EscapeDataString(request.Id)}/result",
            task.Problem,
            request.BatchId.OrNull(),
            request.ParentId.OrNull(),
            request.Dependencies.Count == 0 ? null : request.Dependencies,
            task.Labels.Count == 0 ? null : ReadLabels(task.Labels),
            UsageResource.Of(task.Usage),
            BudgetBody.Of(request.Budget?.Times(1 + task.BudgetExtensions)),
            [.. task.Attempts.Select(AttemptResource.Of)],
            task.Steps.Count == 0 ? null : [.. task.Steps.Select(step => StepResource.Of(step)!)])
        {
            Client = request.Client.OrNull(),
            Person = request.Person.OrNull(),
            Only = request.Only?.Names,
            Untrusted = task.Untrusted?.Names,
            Needs = request.Needs.Count == 0 ? null : request.Needs,
            Region = request.Region.OrNull(),
            StartAt = request.StartAt.ToTime(),
            AsleepSince = task.AsleepSince.ToTime(),
            PausedSince = task.EndedAt == 0 ? task.PausedSince.ToTime() : null,
            AwaitedSignals = task.AwaitedSignals.Count == 0 ? null : task.AwaitedSignals,
            AwaitsSubTask = task.AwaitsQuestion ? true : null,
            WaitsFor = task.WaitsFor.OrNull(),
            IsHeld = task.IsHeld ? true : null,
            HeldFor = task.IsHeld ? task.Problem.Reason.HeldFor.OrNull() : null,
            MayDropCall = task.IsHeld && task.Problem.Reason.MayDrop ? true : null,
            IsUndoing = task.IsUndoing ? true : null,
            RetryOf = request.RetryOf.Count == 0 ? null : request.RetryOf,
            RetryFrom = request.RetryFrom.OrNull(),
        };
    }

    /// <summary>Reads labels such as "name=value". A name may occur several times: "a=b=1" and "a=2" are both labels "a".</summary>
    private static Dictionary<string, string> ReadLabels(IEnumerable<string> labels) => labels
        .Select(label => label.Split('=', 2))
        .GroupBy(label => label[0], label => label[^1])
        .ToDictionary(same => same.Key, same => string.Join(", ", same));
}

/// <summary>The progress of a task, from 0 to 1.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record ProgressResource(double Fraction, string? Message, RawJson? Details)
{
    // An agent that divides by zero reports "not a number", which JSON does not have.
    public static ProgressResource? Of(Progress? progress) =>
        progress is null ? null : new(double.IsFinite(progress.Fraction) ? progress.Fraction : 0, progress.Message.OrNull(), RawJson.Of(progress.Details));
}

/// <summary>A step of an attempt, such as a call of a language model. Without an end it is still running, or its node has died.</summary>
/// <param name="What">The name of the model or function.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StepResource(string Name, string What, DateTimeOffset? StartedAt, DateTimeOffset? EndedAt, UsageResource? Usage)
{
    /// <summary>True for a function that has thrown an exception. GET /v1/tasks/{id}/steps has the exception.</summary>
    public bool? IsFailed { get; init; }

    /// <summary>The member of a team whose step it is.</summary>
    public string? Member { get; init; }

    public static StepResource? Of(TaskStep? step) => step is null
        ? null
        : new(step.Name, step.What, step.StartedAt.ToTime(), step.EndedAt.ToTime(), UsageResource.Of(step.Usage))
        {
            IsFailed = step.Failed ? true : null, Member = step.Member.OrNull(),
        };
}

/// <summary>The tokens and cost of language models for a task and all its sub-tasks.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record UsageResource(long InputTokens, long OutputTokens, double Cost)
{
    public static UsageResource? Of(Usage? usage) => usage is null ? null : new(usage.InputTokens, usage.OutputTokens, double.IsFinite(usage.Cost) ? usage.Cost : 0);
}
