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
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(20);

    private readonly AgentJournal _agents = DependencyResolver.For(Context.System).Resolver.GetService<AgentJournal>();
    private readonly bool _isOfAgents = AgentPlugins.IsOfAgents(Context.Self);
    private Task? _journalStart;

    protected ExtendedActorSystem System { get; } = (ExtendedActorSystem)Context.System;

    /// <inheritdoc/>
    protected override async Task<SelectedSnapshot?> LoadAsync(string persistenceId, SnapshotSelectionCriteria criteria, CancellationToken cancellationToken)
    {
        if (!_isOfAgents || !persistenceId.StartsWith(SystemNames.AgentJournalPrefix, StringComparison.Ordinal))
            return await base.LoadAsync(persistenceId, criteria, cancellationToken);

        if (_journalStart is not { IsFaulted: false }) _journalStart = WaitForJournalAsync();
        await _journalStart.WaitAsync(cancellationToken);
        return await _agents.ReadAsync(persistenceId, System.Serialization).WaitAsync(cancellationToken) is { } stored
            ? new SelectedSnapshot(new SnapshotMetadata(persistenceId, stored.LastSequenceNr, DateTime.MinValue), stored)
            : null;
    }

    /// <summary>In a new store, the journal plugin creates its table before it answers.</summary>
    private async Task WaitForJournalAsync() => await Persistence.Instance.Apply(System).JournalFor($"akka.persistence.journal.{AgentPlugins.Name}")
        .Ask<object>(asker => new ReplayMessages(1, 0, 0, SystemNames.AgentJournalPrefix, asker), StartTimeout, CancellationToken.None);
}
