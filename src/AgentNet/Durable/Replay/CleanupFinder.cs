using AgentNet.Durable.Operations;
using AgentNet.Durable.Scheduling;
using AgentNet.Messages;

namespace AgentNet.Durable.Replay;

/// <summary>
/// Finds the calls and steps that the code begins in a catch or finally block. By their order alone, they look like the next ones of a parallel branch.
/// Used under the lock of its history.
/// </summary>
internal sealed class CleanupFinder
{
    // An async method keeps this over its awaits and passes it to the methods that it calls, but not to its caller or to other branches.
    private static readonly AsyncLocal<Exception?> LastThrown = new();

    private List<(Exception Error, Operation Operation)>? _begun;

    static CleanupFinder() => AppDomain.CurrentDomain.FirstChanceException += (_, thrown) =>
    {
        if (CodeScope.Current is not null) LastThrown.Value = thrown.Exception;
    };

    /// <summary>Called on the thread that begins the operation.</summary>
    public void NoteBegin(Operation operation)
    {
        if (LastThrown.Value is { } error && operation.Begun is { Kind: OperationKind.Call or OperationKind.Step, IsUnordered: false })
            (_begun ??= []).Add((error, operation));
    }

    /// <summary>Returns the first call or step that has succeeded in a block through which one of these exceptions has passed.</summary>
    public Operation? Find(IReadOnlySet<Exception> errors) =>
        _begun?.Find(begun => errors.Contains(begun.Error) && begun.Operation.Outcome is { Error: null }).Operation;
}
