using System.Text.Json.Serialization;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;

namespace AgentNet.Durable.Undo;

/// <summary>A step or call with an undo, as the history knows it.</summary>
/// <param name="Result">Null until its undo has ended.</param>
internal sealed record Undoable(RecordedOperation Operation, Undoable.Work State, bool HasLost, UndoResult? Result)
{
    /// <summary>What is known of the work.</summary>
    public enum Work
    {
        /// <summary>A step that has thrown, or has never run.</summary>
        NotDone,

        /// <summary>A step with a result, or any call: its sub-task tells whether it has completed.</summary>
        Done,

        /// <summary>A step whose process has died while it ran. Only another run can tell its result.</summary>
        Interrupted,

        /// <summary>A step that was ended by its cancellation token, or that stopped at one of its own calls or waits.</summary>
        Unfinished,
    }

    /// <summary>The step that runs the undo.</summary>
    public string Step => StepOf(Operation.Number);

    public string Name => Operation.Begun.Name;

    /// <summary>The completed sub-task that has the undos, if the call shares them.</summary>
    public string? SubTaskId { get; init; }

    /// <summary>Whether its undo has yet to run.</summary>
    public bool IsDue => Result is null && State is Work.Done or Work.Interrupted;

    public static string StepOf(int operation) => $".undo {operation}";
}

/// <summary>How an undo has ended. It is the result of its step.</summary>
/// <param name="Note">One of the constants, which `agentnet task ID --history` shows.</param>
/// <param name="TaskId">The sub-task that was undone.</param>
internal sealed record UndoResult(string Note, string TaskId = "")
{
    public const string Undone = "undone";
    public const string NotNeeded = "nothing to undo";
    public const string Unfinished = "unfinished, not undone";
    public const string Skipped = "undo skipped";

    /// <summary>What a sub-task that was taken back has undone.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Details { get; init; }
}
