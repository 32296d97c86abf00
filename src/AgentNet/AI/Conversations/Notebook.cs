using AgentNet.Agents;

namespace AgentNet.AI.Conversations;

/// <summary>All notes of one person. They are one payload, so that a change and its limits need one condition.</summary>
/// <param name="Calls">Hashes of the last calls that have changed a note. A call runs again if its node dies before its step is stored.</param>
internal sealed record Notebook(IReadOnlyList<PersonNote> Notes, IReadOnlyList<string> Calls)
{
    public static Notebook Empty { get; } = new([], []);
}
