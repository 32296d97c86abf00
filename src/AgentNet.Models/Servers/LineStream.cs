using System.Buffers;
using System.Text;
using System.Text.Unicode;
using AgentNet.Models.Clients;

namespace AgentNet.Models.Servers;

/// <summary>A streamed answer, whose lines are replaced as they are read.</summary>
internal abstract class LineStream(Stream answer) : ReadOnlyStream(answer)
{
    protected const string Data = "data:";

    private readonly LineBuffer _lines = new();
    private readonly ArrayBufferWriter<byte> _output = new();
    private ReadOnlyMemory<byte> _unread;

    protected static ReadOnlySpan<byte> DataBytes => "data:"u8;

    protected bool HasEnded { get; set; }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // No line waits for the next one, so that a comment also shows that the server is still working.
        while (_unread.IsEmpty && !HasEnded)
        {
            _output.ResetWrittenCount();
            if (!TryWriteLines()) _lines.Add(await Answer.ReadAsync(_lines.GetSpace(), cancellationToken));
            _unread = _output.WrittenMemory;
        }

        var count = Math.Min(buffer.Length, _unread.Length);
        _unread[..count].CopyTo(buffer);
        _unread = _unread[count..];
        return count;
    }

    /// <summary>Writes a line that needs no repair, with its end. Most lines are of this kind, so they never become strings.</summary>
    protected abstract bool TryPass(ReadOnlySpan<byte> line, IBufferWriter<byte> output);

    /// <summary>Returns the text for any other line, with its end.</summary>
    /// <param name="line">Null at the end of the stream, where <see cref="HasEnded"/> must be set.</param>
    protected abstract string Replace(string? line);

    /// <summary>Returns false if no whole line has arrived.</summary>
    private bool TryWriteLines()
    {
        ReadOnlySpan<byte> line;
        bool hasLine;
        while ((hasLine = _lines.TryPeek(out line)) && Utf8.IsValid(line) && TryPass(line, _output)) _lines.Advance();

        // A repair may throw, so the reader first gets the lines before it.
        if (_output.WrittenCount > 0) return true;
        if (!hasLine && !_lines.IsComplete) return false;

        Encoding.UTF8.GetBytes(Replace(hasLine ? Encoding.UTF8.GetString(line) : null), _output);
        _lines.Advance();
        return true;
    }
}
