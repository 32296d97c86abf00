namespace AgentNet;

/// <summary>
/// Makes a method a capability. Its parameters are an input, a <see cref="TaskContext"/> and a CancellationToken, each of them optional. It
/// returns the result, a Task with the result, or an IAsyncEnumerable, whose items clients can follow as they appear. The JSON Schemas of
/// input and result come from their types.
/// </summary>
[AttributeUsage(AttributeTargets.Method, Inherited = false)]
public sealed class CapabilityAttribute(string name) : Attribute
{
    public string Name { get; } = name;

    public string Description { get; init; } = "";

    /// <summary>The resources that each task needs on its node, such as "gpu=1" or "gpu=1,memory=4Gi". Nodes declare what they have in AgentNet:Resources.</summary>
    public string Needs { get; init; } = "";

    /// <summary>Whether it reads what outsiders can write, such as mail. Its tasks and their callers are then marked.</summary>
    public bool Untrusted { get; init; }
}
