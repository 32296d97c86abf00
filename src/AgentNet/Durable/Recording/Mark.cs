using AgentNet.Durable.Operations;
using AgentNet.Messages;

namespace AgentNet.Durable.Recording;

/// <summary>A place in the order of a history: the beginning of an operation, or its outcome.</summary>
internal readonly record struct Mark(RecordedOperation Operation, OperationEnded? End = null)
{
    /// <summary>Its form in an <see cref="OperationOrder"/>.</summary>
    public int Number => End is null ? Operation.Number : -Operation.Number;
}
