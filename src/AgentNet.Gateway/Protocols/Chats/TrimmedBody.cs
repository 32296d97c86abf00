using System.Runtime.InteropServices;
using System.Text;

namespace AgentNet.Gateway.Chats;

/// <summary>
/// Collects the JSON of a request, and empties the files in all but the last of its "messages". It scans the bytes itself, since a
/// <see cref="Utf8JsonReader"/> needs each string whole in memory. The parser reports later whether the JSON is valid.
/// </summary>
/// <param name="maxSize">The maximum number of bytes that are kept.</param>
internal sealed class TrimmedBody(int maxSize)
{
    // Shorter values cost little, and may be links.
    private const int MinFileLength = 1024;
    private const int MaxKeyLength = 16;

    // The request contains a list of messages, each of which has a list of parts.
    private const int RequestDepth = 1;
    private const int MessageDepth = 3;
    private const int PartDepth = 5;

    private readonly List<byte> _kept = [];
    private readonly List<(int Start, int Length)> _files = [];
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

    public void Add(ReadOnlySpan<byte> bytes)
    {
        while (!bytes.IsEmpty)
        {
            bytes = bytes[(_stringStart is null ? AddStructure(bytes[0]) : AddString(bytes))..];
            if (_kept.Count <= maxSize) continue;

            if (_isFile && _stringStart is { } start) _files.Add((start, _kept.Count - start));
            DropFiles();
            _isCut = true;
            if (_kept.Count > maxSize) throw TooLarge();
        }
    }

    public byte[] ToArray() => _isCut ? throw TooLarge() : [.. _kept];

    private int AddStructure(byte next)
    {
        var isKey = next == ':';
        if (isKey && _depth == RequestDepth) _isInMessages = _lastString == "messages";
        if (isKey || next is (byte)',' or (byte)'{' or (byte)'[')
            _isFile = isKey && _isInMessages && _depth >= PartDepth && _lastString is "url" or "data" or "value" or "file_data";
        if (next is (byte)'}' or (byte)']') _depth--;
        if (next is (byte)'{' or (byte)'[' && ++_depth == MessageDepth && _isInMessages)
        {
            DropFiles();
            _isCut = false;
            _messageStart = _kept.Count;
        }

        _kept.Add(next);
        if (next == '"') _stringStart = _kept.Count;
        return 1;
    }

    /// <summary>Returns the number of bytes that it has read.</summary>
    private int AddString(ReadOnlySpan<byte> bytes)
    {
        if (!_isEscaped && bytes[0] == '"')
        {
            var start = _stringStart!.Value;
            var text = CollectionsMarshal.AsSpan(_kept)[start..];
            if (_isFile && text.Length >= MinFileLength) _files.Add((start, text.Length));
            _lastString = text.Length <= MaxKeyLength ? Encoding.UTF8.GetString(text) : "";
            _stringStart = null;
            _kept.Add(bytes[0]);
            return 1;
        }

        var length = _isEscaped || bytes[0] == '\\' ? 1 : bytes.IndexOfAny("\"\\"u8) is > 0 and var plain ? plain : bytes.Length;
        _isEscaped = !_isEscaped && bytes[0] == '\\';
        if (!(_isFile && _isCut)) _kept.AddRange(bytes[..length]);
        return length;
    }

    private void DropFiles()
    {
        if (_files.Count == 0) return;

        // One pass, so that many files cost no more than one.
        var kept = CollectionsMarshal.AsSpan(_kept);
        var dropped = 0;
        var stringStart = _stringStart;
        foreach (var (index, (start, length)) in _files.Index())
        {
            var end = index + 1 < _files.Count ? _files[index + 1].Start : kept.Length;
            kept[(start + length)..end].CopyTo(kept[(start - dropped)..]);
            dropped += length;
            if (start < stringStart) _stringStart -= length;
        }

        CollectionsMarshal.SetCount(_kept, kept.Length - dropped);
        _files.Clear();
    }

    private AgentNetException TooLarge() => _messageStart > maxSize / 2
        ? HistoryTooLarge()
        : new("message-too-large", $"The message has more than {maxSize:N0} bytes. Send fewer or smaller files.");
}
