using AgentNet.People;

namespace AgentNet.Storage;

/// <summary>Forgets the signals of a person.</summary>
public sealed partial class SignalStore
{
    private const string Forgotten = "system forgotten";

    /// <summary>Returns what a signal keeps of the person whose work has sent it. Empty if there is none.</summary>
    internal static string SenderOf(string tenant, string person) => person == "" ? "" : $"{tenant} {PersonId.MarkOf(person)}";

    /// <summary>
    /// Deletes the content, name and key of the signals that a person's work has sent or taken, and of those that have woken only their tasks. The
    /// rows stay until they expire, so that a sender which repeats its request does not bring the content back.
    /// </summary>
    internal async Task ForgetAsync(string tenant, string person, IReadOnlySet<string> taskIds, CancellationToken cancellationToken)
    {
        // Forgetting is rare, and an index for it would cost every signal a write.
        var sender = SenderOf(tenant, person);
        var ids = await _database.ReadAsync(db => db.ReadListAsync<string>($"SELECT id FROM signals WHERE sender = {sender}", cancellationToken));
        foreach (var some in taskIds.Chunk(DeletedAtOnce))
        {
            ids.AddRange(await _database.ReadAsync(db => db.ReadListAsync<string>(
                $"""
                SELECT id FROM signals WHERE taken_by IN ({some}) OR (taken_by = '' AND for_all = 0 AND woken_task IN ({some})
                    AND NOT EXISTS (SELECT 1 FROM signal_waits WHERE signal_waits.topic = signals.topic))
                """,
                cancellationToken)));
        }

        foreach (var some in ids.Distinct().Chunk(DeletedAtOnce))
        {
            await _database.WriteAsync(
                [
                    $"UPDATE signals SET topic = '', sender = '', woken_task = '', taken_by = {Forgotten} WHERE id IN ({some})",
                    $"DELETE FROM payloads WHERE owner IN ({some.Select(OwnerOf)})",
                ],
                cancellationToken);
        }
    }
}
