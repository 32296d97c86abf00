namespace AgentNet.Signals;

/// <summary>A task that starts with each signal of a name, in the section "AgentNet:Triggers:NAME". Either <see cref="Capability"/> or <see cref="Workflow"/> says what it does.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TriggerOptions
{
    /// <summary>The name of the signals, such as "payment". They may have any key.</summary>
    public string Signal { get; set; } = "";

    /// <summary>The capability of the task that each signal starts. Set either this or <see cref="Workflow"/>.</summary>
    public string? Capability { get; set; }

    /// <summary>The name of a workflow that AgentNet includes, or the path of a workflow file on this node.</summary>
    public string? Workflow { get; set; }

    /// <summary>
    /// The fields of the input, such as Input:order=${inputs.key}. Values can be JSON. The inputs that they can refer to are the "id", "name", "key" and
    /// "content" of the signal. Without fields, the content of the signal is the input.
    /// </summary>
    public Dictionary<string, string> Input { get; set; } = [];
}
