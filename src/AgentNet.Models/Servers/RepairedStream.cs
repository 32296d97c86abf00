using System.Buffers;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace AgentNet.Models.Servers;

/// <summary>A streamed answer of chat completions, whose events are corrected as they are read.</summary>
internal sealed class RepairedStream(Stream answer) : LineStream(answer)
{
    private const string Done = "[DONE]";

    private readonly AnswerRepair _repair = new();
    private readonly SplitCharacters _split = new();
    private bool _hasData;

    /// <summary>Passes on an event that has only text, so that it is not parsed into a tree and written again.</summary>
    protected override bool TryPass(ReadOnlySpan<byte> line, IBufferWriter<byte> output)
    {
        if (!line.IsEmpty)
        {
            if (line is not [.., (byte)'}'] || !line.StartsWith(DataBytes) || TextEvent.Read(line[Data.Length..]) is not { } text) return false;

            _hasData = true;
            _repair.AddText(text);
            output.Write(line);
            output.Write("\n"u8);
        }

        output.Write("\n"u8);
        return true;
    }

    protected override string Replace(string? line)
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
