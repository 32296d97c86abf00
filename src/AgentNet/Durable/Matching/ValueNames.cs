using AgentNet.Messages;

namespace AgentNet.Durable.Matching;

/// <summary>The names under which the history stores the times and ids of TaskContext.</summary>
internal static class ValueNames
{
    /// <summary>The prefix of all ids, and the name of those for which the code gives none.</summary>
    public const string Id = "id ";

    public const string Time = "time ";

    public static bool IsId(string name) => name.StartsWith(Id, StringComparison.Ordinal);

    public static bool IsTime(string name, OperationKind kind) => kind == OperationKind.Value && name.StartsWith(Time, StringComparison.Ordinal);

    public static bool IsOfContext(string name) => IsId(name) || IsTime(name, OperationKind.Value);
}
