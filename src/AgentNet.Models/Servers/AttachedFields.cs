using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace AgentNet.Models.Servers;

/// <summary>Collects the fields that servers add to an answer of chat completions and want back, and puts them into later requests.</summary>
internal sealed class AttachedFields
{
    // Texts that arrive in parts: of DeepSeek, Kimi, Z.ai and llama.cpp; of Ollama, vLLM, Groq and OpenRouter; of GitHub Copilot.
    private static readonly string[] Texts = ["reasoning_content", "reasoning", "reasoning_text"];

    // Lists of signed blocks: of OpenRouter and MiniMax; of LiteLLM.
    private static readonly string[] Lists = ["reasoning_details", "thinking_blocks"];

    // Values that arrive whole, in a message or a call: of Gemini; of LiteLLM; of GitHub Copilot; of Doubao.
    private static readonly string[] Values = ["extra_content", "provider_specific_fields", "reasoning_opaque", "encrypted_content"];

    private readonly Dictionary<string, StringBuilder> _texts = [];
    private readonly Dictionary<string, List<JsonObject>> _lists = [];
    private readonly JsonObject _values = [];
    private readonly JsonArray _calls = [];
    private readonly StringBuilder _content = new();
    private readonly StringBuilder _thinkingInContent = new();

    /// <summary>Whether no text, thinking or call has arrived yet.</summary>
    public bool IsEmpty => _content.Length == 0 && _thinkingInContent.Length == 0 && _texts.Count == 0 && _calls.Count == 0;

    /// <summary>Replaces the field <see cref="Attachments.Name"/> of a message in a request by the fields that it holds.</summary>
    public static void Restore(JsonObject message)
    {
        if (message[Attachments.Name] is not { } attached) return;

        message.Remove(Attachments.Name);
        foreach (var (name, value) in JsonNode.Parse($"{attached}")!.AsObject())
        {
            if (name != "tool_calls") message[name] = value?.DeepClone();
            else
                foreach (var (call, fields) in (message[name] as JsonArray ?? []).Zip(value!.AsArray())) CopyValues(fields!.AsObject(), call!.AsObject());
        }
    }

    /// <summary>Adds a message, or a part of one.</summary>
    /// <param name="text">The text in its field "content".</param>
    /// <param name="thinking">The thinking in that field, where Mistral sends it.</param>
    public void Add(JsonObject message, string text, string thinking)
    {
        _content.Append(text);
        _thinkingInContent.Append(thinking);
        CopyValues(message, _values);
        foreach (var name in Texts.Where(name => message[name]?.GetValueKind() == JsonValueKind.String))
            (_texts.GetValueOrDefault(name) ?? (_texts[name] = new StringBuilder())).Append($"{message[name]}");
        foreach (var name in Lists.Where(name => message[name] is JsonArray { Count: > 0 }))
            (_lists.GetValueOrDefault(name) ?? (_lists[name] = [])).AddRange(message[name]!.AsArray().OfType<JsonObject>());
    }

    public void AddText(string text) => _content.Append(text);

    /// <summary>Adds a call, or a part of one.</summary>
    public void AddCall(int index, JsonObject call)
    {
        while (_calls.Count <= index) _calls.Add(new JsonObject());
        CopyValues(call, _calls[index]!.AsObject());
    }

    /// <summary>Returns null if the server has attached nothing.</summary>
    public string? ToJson()
    {
        var fields = _values.DeepClone().AsObject();
        foreach (var (name, text) in _texts) fields[name] = text.ToString();
        foreach (var (name, parts) in _lists) fields[name] = JoinBlocks(parts);
        if (_calls.Any(call => call!.AsObject().Count > 0)) fields["tool_calls"] = _calls.DeepClone();

        var content = _content.ToString();
        if (_thinkingInContent.Length > 0)
        {
            var thinking = new JsonObject { ["type"] = "thinking", ["thinking"] = new JsonArray(TextPart(_thinkingInContent.ToString())) };
            fields["content"] = content == "" ? new JsonArray(thinking) : new JsonArray(thinking, TextPart(content));
        }
        else if (_calls.Count > 0 && content.Contains("</think>", StringComparison.Ordinal))
        {
            // MiniMax wants the thinking back between its tags.
            fields["content"] = content;
        }

        return fields.Count == 0 ? null : fields.ToJsonString();
    }

    private static JsonObject TextPart(string text) => new() { ["type"] = "text", ["text"] = text };

    private static void CopyValues(JsonObject from, JsonObject to)
    {
        foreach (var name in Values)
            if (from[name] is { } value and not JsonObject { Count: 0 } && $"{value}" != "") to[name] = value.DeepClone();
    }

    /// <summary>Joins the parts in which a block was streamed. Its signature arrives last, and is valid only for the whole text.</summary>
    private static JsonArray JoinBlocks(List<JsonObject> parts)
    {
        var blocks = new List<List<JsonObject>>();
        foreach (var part in parts)
        {
            var continues = blocks is [.., [.., var last]] && $"{last["signature"]}{last["data"]}" == ""
                && JsonNode.DeepEquals(last["type"], part["type"]) && JsonNode.DeepEquals(last["index"], part["index"]);
            if (continues) blocks[^1].Add(part);
            else blocks.Add([part]);
        }

        return [.. blocks.Select(block => new JsonObject(block.SelectMany(part => part).GroupBy(field => field.Key, field => field.Value).Select(Join)))];

        static KeyValuePair<string, JsonNode?> Join(IGrouping<string, JsonNode?> field) => new(
            field.Key,
            field.Key is "text" or "summary" or "thinking" && field.Count() > 1
                ? string.Concat(field.Select(value => $"{value}"))
                : (field.LastOrDefault(value => $"{value}" != "") ?? field.Last())?.DeepClone());
    }
}
