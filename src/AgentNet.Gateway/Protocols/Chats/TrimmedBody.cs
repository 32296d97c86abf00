using System.Text;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>
/// Collects the JSON of a request, and empties the files in all but the last of its "messages". It scans the bytes itself, since a
/// <see cref="Utf8JsonReader"/> needs each string whole in memory. The parser reports later whether the JSON is valid.
/// </summary>
/// <param name="maxSize">The maximum number of bytes that are kept.</param>
/// <param name="expectedSize">The length of the request, if it is known.</param>
internal sealed class TrimmedBody(int maxSize, long? expectedSize = null)
{
    public const int MaxKeyLength = 16;

    // Shorter values cost little, and may be links.
    private const int MinFileLength = 1024;

    // The request contains a list of messages, each of which has a list of parts.
    private const int RequestDepth = 1;
    private const int MessageDepth = 3;
    private const int PartDepth = 5;

    private readonly List<(int Start, int Length)> _files = [];
    private byte[] _buffer = [];
    private int _count;
    private int _depth;
    private int _messageStart;
    private int? _stringStart;
    private string _lastString = "";
    private bool _isEscaped;
    private bool _isInMessages;
    private bool _isFile;

    // The current message has lost its files, because they were too large. That is an error only if it is the last one.
    private bool _isCut;

    public static AgentNetException HistoryTooLarge() =>
        new("message-too-large", "The conversation is too large to send. Reload the page or start a new chat, and send your message again.");

    public static bool IsKeyOfFile(string? key) => key is "url" or "data" or "value" or "file_data";

    public void Add(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            bytes = bytes[(_stringStart is null ? AddStructure(bytes[0]) : AddString(bytes))..];
            if (_count <= maxSize) continue;

            if (_isFile && _stringStart is { } start) _files.Add((start, _count - start));
            DropFiles();
            _isCut = true;
            if (_count > maxSize) throw TooLarge();
        }
    }

    public ReadOnlyMemory<byte> ToMemory() => _isCut ? throw TooLarge() : _buffer.AsMemory(0, _count);

    private int AddStructure(byte next)
    {
        var isKey = next == ':';
        if (isKey && _depth == RequestDepth) _isInMessages = _lastString == "messages";
        if (isKey || next is (byte)',' or (byte)'{' or (byte)'[')
            _isFile = isKey && _isInMessages && _depth >= PartDepth && IsKeyOfFile(_lastString);
        if (next is (byte)'}' or (byte)']') _depth--;
        if (next is (byte)'{' or (byte)'[' && ++_depth == MessageDepth && _isInMessages)
        {
            DropFiles();
            _isCut = false;
            _messageStart = _count;
        }

        Keep([next]);
        if (next == '"') _stringStart = _count;
        return 1;
    }

    /// <summary>Returns the number of bytes that it has read.</summary>
    private int AddString(ReadOnlySpan<byte> bytes)
    {
        if (!_isEscaped && bytes[0] == '"')
        {
            var start = _stringStart!.Value;
            var text = _buffer.AsSpan(start.._count);
            if (_isFile && text.Length >= MinFileLength) _files.Add((start, text.Length));
            _lastString = text.Length <= MaxKeyLength ? Encoding.UTF8.GetString(text) : "";
            _stringStart = null;
            Keep(bytes[..1]);
            return 1;
        }

        var length = _isEscaped || bytes[0] == '\\' ? 1 : bytes.IndexOfAny("\"\\"u8) is > 0 and var plain ? plain : bytes.Length;
        _isEscaped = !_isEscaped && bytes[0] == '\\';
        if (!(_isFile && _isCut)) Keep(bytes[..length]);
        return length;
    }

    private void Keep(ReadOnlySpan<byte> bytes)
    {
        var needed = _count + bytes.Length;
        if (needed > _buffer.Length)
            Array.Resize(ref _buffer, (int)Math.Min(Math.Max(expectedSize ?? 0, 2L * needed), Math.Max(needed, maxSize + (long)ChatRequest.BufferSize)));
        bytes.CopyTo(_buffer.AsSpan(_count));
        _count = needed;
    }

    private void DropFiles()
    {
        if (_files.Count == 0) return;

        // One pass, so that many files cost no more than one.
        var kept = _buffer.AsSpan(0, _count);
        var dropped = 0;
        var stringStart = _stringStart;
        foreach (var (index, (start, length)) in _files.Index())
        {
            var end = index + 1 < _files.Count ? _files[index + 1].Start : kept.Length;
            kept[(start + length)..end].CopyTo(kept[(start - dropped)..]);
            dropped += length;
            if (start < stringStart) _stringStart -= length;
        }

        _count -= dropped;
        _files.Clear();
    }

    private AgentNetException TooLarge() => _messageStart > maxSize / 2
        ? HistoryTooLarge()
        : new("message-too-large", $"The message has more than {maxSize:N0} bytes. Send fewer or smaller files.");
}
