using System.Collections.Immutable;
using AgentNet.Messages;
using AgentNet.Storage;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Persistence;
using Akka.Persistence.Sql.Journal;

namespace AgentNet.Tasks;

/// <summary>
/// The journal plugin of the coordinator. It differs from that of Akka.Persistence.Sql only in how it writes: every task waits for several of these
/// writes, and most of their time was not spent in the database.
/// </summary>
internal sealed class TurnJournal(Config config) : SqlWriteJournal(config)
{
    private readonly CoordinatorJournal _journal = DependencyResolver.For(Context.System).Resolver.GetService<CoordinatorJournal>();
    private Task _write = Task.CompletedTask;

    /// <inheritdoc/>
    public override async Task<long> ReadHighestSequenceNrAsync(string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        // The last write of a coordinator can outlive it.
        await _write.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return await base.ReadHighestSequenceNrAsync(persistenceId, fromSequenceNr, cancellationToken);
    }

    /// <inheritdoc/>
    protected override async Task<IImmutableList<Exception>> WriteMessagesAsync(IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        var turns = messages.SelectMany(write => (IImmutableList<IPersistentRepresentation>)write.Payload).Select(written => (Turn)written.Payload).ToList();
        await (_write = _journal.WriteAsync(turns, cancellationToken));

        // Akka's way to say that no event was rejected.
        return null!;
    }
}
