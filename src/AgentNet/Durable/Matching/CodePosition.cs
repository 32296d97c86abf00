using AgentNet.Durable.Operations;
using AgentNet.Durable.Scheduling;

namespace AgentNet.Durable.Matching;

/// <summary>
/// The last thing that a branch of the code has done: it began an operation, took a value or received an outcome. Positions show which of two
/// operations comes first in every run, and which one only happened to be faster.
/// </summary>
internal sealed class CodePosition
{
    private static readonly AsyncLocal<CodePosition?> Local = new(CarryOver);
    private static long _count;

    private readonly TaskHistory _history;

    private CodePosition(TaskHistory history, CodePosition? previous, Operation? received)
    {
        _history = history;
        Previous = previous;
        Cause = received ?? previous?.Cause;
        CauseNumber = received is null ? previous?.CauseNumber ?? 0 : Number;
    }

    /// <summary>Grows with time.</summary>
    public long Number { get; } = Interlocked.Increment(ref _count);

    /// <summary>The position before it in its branch, back to the last outcome.</summary>
    public CodePosition? Previous { get; }

    /// <summary>The last operation whose outcome the branch has received.</summary>
    public Operation? Cause { get; }

    /// <summary>The number of that outcome's position. The branch follows all before it, since a replay keeps the outcome back until then.</summary>
    public long CauseNumber { get; }

    /// <summary>Moves the branch that runs on this thread to a new position. Returns null for code that the task has not started itself.</summary>
    public static CodePosition? Advance(TaskHistory history) => CodeScope.Current?.History == history
        ? Local.Value = new CodePosition(history, Local.Value is { } last && last._history == history ? last : null, received: null)
        : null;

    /// <summary>Gives a new position to the code that this thread resumes with an outcome.</summary>
    public static void Receive(Operation operation) => Local.Value = new CodePosition(operation.Scope.History, previous: null, operation);

    /// <summary>Called by work that several branches await, so that it passes no position from one to another.</summary>
    public static void Forget() => Local.Value = null;

    public bool Follows(CodePosition other) => other.Number < CauseNumber || BackTo(other.Number).Contains(other);

    /// <summary>Returns the earlier positions of the branch whose numbers are at least this one, newest first.</summary>
    public IEnumerable<CodePosition> BackTo(long number)
    {
        for (var earlier = Previous; earlier is not null && earlier.Number >= number; earlier = earlier.Previous) yield return earlier;
    }

    /// <summary>An AsyncLocal flows only into called methods. A position must also flow back to the caller, and on to the code that awaits.</summary>
    private static void CarryOver(AsyncLocalValueChangedArgs<CodePosition?> change)
    {
        if (!change.ThreadContextChanged || change.PreviousValue is not { } left || CodeScope.Current?.History != left._history) return;

        if (change.CurrentValue is not { } entered || entered._history != left._history || entered.Number < left.Number) Local.Value = left;
    }
}
