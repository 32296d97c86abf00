using AgentNet.AI.Conversations;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Tasks.People;
using LinqToDB;
using LinqToDB.Async;
using LinqToDB.Data;

namespace AgentNet.Storage;

/// <summary>Finds the tasks of a person.</summary>
public sealed partial class ConversationStore
{
    /// <summary>Returns the ended tasks of a person, with all their sub-tasks.</summary>
    internal Task<List<string>> FindTasksOfPersonAsync(string tenant, string person, CancellationToken cancellationToken) => database.ReadAsync(async db =>
    {
        var own = await RowsOf(db, person).Where(row => row.Tenant == tenant).Select(row => row.Id).ToListAsync(cancellationToken);
        return await AddSubTasksAsync(db, own, cancellationToken);
    });

    /// <summary>Returns the tenants that have stored tasks of a person with this id.</summary>
    internal Task<List<string>> FindTenantsOfPersonAsync(string person, CancellationToken cancellationToken) =>
        database.ReadAsync(db => RowsOf(db, person).Where(row => row.Tenant != "").Select(row => row.Tenant).Distinct().ToListAsync(cancellationToken));

    /// <summary>Returns the people of these conversations, by one stored task of each. The joined text keeps the database from the index of people.</summary>
    internal Task<List<string>> FindPeopleAsync(IEnumerable<string> conversations, CancellationToken cancellationToken) => database.ReadAsync(db =>
        db.ReadListAsync<string>(
            $"""
            SELECT COALESCE((SELECT person FROM tasks WHERE agent = conversations.id AND agent LIKE '%@%' AND person || '' <> '' ORDER BY agent LIMIT 1), '')
            FROM conversations WHERE id IN ({conversations})
            """,
            cancellationToken));

    /// <summary>Deletes the dead letters of the messages that agents have sent for a person.</summary>
    internal async Task DeleteDeadLettersAsync(string tenant, string person, CancellationToken cancellationToken)
    {
        var all = await database.ReadAsync(db => db.GetTable<DeadLetterRow>().Select(row => row.Content).ToListAsync(cancellationToken));
        var own = all.Select(DeadLetter.Parser.ParseFrom).Where(letter => letter.Message.Tenant == tenant && letter.Message.Origin?.Person == person);
        foreach (var ids in own.Select(letter => letter.Id).Chunk(BatchSize))
            await database.WriteAsync([$"DELETE FROM dead_letters WHERE id IN ({ids})"], cancellationToken);
    }

    internal Task DeleteNotesAsync(string tenant, string person, CancellationToken cancellationToken) =>
        database.WriteAsync([$"DELETE FROM payloads WHERE owner = {NoteStore.OwnerOf(tenant, person)}"], cancellationToken);

    internal Task DeleteAccountsAsync(string tenant, string person, CancellationToken cancellationToken) =>
        database.WriteAsync([AccountStore.DeleteAll(tenant, person)], cancellationToken);

    // The second condition lets the database use the index, which has the same one.
    private static IQueryable<TaskRow> RowsOf(DataConnection db, string person) =>
        db.GetTable<TaskRow>().Where(row => row.Person == person && row.Person != "");

    private static async Task<List<string>> AddSubTasksAsync(DataConnection db, List<string> found, CancellationToken cancellationToken)
    {
        var known = found.ToHashSet();
        for (var next = 0; next < found.Count;)
        {
            var parents = found.GetRange(next, Math.Min(BatchSize, found.Count - next));
            next += parents.Count;
            var subTasks = db.GetTable<TaskRow>().Where(row => row.ParentId.In(parents) && row.ParentId != "").Select(row => row.Id);
            found.AddRange((await subTasks.ToListAsync(cancellationToken)).Where(known.Add));
        }

        return found;
    }
}
