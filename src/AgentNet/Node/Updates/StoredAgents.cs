using System.Collections.Concurrent;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Node.Updates;

/// <summary>Stands in for the actors of agents during a check. It reads their journals, and keeps new values only in memory.</summary>
internal sealed class StoredAgents(Database database)
{
    private const string Prefix = SystemNames.AgentJournalPrefix;
    private const string ConversationPattern = $"{Prefix}%@%";

    private readonly ConcurrentDictionary<(string AgentId, string Key), ValueRemembered> _changed = [];

    public async Task<AgentState> ReadAsync(string agentId)
    {
        // One statement, so that a cut of the journal happens entirely before or after it.
        var id = Prefix + agentId;
        var rows = await database.ReadRowsAsync(
            $"""
            SELECT sequence_number, 0, manifest, message FROM journal WHERE persistence_id = {id}
            UNION ALL SELECT sequence_number, 1, manifest, snapshot FROM snapshot WHERE persistence_id = {id} ORDER BY 1, 2
            """,
            row => (IsSnapshot: row.GetInt32(1) == 1, Type: row.GetValue(2) as string, Content: (byte[])row.GetValue(3)));
        var (state, snapshot) = (new AgentState(), rows.FindLastIndex(row => row.IsSnapshot));
        if (snapshot >= 0) state.Restore(AgentSnapshot.Parser.ParseFrom(rows[snapshot].Content));
        foreach (var (_, type, content) in rows.Skip(snapshot + 1))
        {
            if (type == nameof(ConversationTurn)) state.Apply(ConversationTurn.Parser.ParseFrom(content));
            else if (type == nameof(ValueRemembered)) state.Apply(ValueRemembered.Parser.ParseFrom(content));
        }

        return state;
    }

    /// <summary>Lists the conversations of all tenants. It reads the journal, since stores of earlier releases have no table of them.</summary>
    public async Task<List<string>> ListConversationsAsync(CancellationToken cancellationToken)
    {
        var ids = await database.ReadAsync(db => db.ReadListAsync<string>(
            $"SELECT DISTINCT persistence_id FROM journal WHERE persistence_id LIKE {ConversationPattern}", cancellationToken));
        return ids.ConvertAll(id => id[Prefix.Length..]);
    }

    public void Receive(object message, Action<object> answer)
    {
        switch (message)
        {
            case RecallValue recall:
                _ = RecallAsync(recall, answer);
                break;
            case RememberValue remember:
                answer(_changed[(remember.AgentId, remember.Key)] = new ValueRemembered { Key = remember.Key, Value = remember.Value });
                break;
            case RememberTurn remember:
                answer(remember.Turn);
                break;
            default:
                Refusals.RefuseMessage(message, answer);
                break;
        }
    }

    private async Task RecallAsync(RecallValue recall, Action<object> answer)
    {
        try
        {
            answer(_changed.GetValueOrDefault((recall.AgentId, recall.Key))
                ?? new ValueRemembered { Key = recall.Key, Value = (await ReadAsync(recall.AgentId)).Find(recall.Key) });
        }
        catch (Exception error)
        {
            answer(new Status.Failure(error));
        }
    }
}
