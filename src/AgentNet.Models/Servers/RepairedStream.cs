using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace AgentNet.Models.Servers;

/// <summary>A streamed answer of chat completions, whose events are corrected as they are read.</summary>
internal sealed class RepairedStream(Stream answer) : LineStream(answer)
{
    private const string Done = "[DONE]";

    private readonly AnswerRepair _repair = new();
    private readonly SplitCharacters _split = new();
    private readonly ArrayBufferWriter<byte> _passed = new();
    private bool _hasData;

    protected override ReadOnlyMemory<byte> Replace(string? line) => TryPass(line) ?? Encoding.UTF8.GetBytes(Repair(line));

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
            HasEnded = true;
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
