using System.Text.Json.Serialization;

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

    /// <summary>Lets a task that is held at an undo go on without that one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool SkipUndo { get; init; }

    /// <summary>Ends a task that is undoing its work, and its sub-tasks, without any more undos.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool GiveUp { get; init; }

    /// <summary>Allows what <see cref="RemoteRetry.Again"/>, <see cref="RemoteRetry.AfterFailure"/> and <see cref="RemoteRetry.NotUndone"/> list.</summary>
    public bool Confirm { get; init; }

    /// <summary>Only returns what the retry would do.</summary>
    public bool DryRun { get; init; }
}
