using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Exchanges;

/// <summary>
/// Copies the undos of keyed members into the transcript of their team, which shows their calls. The team no longer runs when its members undo their work,
/// so the first reader after its end does this.
/// </summary>
internal static class MemberUndos
{
    private const int MaxSubTasks = 1000;

    /// <summary>Returns the entries of an exchange with these undos.</summary>
    public static async Task<List<TranscriptEntry>> AddToAsync(
        List<TranscriptEntry> entries, TaskInfo? task, ExchangeServices exchanges, CancellationToken stop)
    {
        if (task is null || !IsUnfinished(task) || !entries.Exists(entry => entry.Messages is [{ AuthorName: not null }])) return entries;
        if (!ExchangeCalls.Of(entries).HasEffects) return entries;

        var owner = ExchangeServices.OwnerOf(task.Request);
        var subTasks = await exchanges.Tasks.FindAsync(new FindTasks { ParentId = task.Request.Id, Limit = MaxSubTasks }, stop);
        foreach (var subTask in subTasks.Where(IsUnfinished))
        {
            var ofMember = await ReadAsync(subTask, exchanges, stop);

            // Another reader may take the same index, so each note is looked for again.
            while (FindUnnoted(entries, ofMember) is { } call)
            {
                var note = new TranscriptEntry([]) { Call = new CallNote(call.Key) { IsUndone = true }, AfterTurn = entries[^1].AfterTurn };
                await exchanges.Store.AddAsync(owner, task.Number, entries.Count, note, stop);
                var stored = await exchanges.Store.ReadAsync(owner, task.Number, 0, stop);

                // The conversation was forgotten meanwhile.
                if (stored.Count <= entries.Count) return entries;
                entries = stored;
            }
        }

        return entries;
    }

    public static async Task<List<TranscriptEntry>> ReadAsync(TaskInfo task, ExchangeServices exchanges, CancellationToken stop) =>
        await AddToAsync(await exchanges.Store.ReadAsync(ExchangeServices.OwnerOf(task.Request), task.Number, 0, stop), task, exchanges, stop);

    private static bool IsUnfinished(TaskInfo task) => task is { EndedAt: > 0, State: not TaskState.Completed };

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
