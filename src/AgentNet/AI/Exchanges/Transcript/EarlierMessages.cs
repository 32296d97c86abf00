using AgentNet.AI.Exchanges.Streaming;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges.Transcript;

/// <summary>
/// The messages that earlier attempts have stored, and that the replay has not passed yet. Only the answers of models keep their ids in a replay, so
/// other messages are recognized by their content.
/// </summary>
internal sealed class EarlierMessages(IEnumerable<TranscriptEntry> entries)
{
    private readonly List<(int Index, ChatMessage Message)> _left =
    [
        .. entries.Index().Skip(1).SelectMany(entry => entry.Item.Messages.Where(one => one.Role != ChatRole.Tool), (entry, one) => (entry.Index, one)),
    ];

    /// <summary>Whether a message that is being written may turn out to be stored already.</summary>
    /// <param name="stableId">Null unless the message has the same id in each attempt.</param>
    public bool MayHave(string? stableId, string? member, Draft draft) => _left.Exists(stored => stableId is null
        ? stored.Message.AuthorName == member && stored.Message.Text.StartsWith(draft.Text, StringComparison.Ordinal)
        : stored.Message.MessageId == stableId);

    /// <summary>Returns the index of the entry that has a message, or null. Each entry is returned once, since an agent may say the same twice.</summary>
    public int? Take(ChatMessage message, bool hasStableId)
    {
        var place = _left.FindIndex(stored => hasStableId ? stored.Message.MessageId == message.MessageId : AreAlike(stored.Message, message));
        if (place < 0) return null;

        var index = _left[place].Index;
        _left.RemoveAt(place);
        return index;
    }

    private static bool AreAlike(ChatMessage one, ChatMessage other) =>
        one.Role == other.Role && one.AuthorName == other.AuthorName && one.Text == other.Text && IdsIn(one).SequenceEqual(IdsIn(other));

    private static IEnumerable<string> IdsIn(ChatMessage message) =>
        message.Contents.Select(content => (content as FunctionCallContent)?.CallId ?? (content as HostedFileContent)?.FileId).OfType<string>();
}
