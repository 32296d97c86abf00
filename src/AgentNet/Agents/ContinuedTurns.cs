using AgentNet.Messages;

namespace AgentNet.Agents;

internal static class ContinuedTurns
{
    /// <summary>Returns the number of turns that the turn at this index continues. One that replaces an exchange skips that.</summary>
    public static int CountContinued(this IReadOnlyList<ConversationTurn> turns, int index) => turns[index].IsRewound ? turns[index].EarlierTurns : index;
}
