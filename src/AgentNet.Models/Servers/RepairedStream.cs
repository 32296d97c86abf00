using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace AgentNet.Models.Servers;

/// <summary>A streamed answer, whose events are corrected as they are read.</summary>
internal sealed class RepairedStream(Stream answer) : Stream
{
    private const string Data = "data:";
    private const string Done = "[DONE]";

    private readonly StreamReader _lines = new(answer, Encoding.UTF8);
    private readonly AnswerRepair _repair = new();
    private readonly SplitCharacters _split = new();
    private readonly ArrayBufferWriter<byte> _passed = new();
    private ReadOnlyMemory<byte> _repaired;
    private bool _hasData;
    private bool _hasEnded;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        // Each line is returned at once, so that a comment also shows that the server is still working.
        while (_repaired.IsEmpty && !_hasEnded)
        {
            var line = await _lines.ReadLineAsync(cancellationToken);
            _repaired = TryPass(line) ?? Encoding.UTF8.GetBytes(Repair(line));
        }


        var count = Math.Min(buffer.Length, _repaired.Length);
        _repaired[..count].CopyTo(buffer);
        _repaired = _repaired[count..];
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

    protected override void Dispose(bool disposing)
    {
        if (disposing) _lines.Dispose();
        base.Dispose(disposing);
    }

    /// <summary>Returns an event that has only text as it is, so that it is not parsed into a tree and written again.</summary>
    private ReadOnlyMemory<byte>? TryPass(string? line)
    {
        if (line is not [.., '}'] || !line.StartsWith(Data, StringComparison.Ordinal)) return null;
        if (line.Contains(@"\ud", StringComparison.OrdinalIgnoreCase)) return null;

        _passed.ResetWrittenCount();
        Encoding.UTF8.GetBytes(line, _passed);
        if (TextEvent.Read(_passed.WrittenSpan[Data.Length..]) is not { } text) return null;

        _hasData = true;
        _repair.AddText(text);
        _passed.Write("\n\n"u8);
        return _passed.WrittenMemory;
    }

    private string Repair(string? line)
    {
        if (line is null || line.AsSpan().TrimEnd().EndsWith(Done))
        {
            _hasEnded = true;
            if (!_hasData) throw new FormatException("The answer has no events.");
            return _repair.End(isDone: line is not null) is { } last ? $"{Data} {last.ToJsonString()}\n\n{Data} {Done}\n\n" : "";
        }

        if (!line.StartsWith(Data, StringComparison.Ordinal)) return $"{line}\n";
        if (string.IsNullOrWhiteSpace(line[Data.Length..])) return "\n";

        _hasData = true;
        var part = JsonNode.Parse(_split.JoinEscapes(line[Data.Length..])) as JsonObject ?? throw new JsonException("An event is not a JSON object.");
        return $"{Data} {_repair.RepairPart(part).ToJsonString()}\n\n";
    }
}
