using AgentNet.People;
using AgentNet.Sealing;
using AgentNet.Storage;

namespace AgentNet.Tasks.People;

/// <summary>
/// Stores the secrets of a person's accounts as payloads, and only encrypted. A change names the row that it replaces. No two encryptions are equal, so
/// of several nodes only one succeeds, and none brings back what was deleted meanwhile.
/// </summary>
internal sealed class AccountStore(Database database, PayloadSeal seal, StoreFormat format)
{
    public static Statement DeleteAll(string tenant, string person) => $"DELETE FROM payloads WHERE owner = {OwnerOf(tenant, person)}";

    public async Task<Row?> FindAsync(string tenant, string person, string name, CancellationToken cancellationToken)
    {
        var owner = OwnerOf(tenant, person);
        var content = await database.ReadAsync(db => db.ReadValueAsync<byte[]?>(
            $"SELECT content FROM payloads WHERE owner = {owner} AND hash = {name}", cancellationToken));
        return content is null ? null : new Row(owner, name, content);
    }

    /// <summary>Returns a row that is not stored yet.</summary>
    public Row Create<T>(string tenant, string person, string name, T value)
    {
        format.Require(Feature.AccessTokens);
        var owner = OwnerOf(tenant, person);
        var content = seal.TrySeal(owner, JsonSerializer.SerializeToUtf8Bytes(value))
            ?? throw new AgentNetException("payload-sealed", "Tokens are only stored encrypted, and a node has no key. Set AgentNet:Seal:Keys on all nodes.");
        return new Row(owner, name, content);
    }

    public Task SaveAsync(Row row, CancellationToken cancellationToken) => database.WriteAsync([Save(row)], cancellationToken);

    /// <summary>Deletes a row and stores another one, unless the first has changed since it was read.</summary>
    public async Task<bool> TryReplaceAsync(Row old, Row? row, CancellationToken cancellationToken)
    {
        // On PostgreSQL, a concurrent statement would miss a row that is deleted and inserted again.
        Statement change = old.Name == row?.Name
            ? (Statement)$"UPDATE payloads SET content = {row.Content} WHERE owner = {old.Owner} AND hash = {old.Name} AND content = {old.Content}"
            : $"DELETE FROM payloads WHERE owner = {old.Owner} AND hash = {old.Name} AND content = {old.Content}";
        Statement.MustChange(change);
        return await database.WriteAsync(row is null || row.Name == old.Name ? [change] : [change, Save(row)], cancellationToken) > 0;
    }

    public Task DeleteAsync(string tenant, string person, IEnumerable<string> names, CancellationToken cancellationToken) =>
        database.WriteAsync([$"DELETE FROM payloads WHERE owner = {OwnerOf(tenant, person)} AND hash IN ({names})"], cancellationToken);

    private static string OwnerOf(string tenant, string person) => $"{SystemNames.AccountOwnerPrefix}{tenant} {PersonId.MarkOf(person)}";

    private static Statement Save(Row row) =>
        $"""
        INSERT INTO payloads(owner, hash, content) VALUES ({row.Owner}, {row.Name}, {row.Content})
        ON CONFLICT (owner, hash) DO UPDATE SET content = excluded.content
        """;

    internal sealed record Row(string Owner, string Name, byte[] Content)
    {
        public T Read<T>() => JsonSerializer.Deserialize<T>(PayloadStore.Open(Owner, Content))!;
    }
}
