using System.Text;

namespace AgentNet.Models.Servers;

/// <summary>A streamed answer, whose lines are replaced as they are read.</summary>
internal abstract class LineStream(Stream answer) : Stream
{
    protected const string Data = "data:";

    private readonly StreamReader _lines = new(answer, Encoding.UTF8);
    private ReadOnlyMemory<byte> _replaced;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    protected bool HasEnded { get; set; }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // Each line is returned at once, so that a comment also shows that the server is still working.
        while (_replaced.IsEmpty && !HasEnded) _replaced = Replace(await _lines.ReadLineAsync(cancellationToken));

        var count = Math.Min(buffer.Length, _replaced.Length);
        _replaced[..count].CopyTo(buffer);
        _replaced = _replaced[count..];
        return count;
    }

    public override Task<int> ReadAsync(byte[] buffer, int offset, int count, CancellationToken cancellationToken) =>
        ReadAsync(buffer.AsMemory(offset, count), cancellationToken).AsTask();

    public override int Read(byte[] buffer, int offset, int count) => ReadAsync(buffer, offset, count, CancellationToken.None).GetAwaiter().GetResult();

    public override void Flush()
    {
    }

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <summary>Returns the bytes for a line, with its end. They are read before the next call.</summary>
    /// <param name="line">Null at the end of the stream, where <see cref="HasEnded"/> must be set.</param>
    protected abstract ReadOnlyMemory<byte> Replace(string? line);

    protected override void Dispose(bool disposing)
    {
        if (disposing) _lines.Dispose();
        base.Dispose(disposing);
    }
}
