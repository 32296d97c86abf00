namespace AgentNet.Diagnosis;

/// <summary>How much a finding matters.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public enum FindingLevel
{
    /// <summary>Good to know. Nothing is wrong.</summary>
    Hint,

    /// <summary>The network works, but something needs attention.</summary>
    Warning,

    /// <summary>Tasks cannot be accepted or done.</summary>
    Wrong,
}
