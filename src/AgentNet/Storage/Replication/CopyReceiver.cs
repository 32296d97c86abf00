using System.Diagnostics;
using System.Security.Cryptography;
using AgentNet.Messages;
using DotNext.Net.Cluster.Consensus.Raft;
using Microsoft.Win32.SafeHandles;

namespace AgentNet.Storage.Replication;

/// <summary>
/// Gets a copy of the store from a <see cref="CopySender"/>, into a file beside the log. Blocks that this file already has are not sent again, so a copy
/// continues after a restart, and from another sender. DotNext makes one call at a time.
/// </summary>
internal sealed class CopyReceiver(string folder, DataDisk disk, Func<string, CancellationToken, Task<ReplicaConnection>> connect, ILogger log)
    : IAsyncDisposable
{
    /// <summary>After a pass that carried at most this, the next one is the last.</summary>
    private const long SmallPassBytes = 4 << 20;

    /// <summary>DotNext neither votes nor answers while it waits for a copy, so it gets a failure after this time, and the leader repeats its offer.</summary>
    private static readonly TimeSpan OfferTimeout = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan MessageTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    private (Task<(string Network, long Entry)?> Result, CancellationTokenSource Stop)? _fetch;
    private volatile CopyProgress? _progress;
    private bool _mayHaveFile = true;
    private long _neededBytes;
    private long _loggedAt;
    private string? _loggedProblem;

    public string Path { get; } = System.IO.Path.Combine(folder, "copy-partial");

    /// <summary>Null while this replica gets no copy.</summary>
    public CopyProgress? Progress => _progress;

    /// <summary>Whether the disk still lacks the space for which a copy was given up.</summary>
    public bool LacksRoom => _neededBytes > 0 && disk.FreeBytes + Length < _neededBytes + disk.Reserve;

    /// <summary>Whether a copy is under way that would continue after a restart.</summary>
    public bool IsFetching => _fetch is not null;

    private long Length => new FileInfo(Path) is { Exists: true } file ? file.Length : 0;

    /// <summary>Returns when the file is a checked copy with at least the entries up to the index. It starts to fetch one if necessary.</summary>
    /// <param name="copies">How many times the copy must fit on the disk.</param>
    /// <exception cref="IOException">The copy is not complete yet.</exception>
    public async Task FetchAsync(CopyOffer offer, long index, int copies, CancellationToken cancellationToken)
    {
        await RefuseWithoutRoomAsync(cancellationToken);
        if (_fetch is not { } fetch || (fetch.Result.IsCompleted && !Fits(await fetch.Result)))
        {
            await StopAsync();
            var stop = new CancellationTokenSource();
            _mayHaveFile = true;
            _fetch = fetch = (Task.Run(() => TryFetchAsync(offer.Address, copies, stop.Token), CancellationToken.None), stop);
        }

        await Task.WhenAny(fetch.Result, Task.Delay(OfferTimeout, cancellationToken));
        if (!fetch.Result.IsCompleted || !Fits(await fetch.Result)) throw new IOException("The copy of the store is not complete yet.");

        bool Fits((string Network, long Entry)? copy) => copy?.Network == offer.Network && copy?.Entry >= index;
    }

    /// <summary>Reads the offer in the snapshot of a leader.</summary>
    /// <exception cref="IOException">The snapshot is the whole file, as releases before 0.2c send it.</exception>
    public async Task<CopyOffer> ReadOfferAsync(IRaftLogEntry snapshot, CancellationToken cancellationToken)
    {
        if (snapshot.Length is not null) return CopyOffer.Parser.ParseFrom((await ReplicaLog.ReceiveAsync(snapshot, cancellationToken)).Span);

        var problem = Releases.ExplainTooOld("Another replica");
        Report(LogLevel.Error, problem);

        // The leader tries again at once.
        await Task.Delay(OfferTimeout, cancellationToken);
        throw new IOException(problem);
    }

    /// <summary>Checks that the disk has this space for the copy, counting what the copy already takes, and that the log can grow afterwards.</summary>
    /// <exception cref="IOException">It has not, which is logged once.</exception>
    public void RequireRoom(long bytes)
    {
        _neededBytes = bytes + ReplicaFile.MaxLog;
        if (!LacksRoom)
        {
            _neededBytes = 0;
            return;
        }

        var problem = $"The disk with {folder} has no room for a copy of the store: {(disk.FreeBytes + Length) >> 20} MB are left, "
            + $"and at least {(_neededBytes + disk.Reserve) >> 20} MB are needed. Make room there, and the node continues by itself.";
        Report(LogLevel.Error, problem);
        throw new IOException(problem);
    }

    /// <summary>Ends a copy that is installed or no longer needed, and deletes its files.</summary>
    public async ValueTask DiscardAsync()
    {
        if (!_mayHaveFile) return;

        await StopAsync();
        foreach (var file in Directory.GetFiles(folder, "copy-*")) File.Delete(file);
        _mayHaveFile = false;
        _progress = null;
        _neededBytes = 0;
        _loggedProblem = null;
    }

    public ValueTask DisposeAsync() => StopAsync();

    private async ValueTask StopAsync()
    {
        if (_fetch is not var (result, stop)) return;

        _fetch = null;
        await stop.CancelAsync();
        await result;
        stop.Dispose();
    }

    private async Task RefuseWithoutRoomAsync(CancellationToken cancellationToken)
    {
        if (!LacksRoom) return;

        await Task.Delay(OfferTimeout, cancellationToken);
        throw new IOException(_progress?.Problem);
    }

    private async Task<(string Network, long Entry)?> TryFetchAsync(string address, int copies, CancellationToken cancellationToken)
    {
        try
        {
            // What SQLite has left beside an earlier copy does not belong to this one.
            foreach (var other in Directory.GetFiles(folder, "copy-*").Where(other => other != Path)) File.Delete(other);
            using (var file = File.OpenHandle(Path, FileMode.OpenOrCreate, FileAccess.ReadWrite))
            {
                await FetchAsync(address, file, copies, cancellationToken);
                RandomAccess.FlushToDisk(file);
            }

            return Check(_progress!.Entry);
        }
        catch (Exception failure)
        {
            var reason = failure is OperationCanceledException ? "The sender does not answer." : failure.Message;
            if (!cancellationToken.IsCancellationRequested && !LacksRoom)
                Report(LogLevel.Warning, $"The copy of the store from {address} was interrupted, and continues where it stopped. {reason}");
            await Task.Delay(RetryDelay, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return null;
        }
    }

    private async Task FetchAsync(string address, SafeFileHandle file, int copies, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(MessageTimeout);
        await using var connection = await connect(address, limit.Token);
        var reply = await connection.AskAsync(new ReplicaRequest { Copy = true }, limit.Token);
        if (!reply.IsDone) throw new IOException("The sender has no store to copy.");

        if (_progress is null) log.LogInformation("The replica gets a copy of the store from {Address}: {Size} MB.", address, reply.StoreBytes >> 20);
        _progress = new(Math.Min(Length, reply.StoreBytes), reply.StoreBytes);
        _loggedAt = Stopwatch.GetTimestamp();

        // Each pass carries what has changed during the one before. The last one begins when more passes would hardly make it shorter.
        var previous = long.MaxValue;
        while (await PassAsync(connection, file, copies, isLast: false, limit) is > SmallPassBytes and var carried && carried < previous / 4 * 3)
            previous = carried;
        await PassAsync(connection, file, copies, isLast: true, limit);
    }

    /// <summary>Makes each block equal to the sender's. Returns the number of bytes that had to be sent.</summary>
    private async Task<long> PassAsync(ReplicaConnection connection, SafeFileHandle file, int copies, bool isLast, CancellationTokenSource limit)
    {
        var carried = 0L;
        for (var offset = 0L; ; offset += CopySender.RangeSize)
        {
            var range = new CopyRange { Offset = offset, IsLastPass = isLast, Hashes = { Hash(file, offset) } };
            limit.CancelAfter(MessageTimeout);
            await connection.SendAsync(range, limit.Token);
            var header = await connection.ReceiveAsync(CopyHeader.Parser, limit.Token);
            if (header.IsFull) throw new IOException("The disk of the sender is nearly full. Make room there.");

            RequireRoom(copies * header.Size);
            Advance(RandomAccess.GetLength(file), header.Size, header.Entry);
            while (await connection.ReceiveAsync(CopyBlock.Parser, limit.Token) is { Data.IsEmpty: false } block)
            {
                RandomAccess.Write(file, block.Data.Span, block.Offset);
                carried += block.Data.Length;
                Advance(Math.Max(_progress!.ReceivedBytes, block.Offset + block.Data.Length), header.Size, header.Entry);
                limit.CancelAfter(MessageTimeout);
            }

            if (offset + CopySender.RangeSize < header.Size) continue;

            RandomAccess.SetLength(file, header.Size);
            return carried;
        }
    }

    private static IEnumerable<ByteString> Hash(SafeFileHandle file, long start)
    {
        var block = new byte[CopySender.BlockSize];
        for (var offset = start; offset < start + CopySender.RangeSize && RandomAccess.Read(file, block, offset) is > 0 and var read; offset += block.Length)
            yield return UnsafeByteOperations.UnsafeWrap(SHA256.HashData(block.AsSpan(0, read)));
    }

    private (string Network, long Entry) Check(long entry)
    {
        using var connection = ReplicaFile.Open(Path);
        using var command = connection.CreateCommand();
        command.CommandText = "PRAGMA quick_check(1)";
        if (command.ExecuteScalar() is not "ok") throw new InvalidDataException("The copy is damaged. Run `agentnet doctor` on the machine of the sender.");

        command.CommandText = "SELECT network, entry FROM replica";
        using var row = command.ExecuteReader();
        if (!row.Read() || row.GetInt64(1) != entry) throw new InvalidDataException($"The copy does not end with entry {entry}.");

        return (row.GetString(0), entry);
    }

    private void Advance(long received, long size, long entry)
    {
        var progress = _progress = new(Math.Min(received, size), size) { Entry = entry };
        if (Stopwatch.GetElapsedTime(_loggedAt) < LogInterval) return;

        _loggedAt = Stopwatch.GetTimestamp();
        log.LogInformation("The replica is getting a copy of the store: {Progress}.", CopyProgress.Describe(progress.ReceivedBytes, progress.Bytes));
    }

    /// <summary>Logs why the copy does not advance, unless that was the last reason too, and shows it to the other replicas.</summary>
    private void Report(LogLevel level, string problem)
    {
        _progress = (_progress ?? new(0, 0)) with { Entry = 0, Problem = problem };
        if (problem != _loggedProblem) log.Log(level, "{Problem}", problem);
        _loggedProblem = problem;
    }
}
