namespace AgentNet.Storage;

/// <summary>
/// Stores what nodes have learned about connected servers: their tools and their OAuth providers. Neither is secret, and both must outlive the keys of
/// the store, so they are not encrypted.
/// </summary>
internal sealed class ConnectionStore(Database database)
{
    private const string Owner = SystemNames.ConnectionsOwner;

    public Task<byte[]?> FindAsync(string name, CancellationToken cancellationToken) => database.ReadAsync(
        db => db.ReadValueAsync<byte[]?>($"SELECT content FROM payloads WHERE owner = {Owner} AND hash = {name}", cancellationToken));

    /// <summary>Does nothing if the name exists, so the first of several nodes wins.</summary>
    public Task AddAsync(string name, byte[] content, CancellationToken cancellationToken) => database.WriteAsync(
        [$"INSERT INTO payloads(owner, hash, content) VALUES ({Owner}, {name}, {content}) ON CONFLICT DO NOTHING"], cancellationToken);

    public Task SaveAsync(string name, byte[] content, CancellationToken cancellationToken) => database.WriteAsync(
        [
            $"""
            INSERT INTO payloads(owner, hash, content) VALUES ({Owner}, {name}, {content})
            ON CONFLICT (owner, hash) DO UPDATE SET content = excluded.content
            """,
        ],
        cancellationToken);
}
