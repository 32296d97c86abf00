using AgentNet.People;
using AgentNet.Tenants;
using LinqToDB.Data;

namespace AgentNet.Storage;

/// <summary>Reads the table "conversations". A row counts only while the journal has its conversation, since earlier releases delete it only there.</summary>
public sealed partial class ConversationStore
{
    // With EXISTS or an equality, PostgreSQL may prefer to read the whole journal, most of whose rows have the same id.
    // It also expects that almost no row meets an equality, and would check all conversations to fill one page.
    private static readonly SqlPart IsInJournal = new($"""
        CASE (SELECT MIN(persistence_id) FROM journal WHERE persistence_id >= '{Prefix}' || conversations.id)
            WHEN '{Prefix}' || conversations.id THEN 1 ELSE 0 END <> 0
        """);

    /// <summary>See <see cref="Agents.ConversationClient.FindAsync"/>.</summary>
    public async Task<IReadOnlyList<(string Id, DateTimeOffset LastAt)>> FindAsync(
        string agent, string after, DateTimeOffset? before, int limit, CancellationToken cancellationToken = default)
    {
        await CatchUpAsync(cancellationToken);
        return await FindAsync(agent, after, before, limit, owner: "", cancellationToken);
    }

    /// <param name="owner">The beginning of all names of a tenant or a person, such as "@acme~"; empty for all conversations.</param>
    internal Task<List<(string Id, DateTimeOffset LastAt)>> FindAsync(
        string agent, string after, DateTimeOffset? before, int limit, string owner, CancellationToken cancellationToken)
    {
        // The sum keeps the database from choosing an index by time.
        var only = new Filter(agent, owner);
        return ListAsync(db => db.ReadListAsync<ConversationRow>(
            $"""
            SELECT id, last_at FROM conversations
            WHERE {only.PoolIs} {agent} AND {only.TenantIs} {only.Tenant} AND {only.PersonIs} {only.Person}
                AND id > {after} AND last_at + 0 < {before?.UtcTicks ?? long.MaxValue} AND {IsInJournal}
            ORDER BY id LIMIT {limit}
            """,
            cancellationToken));
    }

    /// <summary>Lists the conversations that come after this one, newest first.</summary>
    /// <inheritdoc cref="FindAsync(string, string, DateTimeOffset?, int, string, CancellationToken)"/>
    internal Task<List<(string Id, DateTimeOffset LastAt)>> FindNewestAsync(
        string agent, (string Id, DateTimeOffset LastAt) after, int limit, string owner, CancellationToken cancellationToken)
    {
        var (only, ticks) = (new Filter(agent, owner), after.LastAt.UtcTicks);
        return ListAsync(db => db.ReadListAsync<ConversationRow>(
            $"""
            SELECT id, last_at FROM conversations
            WHERE {only.PoolIs} {agent} AND {only.TenantIs} {only.Tenant} AND {only.PersonIs} {only.Person}
                AND last_at <= {ticks} AND (last_at < {ticks} OR id < {after.Id}) AND {IsInJournal}
            ORDER BY last_at DESC, id DESC LIMIT {limit}
            """,
            cancellationToken));
    }

    /// <param name="suffix">From <see cref="Agents.ConversationClient.MemberSuffixOf"/>.</param>
    internal Task<List<string>> FindMembersAsync(string suffix, CancellationToken cancellationToken) => database.ReadAsync(db =>
        db.ReadListAsync<string>($"SELECT id FROM conversations WHERE member_of = {suffix} AND member_of <> ''", cancellationToken));

    /// <summary>Returns the conversations that tenants have under this name, such as "writer@acme~alice" for "writer@alice".</summary>
    internal Task<List<string>> FindOfTenantsAsync(string conversation, CancellationToken cancellationToken)
    {
        // It reads one row of each tenant.
        var name = conversation.IndexOf('@') + 1;
        return database.ReadAsync(db => db.ReadListAsync<string>(
            $"""
            WITH RECURSIVE tenants(name) AS (
                SELECT MIN(tenant) FROM conversations WHERE tenant <> ''
                UNION ALL SELECT (SELECT MIN(tenant) FROM conversations WHERE tenant > name AND tenant <> '') FROM tenants WHERE name IS NOT NULL)
            SELECT id FROM conversations WHERE id IN (SELECT {conversation[..name]} || name || {"~" + conversation[name..]} FROM tenants) AND {IsInJournal}
            """,
            cancellationToken));
    }

    private async Task<List<(string Id, DateTimeOffset LastAt)>> ListAsync(Func<DataConnection, Task<List<ConversationRow>>> query) =>
        (await database.ReadAsync(query)).ConvertAll(row => (row.Id, new DateTimeOffset(row.LastAt, TimeSpan.Zero)));

    /// <summary>The left sides of conditions. Only the narrowest one can use an index, and one that is not wanted compares two empty texts.</summary>
    private sealed class Filter(string pool, string owner)
    {
        public string Tenant => TenantId.TenantOf(owner);

        public string Person => PersonId.FindInAgent(owner);

        public SqlPart PoolIs => new(pool == "" ? "'' =" : owner == "" ? "pool =" : "pool || '' =");

        public SqlPart TenantIs => new(owner == "" ? "'' =" : Person == "" ? "tenant <> '' AND tenant =" : "tenant || '' =");

        public SqlPart PersonIs => new(Person == "" ? "'' =" : "person <> '' AND person =");
    }
}
