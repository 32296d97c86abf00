using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Persistence;
using Akka.Persistence.Sql.Snapshot;

namespace AgentNet.Storage;

/// <summary>
/// The snapshot plugin of agents. It offers an agent its events together with its snapshot, so that a recovery takes one round trip. With
/// Akka.Persistence.Sql it takes up to six, and each message to an idle thread waits for them.
/// </summary>
internal class AgentSnapshots(Config config) : SqlSnapshotStore(config)
{
    private readonly AgentJournal _agents = DependencyResolver.For(Context.System).Resolver.GetService<AgentJournal>();
    private readonly bool _isOfAgents = AgentPlugins.IsOfAgents(Context.Self);

    protected ExtendedActorSystem System { get; } = (ExtendedActorSystem)Context.System;

    /// <inheritdoc/>
    protected override async Task<SelectedSnapshot?> LoadAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        if (!_isOfAgents || !persistenceId.StartsWith(SystemNames.AgentJournalPrefix, StringComparison.Ordinal))
            return await base.LoadAsync(persistenceId, criteria, cancellationToken);

        return await _agents.ReadAsync(persistenceId, System.Serialization).WaitAsync(cancellationToken) is { } stored
            ? new SelectedSnapshot(new SnapshotMetadata(persistenceId, stored.LastSequenceNr, DateTime.MinValue), stored)
            : null;
    }
}
