using System.Net;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.AI.Metering;

namespace AgentNet.Models.Servers;

/// <summary>
/// Corrects an answer of a server that deviates from OpenAI's protocol, before OpenAI's library reads it: one unexpected field is enough
/// for the library to reject the whole answer. Unknown fields are left out, except for the <see cref="AttachedFields"/>.
/// </summary>
internal sealed class AnswerRepair
{
    /// <summary>The field of the last event that has the citations. OpenAI's library drops those of a stream.</summary>
    public const string CitationsField = "agentnet_citations";

    private const string LettersAndDigits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";

    private readonly List<Call> _calls = [];
    private readonly AttachedFields _attached = new();
    private readonly AnswerSources _sources = new();
    private string? _finishReason;

    /// <summary>Corrects an answer that came in one piece.</summary>
    public JsonObject RepairWhole(JsonObject answer)
    {
        ThrowIfFailed(answer);
        _sources.AddListed(answer);
        var message = ReadMessage(answer, isWhole: true);
        foreach (var call in _calls) call.Complete((message["tool_calls"]![call.Index] as JsonObject)!);
        return Attach(Wrap(answer, new JsonObject { ["index"] = 0, ["message"] = message, ["finish_reason"] = FinishReason }));
    }

    /// <summary>Corrects one event of a streamed answer. The last event comes from <see cref="End"/>.</summary>
    public JsonObject RepairPart(JsonObject part)
    {
        ThrowIfFailed(part);
        _sources.AddListed(part);
        return part["choices"] is JsonArray { Count: > 0 }
            ? Wrap(part, new JsonObject { ["index"] = 0, ["delta"] = ReadMessage(part, isWhole: false), ["finish_reason"] = null })
            : Wrap(part);
    }

    /// <summary>Notes the text of an event that needs no correction.</summary>
    public void AddText(string text) => _attached.AddText(text);

    /// <summary>The last event of a streamed answer; null when the connection broke before the end.</summary>
    /// <param name="isDone">Whether the server has marked the end of the answer. Otherwise the connection was closed.</param>
    public JsonObject? End(bool isDone)
    {
        if (!isDone && _finishReason is null) return null;

        var calls = _calls.Select(call =>
        {
            var last = new JsonObject { ["index"] = call.Index, ["function"] = new JsonObject() };
            call.Complete(last);
            return last;
        });
        var delta = new JsonObject { ["tool_calls"] = new JsonArray([.. calls]) };
        return Attach(Wrap([], new JsonObject { ["index"] = 0, ["delta"] = delta, ["finish_reason"] = FinishReason }));
    }

    private JsonObject Attach(JsonObject answer)
    {
        if (_attached.ToJson() is { } fields) answer[Attachments.Name] = fields;
        if (_sources.ToJson() is { } citations) answer[CitationsField] = citations;
        return answer;
    }

    private string FinishReason => _finishReason ?? (_calls.Count > 0 ? "tool_calls" : "stop");

    private static JsonObject Wrap(JsonObject answer, params JsonNode[] choices)
    {
        var wrapped = new JsonObject
        {
            ["id"] = TextOf(answer["id"]),
            ["object"] = "chat.completion",
            ["created"] = NumberOf(answer["created"]) ?? 0,
            ["model"] = TextOf(answer["model"]),
            ["choices"] = new JsonArray(choices),
        };
        if (ChatUsage.Read(answer) is { } usage) wrapped["usage"] = usage;
        return wrapped;
    }

    private JsonObject ReadMessage(JsonObject answer, bool isWhole)
    {
        var choice = (answer["choices"] as JsonArray)?.FirstOrDefault() as JsonObject ?? [];
        _finishReason ??= ReadFinishReason(TextOf(choice["finish_reason"]));

        // Some servers send a whole message in an event that should have only a part of it. Perplexity sends both, with all text so far in the message.
        var (delta, whole) = (choice["delta"] as JsonObject, choice["message"] as JsonObject);
        isWhole |= whole is not null && _finishReason is not null && _attached.IsEmpty && TextOf(delta?["content"]) == "" && delta?["tool_calls"] is null;
        var message = (isWhole ? whole ?? delta : delta ?? whole) ?? [];
        var (text, thinking) = ReadContent(message["content"]);
        _attached.Add(message, text, thinking);
        _sources.AddAnnotated(message);
        foreach (var name in (string[])["reasoning_content", "reasoning"])
            if (thinking == "") thinking = TextOf(message[name]);

        var read = new JsonObject { ["role"] = "assistant", ["content"] = text };
        if (thinking != "") read["reasoning_content"] = thinking;
        if (TextOf(message["refusal"]) is { Length: > 0 } refusal) read["refusal"] = refusal;
        if (message["tool_calls"] is JsonArray { Count: > 0 } calls) read["tool_calls"] = new JsonArray([.. calls.OfType<JsonObject>().Select(ReadCall)]);
        return read;
    }

    /// <summary>A text, or a list of parts, as Mistral sends it for models that think.</summary>
    private static (string Text, string Thinking) ReadContent(JsonNode? content)
    {
        if (content is not JsonArray parts) return (TextOf(content), "");

        var (text, thinking) = ("", "");
        foreach (var part in parts.OfType<JsonObject>())
        {
            if (part["thinking"] is { } thoughts) thinking += ReadContent(thoughts).Text;
            else text += TextOf(part["text"]);
        }

        return (text, thinking);
    }

    private static string? ReadFinishReason(string reason) => reason.ToLowerInvariant() switch
    {
        "" => null,
        "length" or "max_tokens" or "model_length" => "length",
        "content_filter" or "refusal" or "guardrail_intervened" or "safety" or "sensitive"
            or "recitation" or "prohibited_content" or "blocklist" => "content_filter",
        "tool_calls" or "tool_use" or "function_call" => "tool_calls",
        "error" or "abort" or "network_error" or "insufficient_system_resource" => throw new HttpRequestException("The server could not complete the answer.", null, HttpStatusCode.ServiceUnavailable),
        _ => "stop",
    };

    private JsonNode ReadCall(JsonObject part, int position)
    {
        var function = part["function"] as JsonObject ?? [];
        var (id, name) = (TextOf(part["id"]), TextOf(function["name"]));
        var arguments = function["arguments"] is JsonObject whole ? whole.ToJsonString() : TextOf(function["arguments"]);

        // Gemini gives parallel calls the same index, and other servers send no index.
        var index = NumberOf(part["index"]) ?? position;
        var call = _calls.FindLast(known => known.ServerIndex == index);
        var isNew = call is null || call.EndsBefore(id, name, arguments);
        if (isNew)
        {
            call = new Call(_calls.Count, index, id);
            _calls.Add(call);
        }

        _attached.AddCall(call!.Index, part);
        var read = new JsonObject { ["index"] = call.Index, ["type"] = "function" };
        if (isNew) read["id"] = id != "" && _calls.Count(known => known.ServerId == id) == 1 ? id : RandomNumberGenerator.GetString(LettersAndDigits, 9);
        read["function"] = call.Add(name, arguments);
        return read;
    }

    /// <summary>Throws if the answer is an error, which some servers send with the status 200.</summary>
    private static void ThrowIfFailed(JsonObject answer)
    {
        if (answer["error"] is { } error) throw Refusal.InAnswer(error);
    }

    private static string TextOf(JsonNode? node) => node is JsonValue value && value.TryGetValue<string>(out var text) ? text : "";

    private static long? NumberOf(JsonNode? node) =>
        node?.GetValueKind() == JsonValueKind.Number && node.AsValue().TryGetValue<double>(out var number) ? (long)number : null;

    /// <summary>A function call, whose arguments may arrive in parts.</summary>
    private sealed class Call(int index, long serverIndex, string serverId)
    {
        private string _name = "";
        private string _arguments = "";

        public int Index => index;

        public long ServerIndex => serverIndex;

        public string ServerId => serverId;

        /// <summary>Whether the next part belongs to another call, although it has the same index.</summary>
        public bool EndsBefore(string id, string name, string arguments) =>
            name != "" && ((id != "" && serverId != "" && id != serverId) || (!string.IsNullOrWhiteSpace(arguments) && IsWhole(_arguments)));

        public JsonObject Add(string name, string arguments)
        {
            var added = new JsonObject { ["arguments"] = arguments };
            if (_name == "" && name != "") added["name"] = _name = name;
            _arguments += arguments;
            return added;
        }

        /// <summary>Adds missing arguments and a missing name. The model is then told that the function is unknown.</summary>
        public void Complete(JsonObject call)
        {
            if (string.IsNullOrWhiteSpace(_arguments)) call["function"]!["arguments"] = "{}";
            if (_name == "") call["function"]!["name"] = "unnamed";
        }

        private static bool IsWhole(string json)
        {
            try
            {
                using var parsed = JsonDocument.Parse(json);
                return true;
            }
            catch (JsonException)
            {
                return false;
            }
        }
    }
}
