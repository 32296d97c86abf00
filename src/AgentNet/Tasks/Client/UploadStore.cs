using AgentNet.Caps;
using AgentNet.Common;
using AgentNet.Storage;

namespace AgentNet.Tasks.Client;

/// <summary>Stores the counts of <see cref="UploadQuota"/>. As a job, it deletes those of past periods.</summary>
internal sealed class UploadStore(Database database) : ILeaderJob
{
    public TimeSpan? Interval => TimeSpan.FromHours(1);

    public async Task<long> ReadAsync(UploadCount count, CancellationToken cancellationToken) =>
        await database.ReadAsync(db => db.ReadValueAsync<long?>(
            $"SELECT bytes FROM uploads WHERE cap = {count.Name} AND owner = {count.Owner} AND ends_at = {count.EndsAt}",
            cancellationToken)) ?? 0;

    /// <summary>Adds to all counts, or to none if one would exceed its cap.</summary>
    public async Task<bool> TryAddAsync(List<UploadCount> counts, long bytes, CancellationToken cancellationToken)
    {
        return await database.WriteAsync(counts.ConvertAll(Add), cancellationToken) != 0;

        Statement Add(UploadCount count) => Statement.MustChange($"""
            INSERT INTO uploads(cap, owner, ends_at, bytes) VALUES ({count.Name}, {count.Owner}, {count.EndsAt}, {bytes})
            ON CONFLICT (cap, owner, ends_at) DO UPDATE SET bytes = uploads.bytes + excluded.bytes
            WHERE uploads.bytes + excluded.bytes <= {count.Cap.Options.UploadBytes!.Value}
            """);
    }

    public Task SubtractAsync(List<UploadCount> counts, long bytes, CancellationToken cancellationToken) => database.WriteAsync(
        counts.ConvertAll(count =>
            (Statement)$"UPDATE uploads SET bytes = bytes - {bytes} WHERE cap = {count.Name} AND owner = {count.Owner} AND ends_at = {count.EndsAt}"),
        cancellationToken);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (await database.GetExpiryTimeAsync(cancellationToken) is { } now)
            await database.WriteAsync([$"DELETE FROM uploads WHERE ends_at < {now.ToUnixTimeMilliseconds()}"], cancellationToken);
    }
}

/// <summary>Names a row of the table: what one person, one tenant or the network has uploaded in the current period of a cap.</summary>
internal sealed record UploadCount(Cap Cap, string Name, string Owner, long EndsAt);
