using System.Text.Json;

namespace AgentNet.Models.Servers;

/// <summary>Recognizes the usual event of a stream, which has only a piece of text and needs no repair.</summary>
internal static class TextEvent
{
    /// <summary>Returns the text, or null if the event has any other field or value, or is no JSON.</summary>
    public static string? Read(ReadOnlySpan<byte> json)
    {
        // It may be half of a character.
        if (json.IndexOf(@"\ud"u8) >= 0 || json.IndexOf(@"\uD"u8) >= 0) return null;
        try
        {
            return ReadFields(json);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static string? ReadFields(ReadOnlySpan<byte> json)
    {
        var reader = new Utf8JsonReader(json);
        string? text = null;
        var choices = 0;
        while (reader.Read())
        {
            // The list of choices must have one object, and nothing else.
            if (reader is { CurrentDepth: 2, TokenType: not JsonTokenType.EndObject } && (reader.TokenType != JsonTokenType.StartObject || ++choices > 1))
                return null;

            if (reader.TokenType != JsonTokenType.PropertyName) continue;

            var depth = reader.CurrentDepth;
            var field = reader.ValueSpan;
            reader.Read();
            if (depth == 4 && field.SequenceEqual("content"u8) && reader.TokenType == JsonTokenType.String) text = reader.GetString();
            else if (!IsUsual(depth, field, ref reader)) return null;
        }

        return text;
    }

    private static bool IsUsual(int depth, ReadOnlySpan<byte> field, ref Utf8JsonReader value) => (depth, value.TokenType) switch
    {
        (1, JsonTokenType.String) when field.SequenceEqual("object"u8) => value.ValueTextEquals("chat.completion.chunk"u8),
        (1, JsonTokenType.String) => IsAmong(field, "id model system_fingerprint obfuscation provider"u8),
        (1, JsonTokenType.Number) => field.SequenceEqual("created"u8) && value.TryGetInt32(out _),
        (1, JsonTokenType.Null) => IsAmong(field, "usage system_fingerprint"u8),
        (1, JsonTokenType.StartArray) => field.SequenceEqual("choices"u8),
        (3, JsonTokenType.Number) => field.SequenceEqual("index"u8) && value.ValueSpan.SequenceEqual("0"u8),
        (3, JsonTokenType.Null) => IsAmong(field, "logprobs finish_reason native_finish_reason token_ids"u8),
        (3, JsonTokenType.StartObject) => field.SequenceEqual("delta"u8),
        (4, JsonTokenType.String) => field.SequenceEqual("role"u8) && value.ValueTextEquals("assistant"u8),
        (4, JsonTokenType.Null) => IsAmong(field, "reasoning reasoning_content"u8),
        _ => false,
    };

    private static bool IsAmong(ReadOnlySpan<byte> field, ReadOnlySpan<byte> names)
    {
        foreach (var name in names.Split((byte)' '))
            if (field.SequenceEqual(names[name])) return true;
        return false;
    }
}
