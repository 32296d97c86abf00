using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>
/// Keeps the large files of a request away from the parser of its JSON. That would rent a buffer as large as the body, which the shared pool keeps
/// for each thread.
/// </summary>
internal sealed class BodyFiles
{
    private const int MinLength = 64 << 10;

    // JSON strings with their quotation marks, by their placeholders.
    private readonly Dictionary<string, ReadOnlyMemory<byte>> _files = [];

    /// <summary>Returns the JSON with a random placeholder for each large file in its messages.</summary>
    public ReadOnlyMemory<byte> Extract(ReadOnlyMemory<byte> json)
    {
        if (json.Length < MinLength) return json;

        var rest = new ArrayBufferWriter<byte>();
        var reader = new Utf8JsonReader(json.Span);
        var (copied, isInMessages, isFile) = (0, false, false);
        while (reader.Read())
        {
            if (isFile && reader is { TokenType: JsonTokenType.String, ValueSpan.Length: >= MinLength })
            {
                var (start, end, placeholder) = ((int)reader.TokenStartIndex, (int)reader.BytesConsumed, $"{Guid.NewGuid():n}");
                _files.Add(placeholder, json[start..end]);
                rest.Write(json.Span[copied..start]);
                rest.Write(Encoding.UTF8.GetBytes($"\"{placeholder}\""));
                copied = end;
            }

            var key = reader is { TokenType: JsonTokenType.PropertyName, ValueSpan.Length: <= TrimmedBody.MaxKeyLength }
                ? Encoding.UTF8.GetString(reader.ValueSpan)
                : null;
            if (reader is { TokenType: JsonTokenType.PropertyName, CurrentDepth: 1 }) isInMessages = key is "messages" or "message";
            isFile = isInMessages && TrimmedBody.IsKeyOfFile(key);
        }

        if (copied == 0) return json;

        rest.Write(json.Span[copied..]);
        return rest.WrittenMemory;
    }

    /// <summary>Returns a copy of the text of a field that may have a file. It is empty if the field is absent.</summary>
    public Memory<byte> Read(JsonElement field)
    {
        if (field.ValueKind != JsonValueKind.String) return default;

        var json = JsonMarshal.GetRawUtf8Value(field);
        var reader = new Utf8JsonReader(json.Length < MinLength && _files.TryGetValue(field.AsText()!, out var file) ? file.Span : json);
        reader.Read();
        var text = GC.AllocateUninitializedArray<byte>(reader.ValueSpan.Length);
        try
        {
            return text.AsMemory(0, reader.CopyString(text));
        }
        catch (InvalidOperationException broken)
        {
            throw JsonFields.NotUnicode(broken);
        }
    }

    public void Clear() => _files.Clear();
}
