using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Exchanges;

/// <summary>
/// Copies the undos of keyed members into the transcript of their team, which shows their calls. The team may still be writing when a member undoes its
/// work, so the member only leaves a link to its own transcript. The first reader after the team's end follows it, even if their tasks have expired.
/// </summary>
internal static class MemberUndos
{
    /// <summary>Links the exchange of a member to that of its team, and so on up, since a team may be a member too.</summary>
    public static async Task LinkAsync(TaskInfo member, ExchangeServices exchanges, CancellationToken stop)
    {
        while (member.Request.ParentId is not "" and var id && await exchanges.Tasks.FindAsync(new FindTasks { Ids = { id }, Limit = 1 }, stop) is [var team])
        {
            await exchanges.Store.AddMemberAsync(ExchangeAddress.Of(team), ExchangeAddress.Of(member), stop);
            member = team;
        }
    }

    /// <summary>Returns the entries of an exchange that has ended, with these undos.</summary>
    public static async Task<List<TranscriptEntry>> AddToAsync(
        List<TranscriptEntry> entries, ExchangeAddress team, TranscriptStore store, CancellationToken stop)
    {
        if (entries is [] or [.., { IsLast: true }] || !entries.Exists(entry => entry.Messages is [{ AuthorName: not null }])) return entries;
        if (!ExchangeCalls.Of(entries).HasEffects) return entries;

        foreach (var member in await store.ReadMembersAsync(team, stop))
        {
            var ofMember = await ReadAsync(member, store, stop);

            // Another reader may take the same index, so each note is looked for again.
            while (FindUnnoted(entries, ofMember) is { } call)
            {
                var note = new TranscriptEntry([]) { Call = new CallNote(call.Key) { IsUndone = true }, AfterTurn = entries[^1].AfterTurn };
                await store.AddAsync(team.Owner, team.Position, entries.Count, note, stop);
                var stored = await store.ReadAsync(team.Owner, team.Position, 0, stop);

                // The conversation was forgotten meanwhile.
                if (stored.Count <= entries.Count) return entries;
                entries = stored;
            }
        }

        return entries;
    }

    public static async Task<List<TranscriptEntry>> ReadAsync(ExchangeAddress team, TranscriptStore store, CancellationToken stop) =>
        await AddToAsync(await store.ReadAsync(team.Owner, team.Position, 0, stop), team, store, stop);

    /// <summary>The team has given each call another id, but has kept the id of its message, and its position there.</summary>
    private static ExchangeCall? FindUnnoted(List<TranscriptEntry> ofTeam, List<TranscriptEntry> ofMember)
    {
        var shown = ExchangeCalls.Of(ofTeam).All.Where(call => call.Entry is not null)
            .ToLookup(call => ofTeam[call.Entry!.Value].Messages[0].MessageId?.Replace(ExchangeServices.RepeatedMessage, "", StringComparison.Ordinal));
        return (
            from message in ExchangeCalls.Of(ofMember).All.Where(call => call.Entry is not null).GroupBy(call => call.Entry!.Value)
            from pair in message.Zip(shown[ExchangeServices.MessageIdOf(ofMember[0].TaskId!, message.Key)], (made, copy) => (Made: made, Copy: copy))
            where pair.Made.IsUndone && !pair.Copy.IsUndone
            select pair.Copy).FirstOrDefault();
    }
}
