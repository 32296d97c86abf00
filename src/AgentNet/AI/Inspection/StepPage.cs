using AgentNet.AI.Requests;

namespace AgentNet.AI.Inspection;

/// <summary>What a task has done, with its content. See docs/ai/steps.md.</summary>
/// <param name="IsRecording">The setting AgentNet:Tasks:RecordSteps of the node that answers.</param>
/// <param name="NextPageToken">Null on the last page.</param>
internal sealed record StepPage(string TaskId, bool IsRecording, IReadOnlyList<StepAttempt> Attempts, IReadOnlyList<StepDetails> Steps, string? NextPageToken);

/// <summary>An attempt, with the exception that has ended it.</summary>
/// <param name="Version">The version of the program or worker.</param>
internal sealed record StepAttempt(int Number, string AgentId, string? Version, string State, StepFailure? Failure);

/// <summary>A request to a model, a function, a call, a named step or a wait.</summary>
/// <param name="Number">Its number in the list of the task's history. Steps that the history lacks follow the others.</param>
/// <param name="Kind">model, function, call, step, race, delay or signal.</param>
/// <param name="State">open, completed or failed.</param>
internal sealed record StepDetails(int Number, string Kind, string Name, string State)
{
    /// <summary>The name of the model or function.</summary>
    public string? What { get; init; }

    /// <summary>The member of a team whose step it is, as long as the timeline lists the step.</summary>
    public string? Member { get; init; }

    public int? Attempt { get; init; }

    public DateTimeOffset? StartedAt { get; init; }

    public DateTimeOffset? EndedAt { get; init; }

    /// <summary>A short hash that changes with the instructions of the agent.</summary>
    public string? InstructionsHash { get; init; }

    /// <summary>The sub-task of a call.</summary>
    public string? TaskId { get; init; }

    public StepPrompt? Prompt { get; init; }

    /// <summary>The arguments of a function, or the input of a call.</summary>
    public JsonElement? Input { get; init; }

    /// <summary>The result. That of a model is a ChatResponse of Microsoft.Extensions.AI.</summary>
    public JsonElement? Result { get; init; }

    /// <summary>All its failures, also those after which it ran again.</summary>
    public IReadOnlyList<StepFailure>? Failures { get; init; }

    /// <summary>Why some content is missing.</summary>
    public string? Note { get; init; }
}

/// <summary>What a model was asked. Messages and options have the JSON of Microsoft.Extensions.AI.</summary>
internal sealed record StepPrompt(IReadOnlyList<JsonElement> Messages)
{
    /// <summary>The step on the same page whose prompt this one repeats. Only the messages that follow are listed then.</summary>
    public int? Extends { get; init; }

    public string? Instructions { get; init; }

    public JsonElement? Tools { get; init; }

    public JsonElement? Options { get; init; }
}

/// <summary>An exception.</summary>
/// <param name="Answer">The answer of a model that was rejected, for example because it was cut off.</param>
internal sealed record StepFailure(string Message, string? Stack = null, JsonElement? Answer = null);
