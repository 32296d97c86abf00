using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.AI.Exchanges.Sessions;

/// <summary>
/// The messages of a conversation as its model reads them, numbered from 0. Each turn appends those that are new in its session, as a <see cref="Delta"/>
/// against the transcript, so their text is stored only there. Sessions and prompts refer to the numbers.
/// See docs/internals/decisions/0007-messages-are-stored-once.md.
/// </summary>
internal sealed class ConversationLog(TranscriptStore transcripts, PayloadStore payloads, StoreFormat format, AgentNetOptions options)
{
    private const string DeltaType = "delta";
    private const byte Separator = (byte)'\n';

    public static bool IsDelta(Payload? payload) => payload?.ContentType == DeltaType;

    /// <summary>Whether the next turn uses the log. Programs of 0.2 read the messages in the session, so a setting decides.</summary>
    public bool TryUse(IReadOnlyList<ConversationTurn> turns) =>
        turns is [.., { LogLength: > 0 }] || (options.CompactConversations == true && format.TryUse(Feature.ConversationLog));

    /// <summary>Stores the content of a turn. What the transcript lacks, or has in the words of another attempt, stays in the turn.</summary>
    /// <param name="position">The position of its exchange.</param>
    /// <param name="added">The messages that it appends.</param>
    public async Task<(Payload Input, Payload Output, Payload? Messages)> SaveAsync(
        string conversation, long position, ReadOnlyMemory<byte> input, byte[] output, IReadOnlyList<LoggedMessage> added, CancellationToken cancellationToken)
    {
        var sources = await transcripts.ReadContentAsync(conversation, position, position, cancellationToken);
        var delta = new Delta(position, sources.GetValueOrDefault(position, []));
        using var lines = new MemoryStream();
        foreach (var message in added)
        {
            if (lines.Length > 0) lines.WriteByte(Separator);
            lines.Write(message.Json);
        }

        return (await SaveOneAsync(input), await SaveOneAsync(output), added.Count == 0 ? null : await SaveOneAsync(lines.ToArray()));

        async Task<Payload> SaveOneAsync(ReadOnlyMemory<byte> content)
        {
            var shorter = delta.Write(content.Span);
            if (shorter.Length + DeltaType.Length >= content.Length) return await payloads.SaveMemoryAsync(conversation, content, cancellationToken);

            var payload = await payloads.SaveMemoryAsync(conversation, shorter, cancellationToken);
            payload.ContentType = DeltaType;
            return payload;
        }
    }

    /// <summary>Reads any payload, also the input or output of a turn.</summary>
    public async Task<ReadOnlyMemory<byte>> ReadAsync(string conversation, Payload? payload, CancellationToken cancellationToken) =>
        (await ReadAllAsync(conversation, [payload], cancellationToken))[0];

    /// <summary>Reads messages of the log as it is after these turns. It takes one query for each run of turns that have them.</summary>
    public async Task<List<LoggedMessage>> ReadMessagesAsync(
        string conversation, IReadOnlyList<ConversationTurn> turns, IReadOnlySet<int> numbers, CancellationToken cancellationToken)
    {
        List<LoggedMessage> messages = [];
        foreach (var run in FindRuns(turns, numbers))
        {
            var contents = await ReadAllAsync(conversation, run.ConvertAll(Payload? (one) => one.Messages), cancellationToken);
            foreach (var (index, content) in contents.Index())
            {
                var number = run[index].First;
                foreach (var line in content.Span.Split(Separator))
                {
                    if (numbers.Contains(number)) messages.Add(new LoggedMessage(number, content[line].ToArray()));
                    number++;
                }
            }
        }

        return messages.Count == numbers.Count ? messages : throw Missing(conversation);
    }

    private static PermanentTaskException Missing(string conversation) => new(
        "payload-missing", $"Messages of '{conversation}' are no longer in the store. Restore a backup, or begin anew with: agentnet forget {conversation}");

    /// <summary>A turn continues the last one that its attempt has known. That is not the one before it if a cancelled turn has ended late.</summary>
    private static List<List<(int First, Payload Messages)>> FindRuns(IReadOnlyList<ConversationTurn> turns, IReadOnlySet<int> numbers)
    {
        List<List<(int, Payload)>> runs = [[]];
        for (var count = numbers.Count == 0 ? 0 : turns.Count; count > 0; count = turns[count - 1].EarlierTurns)
        {
            if (turns[count - 1] is not { Messages: { } messages } turn) continue;

            var first = turn.EarlierTurns == 0 ? 0 : turns[turn.EarlierTurns - 1].LogLength;
            if (Enumerable.Range(first, turn.LogLength - first).Any(numbers.Contains)) runs[^1].Add((first, messages));
            else if (runs[^1].Count > 0) runs.Add([]);
        }

        return runs.FindAll(run => run.Count > 0);
    }

    private async Task<List<ReadOnlyMemory<byte>>> ReadAllAsync(string conversation, List<Payload?> all, CancellationToken cancellationToken)
    {
        List<ReadOnlyMemory<byte>> contents = [];
        foreach (var payload in all) contents.Add(await payloads.ReadAsync(payload, cancellationToken));

        var deltas = contents.Index().Where(one => IsDelta(all[one.Index])).Select(one => (one.Index, Position: Delta.SourceOf(one.Item))).ToList();
        if (deltas.Count == 0) return contents;

        var sources = await transcripts.ReadContentAsync(conversation, deltas.Min(one => one.Position), deltas.Max(one => one.Position), cancellationToken);
        foreach (var (index, position) in deltas)
            contents[index] = Delta.Read(contents[index], sources.GetValueOrDefault(position, [])) ?? throw Missing(conversation);
        return contents;
    }
}
