using AgentNet.Durable.Operations;
using AgentNet.Messages;

namespace AgentNet.Durable.Scheduling;

/// <summary>The code that is running: the method of a task, one of its steps, or one branch of a race.</summary>
/// <param name="stop">Cancelled when the outcomes of its operations are no longer needed.</param>
internal sealed class CodeScope(TaskHistory history, StepOperation? step, CancellationToken stop)
{
    // The handler reports when a thread leaves the code of a task. Unlike a SynchronizationContext, this cannot deadlock code that blocks.
    private static readonly AsyncLocal<CodeScope?> Local = new(change =>
    {
        if (change.ThreadContextChanged && change.PreviousValue?.History is { } left && left != change.CurrentValue?.History) left.LeaveCode();
    });

    public static CodeScope? Current
    {
        get => Local.Value;
        set => Local.Value = value;
    }

    public TaskHistory History => history;

    public StepOperation? Step => step;

    /// <summary>The number of that step in the history; 0 for the method.</summary>
    public int StepNumber => step?.Record!.Number ?? 0;

    public CancellationToken Stop => stop;

    /// <summary>Ends with this code; null until the code awaits anything.</summary>
    public Task? Running { get; set; }

    /// <summary>The number of steps around this code.</summary>
    public int Depth { get; } = step is null ? 0 : step.Scope.Depth + 1;

    public bool IsInRace { get; } = step is { Begun.Kind: OperationKind.Race } or { Scope.IsInRace: true };

    /// <summary>The number of operations that this code has begun and that have not ended.</summary>
    public int OpenCount { get; set; }

    /// <summary>The number of operations that this code has begun.</summary>
    public int BegunCount { get; set; }

    /// <summary>Set if this is the code of a step with retries of its own.</summary>
    public StepTries? Tries { get; set; }

    /// <summary>Whether this code has opened a sealed value, which its prompts may then contain.</summary>
    public bool HasOpenedSealedValue { get; set; }

    /// <summary>Whether this code belongs to a branch that has lost its race.</summary>
    public bool IsWithdrawn => step?.Record is { } outer && (outer.IsDecided || outer.IsWithdrawn);
}
