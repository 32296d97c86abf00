using AgentNet.Messages;

namespace AgentNet.Durable.Replay;

/// <summary>What an operation is recognized by. Equal ones are recognized in the order of their beginnings.</summary>
/// <param name="Parent">The step around a delay or value, since these have little else to tell them apart. 0 for other operations.</param>
internal readonly record struct OperationKey(OperationKind Kind, string Name, string Identity, int Parent)
{
    public static OperationKey Of(OperationBegun begun) =>
        new(begun.Kind, begun.Name, begun.Identity, begun.Kind is OperationKind.Delay or OperationKind.Value ? begun.Parent : 0);
}
