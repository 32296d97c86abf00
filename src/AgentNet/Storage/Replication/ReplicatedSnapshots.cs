using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Persistence;

namespace AgentNet.Storage.Replication;

/// <summary>The snapshot plugin of a replicated store. It reads like that of Akka.Persistence.Sql, but all nodes have to make each change.</summary>
internal sealed class ReplicatedSnapshots(Config config) : AgentSnapshots(config)
{
    private readonly Database _database = DependencyResolver.For(Context.System).Resolver.GetService<Database>();

    /// <inheritdoc/>
    protected override async Task<SelectedSnapshot?> LoadAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        await _database.CatchUpAsync(cancellationToken);
        return await base.LoadAsync(persistenceId, criteria, cancellationToken);
    }

    /// <inheritdoc/>
    protected override Task SaveAsync(SnapshotMetadata metadata, object snapshot, CancellationToken cancellationToken)
    {
        var (content, manifest, serializer) = System.Write(snapshot);
        return _database.WriteAsync(
            [
                $"""
                INSERT OR REPLACE INTO snapshot(persistence_id, sequence_number, created, snapshot, manifest, serializer_id)
                VALUES ({metadata.PersistenceId}, {metadata.SequenceNr}, {metadata.Timestamp.Ticks}, {content}, {manifest}, {serializer})
                """,
            ], cancellationToken);
    }

    /// <inheritdoc/>
    protected override Task DeleteAsync(SnapshotMetadata metadata, CancellationToken cancellationToken) => _database.WriteAsync(
        [$"DELETE FROM snapshot WHERE persistence_id = {metadata.PersistenceId} AND sequence_number = {metadata.SequenceNr}"], cancellationToken);

    /// <inheritdoc/>
    protected override Task DeleteAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken) => _database.WriteAsync(
        [$"DELETE FROM snapshot WHERE persistence_id = {persistenceId} AND sequence_number <= {criteria.MaxSequenceNr} AND created <= {criteria.MaxTimeStamp.Ticks}"],
        cancellationToken);
}
