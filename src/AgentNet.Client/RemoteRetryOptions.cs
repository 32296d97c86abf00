namespace AgentNet;

/// <summary>How a failed or held task continues. By default it continues where it stopped.</summary>
public sealed class RemoteRetryOptions
{
    /// <summary>The name or number of the step, call or stage from which a failed task does all work again.</summary>
    public string? From { get; init; }

    /// <summary>Gives the changed call of a held task its earlier result.</summary>
    public bool Reuse { get; init; }

    /// <summary>Makes the changed call of a held task again.</summary>
    public bool Again { get; init; }

    /// <summary>Allows what <see cref="RemoteRetry.Again"/> and <see cref="RemoteRetry.AfterFailure"/> list.</summary>
    public bool Confirm { get; init; }

    /// <summary>Only returns what the retry would do.</summary>
    public bool DryRun { get; init; }
}
