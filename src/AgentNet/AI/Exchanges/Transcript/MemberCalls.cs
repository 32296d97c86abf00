using AgentNet.Messages;

namespace AgentNet.AI.Exchanges.Transcript;

/// <summary>
/// Completes the transcript of a team from those of its keyed members. A team copies their calls only while it runs, so its transcript lacks what they
/// have done during its sleep or after its end. The team may still be writing, so a member only leaves a link, which outlasts their tasks.
/// </summary>
internal static class MemberCalls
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

    /// <summary>Returns the entries of an exchange, followed by those that it lacks. Only undos are stored, so that they outlast the members.</summary>
    /// <param name="hasEnded">Whether the task of the exchange has ended. Nothing is stored before that.</param>
    public static async Task<List<TranscriptEntry>> AddToAsync(
        List<TranscriptEntry> entries, ExchangeAddress team, bool hasEnded, TranscriptStore store, CancellationToken stop)
    {
        if (entries is [] or [.., { IsLast: true }]) return entries;

        List<List<TranscriptEntry>> members = [];
        foreach (var member in await store.ReadMembersAsync(team, stop))
        {
            // A member may still be writing after the end of its team.
            if (await ReadAsync(member, hasEnded: false, store, stop) is [_, ..] ofMember) members.Add(ofMember);
        }

        if (hasEnded)
            foreach (var ofMember in members) entries = await StoreUndosAsync(entries, ofMember, team, store, stop);
        return [.. entries, .. members.Where(ofMember => ofMember[0].SharesCalls == true).SelectMany(one => new MemberCopy(entries, one).FindMissing())];
    }

    public static async Task<List<TranscriptEntry>> ReadAsync(ExchangeAddress team, bool hasEnded, TranscriptStore store, CancellationToken stop) =>
        await AddToAsync(await store.ReadAsync(team.Owner, team.Position, 0, stop), team, hasEnded, store, stop);

    /// <summary>Returns the untrusted sources that the members of a team had read, as their transcripts have them.</summary>
    /// <returns>Contains null for each member whose transcript is gone, or has no marks.</returns>
    public static async Task<List<string?>> ReadSourcesAsync(ExchangeAddress team, TranscriptStore store, CancellationToken stop)
    {
        List<string?> sources = [];
        foreach (var member in await store.ReadMembersAsync(team, stop))
        {
            var entries = await store.ReadAsync(member.Owner, member.Position, 0, stop);
            if (entries is [{ SharesCalls: not true }, ..]) continue;

            // Readers add the notes about undos, which have no text.
            var written = entries.Skip(1).Where(entry => entry.Call?.IsUndone != true).ToList();
            if (entries is [] || written.Exists(entry => entry.Untrusted is null)) sources.Add(null);
            sources.AddRange(written.SelectMany(entry => entry.Untrusted ?? []));
            sources.AddRange(await ReadSourcesAsync(member, store, stop));
        }

        return sources;
    }

    private static async Task<List<TranscriptEntry>> StoreUndosAsync(
        List<TranscriptEntry> entries, List<TranscriptEntry> ofMember, ExchangeAddress team, TranscriptStore store, CancellationToken stop)
    {
        // Another reader may take the same index, so each note is looked for again.
        while (new MemberCopy(entries, ofMember).FindUnnotedUndo() is { } call)
        {
            var note = new TranscriptEntry([]) { Call = new CallNote(call.Key) { IsUndone = true }, AfterTurn = entries[^1].AfterTurn };
            await store.AddAsync(team.Owner, team.Position, entries.Count, note, stop);
            var stored = await store.ReadAsync(team.Owner, team.Position, 0, stop);

            // The conversation was forgotten meanwhile.
            if (stored.Count <= entries.Count) break;
            entries = stored;
        }

        return entries;
    }
}
