using System.Data.Common;
using AgentNet.Messages;
using AgentNet.Replication;
using Akka.DistributedData;

namespace AgentNet.State;

/// <summary>Writes that succeed only if the key has not changed since it was read: for locks, leaders and quotas.</summary>
public sealed partial class SharedState
{
    /// <summary>
    /// Writes a value if the key still has this <see cref="StateEntry.Version"/>, or, for 0, if it does not exist. Of several callers on any
    /// nodes, exactly one succeeds: the database decides. The key is durable from then on.
    /// </summary>
    /// <returns>The new version; null if another caller has written the key since.</returns>
    public Task<long?> TrySetAsync<T>(string key, T value, long ifVersion, CancellationToken cancellationToken = default) =>
        TryWriteAsync(key, ToJson(key, value), ifVersion, cancellationToken);

    /// <summary>Deletes a key if it still has this version. Returns whether it did.</summary>
    public async Task<bool> TryDeleteAsync(string key, long ifVersion, CancellationToken cancellationToken = default) =>
        await TryWriteAsync(key, null, ifVersion, cancellationToken) is not null;

    private async Task<long?> TryWriteAsync(string key, ByteString? value, long ifVersion, CancellationToken cancellationToken)
    {
        var id = CheckWritable(key);
        var place = BucketKey<StateBucket>.For(id);
        var known = await ReadAsync(place, StateConsistency.Majority, cancellationToken);
        try
        {
            while (true)
            {
                // A writer may have died after it wrote to the database, and before it updated the nodes.
                var content = await store.FindValueAsync(id, known, cancellationToken);
                var stored = content is null ? null : StateField.Parser.ParseFrom(content);
                var current = stored is null ? known : known.MergeField(stored);
                var entry = StateEntry.Of(key, current.Find(id));
                CheckKind(entry, key, StateKind.Value);
                if ((entry?.Version ?? 0) != ifVersion)
                {
                    if (stored is not null) await SpreadAsync(place, stored);
                    return null;
                }

                var next = current.With(id, StateKind.Value, "", value, _node, clock.GetUtcNow(), isDurable: true, _writer);
                CheckRoom(next, key);
                var field = next.FindValue(id);
                if (!await store.TryReplaceValueAsync(field, content, cancellationToken)) continue;

                await SpreadAsync(place, field);
                return field.Versions.Max(version => version.Written.Version);
            }
        }
        catch (DbException)
        {
            throw new AgentNetException("state-unconfirmed", $"The database, which decides conditional writes, does not answer. Read '{key}' before you try again: it may have been written.");
        }
    }

    /// <summary>Adds what the database has: conditional writes take effect there before the nodes learn of them.</summary>
    private async Task<StateBucket> AddStoredAsync(StateBucket known, string id, CancellationToken cancellationToken)
    {
        try
        {
            return await store.FindValueAsync(id, known, cancellationToken) is { } content
                ? known.MergeField(StateField.Parser.ParseFrom(content))
                : known;
        }
        catch (DbException away)
        {
            throw new AgentNetException("state-unavailable", $"The database does not answer: {away.Message} Try again, or read what the nodes know with the consistency 'majority'.", away);
        }
    }

    /// <summary>Sends a field from the database to the nodes. Nodes that cannot be reached now receive it later.</summary>
    private Task SpreadAsync(BucketKey<StateBucket> place, StateField field) => AskAsync<IUpdateResponse>(
        Dsl.Update(place, StateBucket.Empty, new WriteMajority(Patience), bucket => bucket.MergeField(field)), CancellationToken.None);
}
