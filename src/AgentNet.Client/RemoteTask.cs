using System.Text.Json;
using System.Text.Json.Serialization;

namespace AgentNet;

/// <summary>A task as a node describes it.</summary>
/// <param name="State">pending, waiting, assigned, in-progress, completed, failed, timed-out or cancelled.</param>
/// <param name="AgentId">The agent of the newest attempt.</param>
/// <param name="Attempt">The number of attempts so far.</param>
/// <param name="AsksPersonSince">Set while the task waits for a user's answer.</param>
/// <param name="Result">Undefined until the task is completed, and for large results: <see cref="AgentNetHttpClient.WaitAsync{T}"/> returns results of any size.</param>
public sealed record RemoteTask(
    string Id, string Capability, string State, string? AgentId, int Attempt,
    DateTimeOffset? SubmittedAt, DateTimeOffset? StartedAt, DateTimeOffset? FinishedAt, DateTimeOffset? AsksPersonSince,
    RemoteTaskProgress? Progress, JsonElement Result, RemoteTaskProblem? Problem, IReadOnlyDictionary<string, string>? Labels)
{
    /// <summary>A title to display.</summary>
    public string? Name { get; init; }

    /// <summary>The priority from 0 to 10.</summary>
    public int Priority { get; init; }

    /// <summary>The node of the newest attempt.</summary>
    public string? Node { get; init; }

    /// <summary>The number of attempts that have used a retry.</summary>
    public int Failures { get; init; }

    /// <summary>The number of attempts whose process crashed.</summary>
    public int Crashes { get; init; }

    /// <summary>The time before which the task does not start, if it has one.</summary>
    public DateTimeOffset? StartAt { get; init; }

    /// <summary>The time of the next attempt, or at which a sleeping task wakes at the latest.</summary>
    public DateTimeOffset? RetryAt { get; init; }

    /// <summary>Since when the task waits for a time or a signal, without an agent.</summary>
    public DateTimeOffset? AsleepSince { get; init; }

    /// <summary>The signals that wake the task, each as NAME/KEY.</summary>
    public IReadOnlyList<string>? AwaitedSignals { get; init; }

    /// <summary>Whether the sleeping task also wakes when one of its sub-tasks or questions ends.</summary>
    public bool AwaitsSubTask { get; init; }

    /// <summary>The limit or resource for which the task waits, and what would help.</summary>
    public string? WaitsFor { get; init; }

    /// <summary>The batch with which the task was submitted.</summary>
    public string? BatchId { get; init; }

    /// <summary>The task whose agent has submitted this one.</summary>
    public string? ParentId { get; init; }

    /// <summary>Ids of tasks that must be completed before this one begins.</summary>
    public IReadOnlyList<string>? Dependencies { get; init; }

    /// <summary>The name of the client that submitted the task, if it has signed in with a name.</summary>
    public string? Client { get; init; }

    /// <summary>The user to whom the task belongs.</summary>
    public string? Person { get; init; }

    /// <summary>All that agents may use for the task, if that is limited.</summary>
    public IReadOnlyList<string>? Only { get; init; }

    /// <summary>The untrusted sources that the task has read, itself or through other work.</summary>
    public IReadOnlyList<string>? Untrusted { get; init; }

    /// <summary>The resources that the task needs on its node.</summary>
    public IReadOnlyList<string>? Needs { get; init; }

    /// <summary>The only region in which the task and its sub-tasks may run.</summary>
    public string? Region { get; init; }

    /// <summary>The limits of the task together with all its sub-tasks.</summary>
    public RemoteBudget? Budget { get; init; }

    /// <summary>What the task and all its sub-tasks have used.</summary>
    public RemoteUsage? Usage { get; init; }

    /// <summary>Undefined for large inputs: <see cref="AgentNetHttpClient.GetInputAsync{T}"/> returns inputs of any size.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public JsonElement Input { get; init; }

    /// <summary>Whether the task waits until its code is corrected or it is retried. Its state is pending, and its problem says why.</summary>
    public bool IsHeld { get; init; }

    /// <summary>Since when the task or one of its sub-tasks sleeps or waits for an answer.</summary>
    public DateTimeOffset? PausedSince { get; init; }

    /// <summary>Whether the task undoes its work before it ends. Its state is that of an open task.</summary>
    public bool IsUndoing { get; init; }

    /// <summary>A sub-task that is held, if there is one.</summary>
    public string? HeldSubTask { get; init; }

    /// <summary>The failed task that this one continues, then the one that that task has continued, and so on.</summary>
    public IReadOnlyList<string>? RetryOf { get; init; }

    /// <summary>The step, call or stage of the failed task from which this one does the work again.</summary>
    public string? RetryFrom { get; init; }

    /// <summary>The task that continues this failed one.</summary>
    public string? RetriedAs { get; init; }

    [JsonIgnore]
    public bool HasEnded => FinishedAt is not null;

    [JsonIgnore]
    public bool IsCompleted => State == "completed";
}

/// <summary>The progress of a task.</summary>
/// <param name="Fraction">The completed part, from 0 to 1.</param>
public sealed record RemoteTaskProgress(double Fraction, string? Message);

/// <summary>The reason why a task or an attempt failed.</summary>
/// <param name="Code">A stable code, unlike the message.</param>
public sealed record RemoteTaskProblem(string Code, string Message);
