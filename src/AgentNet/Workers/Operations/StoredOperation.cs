using AgentNet.Durable.Recording;
using AgentNet.Messages;

namespace AgentNet.Workers.Operations;

/// <summary>An operation as it was stored when a request read it. Other requests change the history meanwhile.</summary>
internal sealed record StoredOperation(int Number, OperationBegun Begun, OperationEnded? End)
{
    private const string Permanent = "permanent";

    /// <summary>The failure with which it has ended, or null.</summary>
    public Problem? Failure =>
        End?.Failure is { } failure ? new Problem(failure.Type, failure.Message) { Permanent = failure.Fields.ContainsKey(Permanent) } : null;

    public static StoredOperation Of(RecordedOperation operation) => new(operation.Number, operation.Begun, operation.End);

    /// <summary>Creates the outcome of an operation that has failed. The code of the problem takes the place of an exception's type.</summary>
    public static OperationEnded EndWith(Problem problem)
    {
        var failure = new StoredException { Type = problem.Code, Message = problem.Message };
        if (problem.Permanent) failure.Fields[Permanent] = "true";
        return new OperationEnded { Failure = failure };
    }
}
