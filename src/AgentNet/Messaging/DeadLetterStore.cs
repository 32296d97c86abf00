using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Sealing;
using AgentNet.Tenants;
using LinqToDB;
using LinqToDB.Async;

namespace AgentNet.Storage;

/// <summary>The dead letters of all nodes. They outlive the node that recorded them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DeadLetterStore(Database database, AgentNetOptions options, TimeProvider clock)
{
    // They are all read at once.
    private const int MaxCount = 1000;
    private const int MaxBytes = 16 << 20;

    /// <summary>Adds dead letters or replaces those with the same id, and deletes the oldest where there are too many.</summary>
    public Task SaveAsync(IEnumerable<DeadLetter> letters, CancellationToken cancellationToken = default)
    {
        var expired = (clock.GetUtcNow() - options.Tasks.Retention).ToUnixTimeMilliseconds();
        return database.WriteAsync(
        [
            .. letters.Select(letter => Insert(database.Seal?.Texts?.Seal(letter) ?? letter)),
            $"""
            DELETE FROM dead_letters WHERE at < {expired} OR id IN (
                SELECT id FROM (
                    SELECT id, ROW_NUMBER() OVER newest AS number, SUM(LENGTH(content)) OVER newest AS size
                    FROM dead_letters WINDOW newest AS (ORDER BY at DESC, id)) letters
                WHERE number > {MaxCount} OR size > {MaxBytes})
            """,
        ], cancellationToken);
    }

    /// <summary>The newest first.</summary>
    public async Task<List<DeadLetter>> ReadAsync(CancellationToken cancellationToken = default)
    {
        var contents = await database.ReadAsync(db =>
            db.GetTable<DeadLetterRow>().OrderByDescending(row => row.At).ThenBy(row => row.Id).Select(row => row.Content).ToListAsync(cancellationToken));
        return contents.ConvertAll(content => TextSeal.Open(DeadLetter.Parser.ParseFrom(content)));
    }

    /// <summary>Deletes these, unless they were recorded again meanwhile. Returns how many there were.</summary>
    public Task<int> DeleteAsync(IEnumerable<DeadLetter> letters, CancellationToken cancellationToken = default) =>
        database.WriteAsync([.. letters.Select(letter => (Statement)$"DELETE FROM dead_letters WHERE id = {letter.Id} AND at = {letter.At}")], cancellationToken);

    /// <summary>Deletes the dead letter with this id. Mostly there is none, and then nothing is written.</summary>
    internal async Task DeleteAsync(string id)
    {
        if (await database.ReadAsync(db => db.GetTable<DeadLetterRow>().AnyAsync(row => row.Id == id)))
            await database.WriteAsync([$"DELETE FROM dead_letters WHERE id = {id}"], CancellationToken.None);
    }

    internal async Task DeleteExpiredAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        var expired = (now - options.Tasks.Retention).ToUnixTimeMilliseconds();
        if (await database.ReadAsync(db => db.GetTable<DeadLetterRow>().AnyAsync(row => row.At < expired, cancellationToken)))
            await database.WriteAsync([$"DELETE FROM dead_letters WHERE at < {expired}"], cancellationToken);
    }

    // The names are for deleting a conversation, and a client names the sender without its tenant. PostgreSQL has no place for U+0000.
    private static string NameOf(DeadLetter letter, string agentId) => TenantId.AddToAgent(letter.Message.Tenant, agentId).Replace("\0", "");

    private static Statement Insert(DeadLetter letter) =>
        $"""
        INSERT INTO dead_letters(id, at, agent, sender, content)
        VALUES ({letter.Id}, {letter.At}, {NameOf(letter, letter.Message.AgentId)}, {NameOf(letter, letter.Message.Sender)}, {letter.ToByteArray()})
        ON CONFLICT (id) DO UPDATE SET at = excluded.at, agent = excluded.agent, sender = excluded.sender, content = excluded.content
        """;
}
