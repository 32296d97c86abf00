namespace AgentNet;

/// <summary>A part of an answer that is still being written.</summary>
/// <param name="StartsOver">
/// Whether the answer begins again with this part, because another agent has taken over. Discard all earlier parts.
/// </param>
public readonly record struct ChatPart(string Text, bool StartsOver = false)
{
    /// <summary>The member of a team that has written it; null for a single agent.</summary>
    public string? Member { get; init; }

    public override string ToString() => Text;
}
