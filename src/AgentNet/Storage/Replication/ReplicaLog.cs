using DotNext.IO;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;

namespace AgentNet.Storage.Replication;

/// <summary>
/// DotNext's log, with the rules of Raft that it lacks. Without them, replicas could lose entries that a majority has acknowledged. The leader needs no
/// such care with its own entries: DotNext commits them only when they are on its disk.
/// </summary>
/// <remarks>DotNext maps its files into memory, and a write to such a file on a full disk kills the process. So the log refuses entries before that.</remarks>
internal sealed class ReplicaLog(WriteAheadLog.Options options, IStateMachine file, DataDisk disk, CopySender? copies = null)
    : WriteAheadLog(options, file), IAuditTrail<IRaftLogEntry>
{
    /// <summary>Reads the content of an entry that arrives from another replica.</summary>
    /// <exception cref="EndOfStreamException">The connection was closed before its end, which DotNext takes for the end of the entry.</exception>
    public static async ValueTask<ReadOnlyMemory<byte>> ReceiveAsync<TEntry>(TEntry entry, CancellationToken cancellationToken)
        where TEntry : IRaftLogEntry
    {
        var length = entry.Length;
        using var content = new MemoryStream((int)Math.Min(length ?? 0, ReplicaConnection.MaxMessage));
        await entry.WriteToAsync(content, token: cancellationToken);
        return content.Length < length ? throw new EndOfStreamException("The entry is incomplete.") : content.GetBuffer().AsMemory(0, (int)content.Length);
    }

    /// <summary>Adds an entry of this replica, which is the leader.</summary>
    ValueTask<long> IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, CancellationToken token)
    {
        disk.Require(entry.Length ?? 0);
        return AppendAsync(entry, token);
    }

    /// <summary>Adds the leader's entries. They are on the disk when this method returns, and only then does the replica acknowledge them.</summary>
    async ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(ILogEntryProducer<TEntry> entries, long startIndex, bool skipCommitted, CancellationToken token)
    {
        var (next, hasCurrent) = (startIndex, false);
        for (; next <= LastEntryIndex; next++)
        {
            if (!await entries.MoveNextAsync())
            {
                await FlushAsync(token);
                return;
            }

            // DotNext counts this replica only if it has seen the leader's term here.
            var term = entries.Current.Term;

            // A message that arrives late has entries that are already here. It must not remove newer ones, which this replica may have acknowledged.
            if (next > LastCommittedEntryIndex && await FindTermAsync(next, token) != term)
            {
                await RemoveAfterAsync(next, token);
                hasCurrent = true;
                break;
            }
        }

        await AppendAsync(new NewEntries<TEntry>(entries, hasCurrent, disk, token), next, skipCommitted, token);
        await FlushAsync(token);
    }

    /// <summary>
    /// Reads entries, which the leader does to send them. DotNext would hold its lock for readers until the other replica has answered. The next shortening of
    /// the log would wait for that, and all writes behind it.
    /// </summary>
    ValueTask<TResult> IAuditTrail<IRaftLogEntry>.ReadAsync<TResult>(ILogEntryConsumer<IRaftLogEntry, TResult> reader, long startIndex, long endIndex, CancellationToken token) =>
        reader.LogEntryMetadataOnly || startIndex > endIndex ? ReadAsync(reader, startIndex, endIndex, token) : SendAsync(reader, startIndex, endIndex, token);

    private async ValueTask<TResult> SendAsync<TResult>(
        ILogEntryConsumer<IRaftLogEntry, TResult> sender, long startIndex, long endIndex, CancellationToken token)
    {
        var entries = new List<IRaftLogEntry>();
        long? snapshotIndex = null;
        using (var reader = await ReadAsync(startIndex, endIndex, token))
        {
            if (reader[0] is { IsSnapshot: true } snapshot)
            {
                snapshotIndex = snapshot.Index;
                entries.Add(copies!.CreateSnapshot(snapshot.Term));
            }

            // A request must end in time, although the log may have been kept far beyond its usual size.
            for (var bytes = 0L; snapshotIndex is null && entries.Count < reader.Count && bytes < ReplicaFile.MaxLog; bytes += entries[^1].Length ?? 0)
            {
                var entry = reader[entries.Count];
                entries.Add(new SentEntry(this, entry.Index, entry.Term, entry.IsConfiguration, entry.Length));
            }
        }

        return await sender.ReadAsync<IRaftLogEntry, List<IRaftLogEntry>>(entries, snapshotIndex, token);
    }

    /// <exception cref="IOException">The entry was deleted with the older part of the log.</exception>
    private async ValueTask<CopiedEntry> CopyAsync(long index, CancellationToken cancellationToken)
    {
        using var reader = await ReadAsync(index, index, cancellationToken);
        return reader[0] is { IsSnapshot: false } entry
            ? new(entry.Term, entry.IsConfiguration, await entry.ToByteArrayAsync(token: cancellationToken))
            : throw new IOException($"Entry {index} is no longer in the log.");
    }

    private async ValueTask<long> FindTermAsync(long index, CancellationToken cancellationToken)
    {
        using var reader = await ReadAsync(index, index, cancellationToken);
        return reader[0].Term;
    }

    /// <summary>
    /// Makes this entry the last one, before another one replaces it. DotNext would leave the older entries after the new one, if the process ended at that moment.
    /// </summary>
    private async ValueTask RemoveAfterAsync(long index, CancellationToken cancellationToken)
    {
        var last = await CopyAsync(index, cancellationToken);
        disk.Require(last.Content.Length);
        await AppendAsync(last, index, cancellationToken);
        await FlushAsync(cancellationToken);
    }

    private sealed record CopiedEntry(long Term, bool IsConfiguration, ReadOnlyMemory<byte> Content) : IRaftLogEntry
    {
        public long? Length => Content.Length;

        public bool IsReusable => true;

        public ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
            where TWriter : IAsyncBinaryWriter => writer.WriteAsync(Content, null, token);
    }

    /// <summary>An entry whose content is read only when it is sent.</summary>
    private sealed record SentEntry(ReplicaLog Log, long Index, long Term, bool IsConfiguration, long? Length) : IRaftLogEntry
    {
        public bool IsReusable => true;

        public async ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
            where TWriter : IAsyncBinaryWriter
        {
            // Entries with the same index and term are equal.
            var entry = await Log.CopyAsync(Index, token);
            if (entry.Term != Term) throw new IOException($"Another leader has replaced entry {Index}.");

            await entry.WriteToAsync(writer, token);
        }
    }

    /// <summary>The rest of some entries, each of which is complete and fits on the disk.</summary>
    /// <param name="hasCurrent">Whether the current entry is the first of them.</param>
    private sealed class NewEntries<TEntry>(ILogEntryProducer<TEntry> entries, bool hasCurrent, DataDisk disk, CancellationToken token)
        : ILogEntryProducer<CopiedEntry>
        where TEntry : IRaftLogEntry
    {
        private bool _hasCurrent = hasCurrent;

        public CopiedEntry Current { get; private set; } = null!;

        public long RemainingCount => entries.RemainingCount + (_hasCurrent ? 1 : 0);

        public async ValueTask<bool> MoveNextAsync()
        {
            if (!_hasCurrent && !await entries.MoveNextAsync()) return false;

            _hasCurrent = false;
            var entry = entries.Current;
            disk.Require(entry.Length ?? 0);
            Current = new(entry.Term, entry.IsConfiguration, await ReceiveAsync(entry, token));
            return true;
        }

        public ValueTask DisposeAsync() => entries.DisposeAsync();
    }
}
