using System.Security.Cryptography;
using AgentNet.Messages;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;

namespace AgentNet.Storage.Replication;

/// <summary>
/// Sends the store to other replicas, straight from this replica's file and while writes continue. The receiver asks for the blocks that differ from its own,
/// in several passes. Only for the last one is the file pinned, so a long copy needs no space on this disk.
/// </summary>
internal sealed class CopySender(string address, ReplicaFile file, DataDisk disk)
{
    public const int BlockSize = 16 << 10;
    public const int RangeSize = 16 << 20;

    /// <summary>The next request comes only when a slow link has carried all that is in the buffers of the connection.</summary>
    private static readonly TimeSpan MessageTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Creates what DotNext sends to a replica that lacks entries which are no longer in the log.</summary>
    public IRaftLogEntry CreateSnapshot(long term) =>
        new Snapshot(new CopyOffer { Address = address, Network = file.Network, Term = term }.ToByteArray());

    /// <summary>Answers the requests of a <see cref="CopyReceiver"/> until it closes the connection.</summary>
    public async Task ServeAsync(ReplicaConnection connection, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var content = await file.OpenContentAsync(cancellationToken);
        var block = new byte[BlockSize];
        FilePin? pin = null;
        try
        {
            while (true)
            {
                limit.CancelAfter(MessageTimeout);
                var range = await connection.ReceiveAsync(CopyRange.Parser, limit.Token);
                if (FilePin.FindProblem(disk) is not null)
                {
                    await connection.SendAsync(new CopyHeader { IsFull = true }, limit.Token);
                    return;
                }

                if (range.IsLastPass) pin ??= await file.PinAsync(limit.Token);
                var size = RandomAccess.GetLength(content);
                await connection.SendAsync(new CopyHeader { Size = size, Entry = pin?.Entry ?? 0 }, limit.Token);
                for (var number = 0; number < RangeSize / BlockSize; number++)
                {
                    var offset = range.Offset + (number * BlockSize);
                    if (offset >= size) break;

                    var data = block.AsMemory(0, RandomAccess.Read(content, block, offset));
                    if (data.IsEmpty) throw new IOException("The file has become shorter.");
                    if (number < range.Hashes.Count && range.Hashes[number].Span.SequenceEqual(SHA256.HashData(data.Span))) continue;

                    limit.CancelAfter(MessageTimeout);
                    await connection.SendAsync(new CopyBlock { Offset = offset, Data = UnsafeByteOperations.UnsafeWrap(data) }, limit.Token);
                }

                pin?.Confirm();
                await connection.SendAsync(new CopyBlock(), limit.Token);
            }
        }
        finally
        {
            pin?.Dispose();
        }
    }

    /// <summary>An offer, with which the receiver fetches the file.</summary>
    private sealed class Snapshot(byte[] offer) : IRaftLogEntry
    {
        /// <summary>
        /// A term that no leader has. Otherwise DotNext counts a replica that gets a snapshot with those that have the newest entries, and among five
        /// replicas, two would suffice to commit them.
        /// </summary>
        public long Term => -1;

        public bool IsSnapshot => true;

        public long? Length => offer.Length;

        public bool IsReusable => true;

        public ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
            where TWriter : IAsyncBinaryWriter => writer.WriteAsync(offer, null, token);
    }
}
