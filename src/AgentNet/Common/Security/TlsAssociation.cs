using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Net.Security;
using System.Net.Sockets;
using System.Threading.Channels;
using Akka.Remote.Transport;

namespace AgentNet.Common.Security;

/// <summary>A connection between two nodes. The length of each message precedes it in four bytes.</summary>
internal sealed class TlsAssociation : AssociationHandle
{
    private const int LengthSize = sizeof(int);
    private const int BufferSize = 64 << 10;

    // If the other side reads too slowly, Akka.Remote waits before it sends more.
    private const long MaxBytesWaiting = 16 << 20;

    private static readonly TimeSpan TimeForLastMessages = TimeSpan.FromSeconds(1);

    private readonly SslStream _stream;
    private readonly Socket _socket;
    private readonly int _maxLength;
    private readonly Channel<ByteString> _waiting = Channel.CreateUnbounded<ByteString>(new UnboundedChannelOptions { SingleReader = true });
    private readonly CancellationTokenSource _end = new();
    private long _bytesWaiting;

    public TlsAssociation(Address local, Address remote, SslStream stream, Socket socket, int maxLength)
        : base(local, remote)
    {
        (_stream, _socket, _maxLength) = (stream, socket, maxLength);

        // A frozen node can block a write for hours. Closing the socket ends it.
        _end.Token.Register(socket.Dispose);
        Closed = WriteAsync(ReadAsync());
    }

    public Task Closed { get; }

    public override bool Write(ByteString payload)
    {
        if (Interlocked.Read(ref _bytesWaiting) >= MaxBytesWaiting || !_waiting.Writer.TryWrite(payload)) return false;
        Interlocked.Add(ref _bytesWaiting, payload.Length);
        return true;
    }

    /// <summary>Closes the connection. Messages written before are still sent, if the other side reads them in time.</summary>
    public void Close()
    {
        if (_waiting.Writer.TryComplete()) _end.CancelAfter(TimeForLastMessages);
    }

    [Obsolete("As in the base class.")]
    public override void Disassociate() => Close();

    private async Task WriteAsync(Task reading)
    {
        try
        {
            var writer = PipeWriter.Create(_stream, new StreamPipeWriterOptions(minimumBufferSize: BufferSize, leaveOpen: true));
            while (await _waiting.Reader.WaitToReadAsync())
            {
                // Many small messages go out together.
                while (writer.UnflushedBytes < BufferSize && _waiting.Reader.TryRead(out var payload))
                {
                    BinaryPrimitives.WriteInt32LittleEndian(writer.GetSpan(LengthSize), payload.Length);
                    writer.Advance(LengthSize);
                    writer.Write(payload.Span);
                    Interlocked.Add(ref _bytesWaiting, -payload.Length);
                }

                await writer.FlushAsync();
            }

            // SslStream.ShutdownAsync beside a read can corrupt the memory of OpenSSL. Messages have lengths, so a cut one is noticed without it.
            _socket.Shutdown(SocketShutdown.Send);

            // Wait until the other side closes too: otherwise data on its way there would be lost.
            await Task.WhenAny(reading, Task.Delay(TimeForLastMessages));
        }
        catch (Exception broken) when (IsBroken(broken))
        {
            // ReadAsync fails too, and notifies Akka.Remote.
        }
        finally
        {
            Close();
            await _stream.DisposeAsync();
        }
    }

    private async Task ReadAsync()
    {
        var listener = await ReadHandlerSource.Task;

        // Do not block the thread that has set the handler.
        await Task.Yield();
        try
        {
            var reader = PipeReader.Create(_stream, new StreamPipeReaderOptions(bufferSize: BufferSize, leaveOpen: true));
            while (true)
            {
                var read = await reader.ReadAsync();
                var rest = read.Buffer;
                while (ReadNext(ref rest) is { } payload) listener.Notify(new InboundPayload(payload));
                if (read.IsCompleted) break;
                reader.AdvanceTo(rest.Start, rest.End);
            }
        }
        catch (Exception broken) when (IsBroken(broken))
        {
            // A broken connection is handled like a closed one.
        }
        finally
        {
            listener.Notify(new Disassociated(DisassociateInfo.Unknown));
            Close();
        }
    }

    private ByteString? ReadNext(ref ReadOnlySequence<byte> received)
    {
        var reader = new SequenceReader<byte>(received);
        if (!reader.TryReadLittleEndian(out int length)) return null;
        if (length < 0 || length > _maxLength) throw new InvalidDataException($"A message of {length} bytes is too long.");
        if (!reader.TryReadExact(length, out var payload)) return null;

        received = reader.UnreadSequence;
        return UnsafeByteOperations.UnsafeWrap(payload.ToArray());
    }

    private static bool IsBroken(Exception failure) =>
        failure is IOException or InvalidDataException or SocketException or ObjectDisposedException or InvalidOperationException;
}
