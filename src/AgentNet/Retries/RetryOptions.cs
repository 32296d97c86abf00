namespace AgentNet.Retries;

/// <summary>How a failed or held task continues. By default it continues where it stopped.</summary>
public sealed record RetryOptions
{
    /// <summary>For a failed task: the name or number of the step, call or stage from which all work is done again.</summary>
    public string? From { get; init; }

    /// <summary>For a failed task: a new budget. By default the retry gets what the failed task has left.</summary>
    public Budget? Budget { get; init; }

    /// <summary>For a held task: the call whose input has changed gets the earlier result.</summary>
    public bool Reuse { get; init; }

    /// <summary>For a held task: the call whose input has changed runs again.</summary>
    public bool Again { get; init; }

    /// <summary>Allows what <see cref="RetryPlan.Again"/> and <see cref="RetryPlan.AfterFailure"/> list.</summary>
    public bool Confirm { get; init; }

    /// <summary>
    /// Checks the new request for the client that retries, and throws to refuse it. It may set <see cref="TaskRequest.Client"/> and
    /// <see cref="TaskRequest.May"/>: the retry may use only what both that client and the failed task may use.
    /// </summary>
    public Action<TaskRequest>? Authorize { get; init; }
}
