namespace AgentNet;

/// <summary>How a failed or held task continues. By default it continues where it stopped.</summary>
public sealed class RemoteRetryOptions
{
    /// <summary>For a failed task: the name or number of the step, call or stage from which all work is done again.</summary>
    public string? From { get; init; }

    /// <summary>For a held task: the call whose input has changed gets the earlier result.</summary>
    public bool Reuse { get; init; }

    /// <summary>For a held task: the call whose input has changed runs again.</summary>
    public bool Again { get; init; }

    /// <summary>Allows what <see cref="RemoteRetry.Again"/> and <see cref="RemoteRetry.AfterFailure"/> list.</summary>
    public bool Confirm { get; init; }

    /// <summary>Only returns what the retry would do.</summary>
    public bool DryRun { get; init; }
}
