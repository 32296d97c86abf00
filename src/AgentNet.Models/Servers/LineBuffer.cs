using System.Text;

namespace AgentNet.Models.Servers;

/// <summary>Splits a stream into lines of bytes. Unlike a <see cref="StreamReader"/>, it can tell whether the next line has arrived.</summary>
internal sealed class LineBuffer
{
    private byte[] _bytes = new byte[4096];
    private int _start;
    private int _lineEnd;
    private int _end;
    private bool _isAfterReturn;

    /// <summary>Whether the stream has ended. Lines may be left.</summary>
    public bool IsComplete { get; private set; }

    /// <summary>Returns the next line without its end, if all of it has arrived. It stays the next one until <see cref="Advance"/>.</summary>
    public bool TryPeek(out ReadOnlySpan<byte> line)
    {
        if (_isAfterReturn && _start < _end)
        {
            if (_bytes[_start] == '\n') _lineEnd = ++_start;
            _isAfterReturn = false;
        }

        var found = _bytes.AsSpan(_lineEnd.._end).IndexOfAny("\r\n"u8);
        _lineEnd = found < 0 ? _end : _lineEnd + found;
        line = _bytes.AsSpan(_start.._lineEnd);
        if (line.StartsWith(Encoding.UTF8.Preamble)) line = line[Encoding.UTF8.Preamble.Length..];
        return found >= 0 || (IsComplete && _start < _end);
    }

    public void Advance()
    {
        _isAfterReturn = _lineEnd < _end && _bytes[_lineEnd] == '\r';
        _start = _lineEnd = Math.Min(_lineEnd + 1, _end);
    }

    /// <summary>Returns the space for the next read.</summary>
    public Memory<byte> GetSpace()
    {
        if (_start > 0)
        {
            _bytes.AsSpan(_start.._end).CopyTo(_bytes);
            _lineEnd -= _start;
            _end -= _start;
            _start = 0;
        }

        if (_end == _bytes.Length) Array.Resize(ref _bytes, 2 * _end);
        return _bytes.AsMemory(_end);
    }

    /// <param name="count">What the read has returned, so 0 at the end of the stream.</param>
    public void Add(int count)
    {
        _end += count;
        IsComplete = count == 0;
    }
}
