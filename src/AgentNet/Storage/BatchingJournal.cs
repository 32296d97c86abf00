using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Data.Common;
using AgentNet.Common;
using Akka.Configuration;
using Akka.DependencyInjection;
using Akka.Persistence;
using Akka.Persistence.Sql.Journal;

namespace AgentNet.Storage;

/// <summary>
/// The default journal plugin. It writes the events of all agents that wait for each other with one statement, since each turn of a conversation
/// waits for such a write. Those of other actors are left to Akka.Persistence.Sql.
/// </summary>
internal class BatchingJournal : SqlWriteJournal
{
    private readonly ConcurrentDictionary<string, Task> _running = DependencyResolver.For(Context.System).Resolver.GetService<AgentJournal>().Writes;
    private readonly bool _isOfAgents = AgentPlugins.IsOfAgents(Context.Self);
    private readonly Batcher<Event[], DbException?> _writes;

    public BatchingJournal(Config config)
        : base(config) => _writes = new(WriteAllAsync, events => events.Sum(one => (long)one.Content.Length));

    protected Database Database { get; } = DependencyResolver.For(Context.System).Resolver.GetService<Database>();

    protected ExtendedActorSystem System { get; } = (ExtendedActorSystem)Context.System;

    /// <inheritdoc/>
    public override async Task<long> ReadHighestSequenceNrAsync(string persistenceId, long fromSequenceNr, CancellationToken cancellationToken)
    {
        // An agent has got its events from AgentSnapshots, unless a write has reached this plugin only since.
        if (_running.TryGetValue(persistenceId, out var write)) await write.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        else if (_isOfAgents && persistenceId.StartsWith(SystemNames.AgentJournalPrefix, StringComparison.Ordinal)) return fromSequenceNr;

        await Database.CatchUpAsync(cancellationToken);
        return await base.ReadHighestSequenceNrAsync(persistenceId, fromSequenceNr, cancellationToken);
    }

    /// <inheritdoc/>
    protected override Task<IImmutableList<Exception>> WriteMessagesAsync(IEnumerable<AtomicWrite> messages, CancellationToken cancellationToken)
    {
        var events = messages.SelectMany(write => (IImmutableList<IPersistentRepresentation>)write.Payload).ToList();
        var id = events[0].PersistenceId;
        var write = id.StartsWith(SystemNames.AgentJournalPrefix, StringComparison.Ordinal) && events.TrueForAll(written => written.Payload is IMessage)
            ? WriteOfAgentAsync(events)
            : TryWriteOfOther(events, cancellationToken);
        return write is null ? base.WriteMessagesAsync(messages, cancellationToken) : AwaitAsync(id, write);
    }

    /// <summary>Writes the events of an actor that is no agent. Returns null to leave that to Akka.Persistence.Sql.</summary>
    protected virtual Task? TryWriteOfOther(List<IPersistentRepresentation> events, CancellationToken cancellationToken) => null;

    private static Statement Insert(IEnumerable<Event> events, long now) =>
        $"""
        INSERT INTO journal(persistence_id, sequence_number, message, manifest, identifier, created, deleted, writer_uuid)
        VALUES {events.Select(object[] (one) => [one.Id, one.Number, one.Content, one.Manifest, one.Serializer, now, false, one.Writer])}
        """;

    private async Task<IImmutableList<Exception>> AwaitAsync(string id, Task write)
    {
        _running[id] = write;
        try
        {
            await write;
        }
        finally
        {
            _running.TryRemove(new(id, write));
        }

        // Akka's way to say that no event was rejected.
        return null!;
    }

    private async Task WriteOfAgentAsync(List<IPersistentRepresentation> events)
    {
        if (await _writes.SendAsync([.. events.Select(Serialize)], CancellationToken.None) is { } failure) throw failure;
    }

    /// <summary>Returns the failure of each write. An agent whose event is refused, since it runs on another node by now, does not stop the others.</summary>
    private async Task<DbException?[]> WriteAllAsync(List<Event[]> writes)
    {
        try
        {
            var now = DateTime.UtcNow.Ticks;
            var conversations = ConversationRow.Save(Database, writes.Select(events => (events[0].Id[SystemNames.AgentJournalPrefix.Length..], now)));
            await Database.WriteHereAsync([Insert(writes.SelectMany(events => events), now), .. conversations], CancellationToken.None);
            return new DbException?[writes.Count];
        }
        catch (DbException refused) when (refused.IsRefusal() && writes.Count > 1)
        {
            return [.. (await Task.WhenAll(writes.Select(write => WriteAllAsync([write])))).Select(failures => failures[0])];
        }
        catch (DbException failure)
        {
            return [.. writes.Select(_ => failure)];
        }
    }

    private Event Serialize(IPersistentRepresentation written)
    {
        var (content, manifest, serializer) = System.Write(written.Payload);
        return new Event(written.PersistenceId, written.SequenceNr, content, manifest, serializer, written.WriterGuid ?? "");
    }

    private sealed record Event(string Id, long Number, byte[] Content, string Manifest, int Serializer, string Writer);
}
