using System.Buffers;
using AgentNet.Common;
using Microsoft.AspNetCore.Http.Features;

namespace AgentNet.Gateway.Http;

/// <summary>
/// The body of a large request, which is read only when the node has memory for it. It holds that memory until the response begins. The limit applies
/// when an endpoint reads, so a client that has not signed in takes none.
/// </summary>
internal sealed class LimitedBody(HttpContext http, Stream body, BodyLimit limit) : Stream
{
    private const int FirstBytes = 1 << 10;
    private const int SmallBytes = 64 << 10;

    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(15);

    private readonly ByteBudget.Share _share = new(limit.Budget);
    private long _read;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    /// <summary>Runs an endpoint within the budget of the node.</summary>
    public static Task RunAsync(HttpContext http, BodyLimit limit, RequestDelegate next)
    {
        if (http.Request.ContentLength <= SmallBytes || http.Features.Get<IHttpRequestBodyDetectionFeature>() is not { CanHaveBody: true }) return next(http);

        var limited = new LimitedBody(http, http.Request.Body, limit);
        http.Request.Body = limited;
        http.Response.RegisterForDispose(limited._share);
        http.Response.OnStarting(() =>
        {
            limited._share.Dispose();
            return Task.CompletedTask;
        });
        return next(http);
    }

    /// <summary>Reads into one array that is not rented, since the shared pool would keep a large one for each thread.</summary>
    public async Task<ReadOnlyMemory<byte>> ReadAllAsync()
    {
        var all = new ArrayBufferWriter<byte>(FirstBytes);
        while (await ReadAsync(all.GetMemory(), http.RequestAborted) is > 0 and var count)
        {
            all.Advance(count);
            if (http.Request.ContentLength - _read is > 0 and var rest) all.GetMemory((int)rest + 1);
        }

        return all.WrittenMemory;
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // The first read refuses a body that is too large at all.
        var count = await body.ReadAsync(buffer, cancellationToken);
        _read += count;
        var size = Math.Min(http.Request.ContentLength ?? _read, Math.Max(limit.Budget.Max, SmallBytes + 1));
        if (size > Math.Max(SmallBytes, _share.Bytes) && !http.Response.HasStarted && !_share.TryResize(size)) await WaitAsync(size, cancellationToken);
        return count;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    private static AgentNetException Busy() =>
        new(Problem.NodeBusy, "The node reads too many large requests at the moment. Nothing was accepted. Send it again in a few seconds.");

    private async Task WaitAsync(long bytes, CancellationToken cancellationToken)
    {
        if (!limit.TryBeginWait()) throw Busy();

        try
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, http.RequestAborted);
            timeout.CancelAfter(MaxWait);
            await _share.ResizeAsync(bytes, timeout.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested && !http.RequestAborted.IsCancellationRequested)
        {
            throw Busy();
        }
        finally
        {
            limit.EndWait();
        }
    }
}
