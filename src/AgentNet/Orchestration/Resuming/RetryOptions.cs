using AgentNet.Messages;

namespace AgentNet.Retries;

/// <summary>How a failed or held task continues. By default it continues where it stopped.</summary>
public sealed record RetryOptions
{
    /// <summary>The name or number of the step, call or stage from which a failed task does all work again.</summary>
    public string? From { get; init; }

    /// <summary>A new budget for the retry of a failed task. By default it gets what that task has left.</summary>
    public Budget? Budget { get; init; }

    /// <summary>Gives the changed call of a held task its earlier result.</summary>
    public bool Reuse { get; init; }

    /// <summary>Makes the changed call of a held task again.</summary>
    public bool Again { get; init; }

    /// <summary>Lets a task that is held at an undo go on without that one.</summary>
    public bool SkipUndo { get; init; }

    /// <summary>Ends a task that is undoing its work, and its sub-tasks, without any more undos.</summary>
    public bool GiveUp { get; init; }

    /// <summary>Allows what <see cref="RetryPlan.Again"/>, <see cref="RetryPlan.AfterFailure"/> and <see cref="RetryPlan.NotUndone"/> list.</summary>
    public bool Confirm { get; init; }

    /// <summary>
    /// Checks the new request for the client that retries, and throws to refuse it. It may set <see cref="TaskRequest.Client"/> and
    /// <see cref="TaskRequest.May"/>: the retry may use only what both that client and the failed task may use.
    /// </summary>
    public Action<TaskRequest>? Authorize { get; init; }
}
