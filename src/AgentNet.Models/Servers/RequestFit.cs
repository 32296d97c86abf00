using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using AgentNet.AI.Metering;

namespace AgentNet.Models.Servers;

/// <summary>Changes a request so that its server accepts it.</summary>
internal static class RequestFit
{
    // Parts of messages that refuse the limit of an answer as too large: of OpenAI, vLLM before and after 0.9, and Text Generation Inference.
    private static readonly string[] TooLarge = ["is too large: ", "in the completion)", "`max_new_tokens` must be"];

    private static readonly string[] Unknown =
        ["support", "unrecognized", "unknown", "unexpected", "extra_forbidden", "not permitted", "not allowed", "deprecated", "instead"];

    public static void Apply(JsonObject request, ServerDialect dialect)
    {
        if (request["messages"] is not JsonArray messages) return;

        foreach (var message in messages.OfType<JsonObject>()) AttachedFields.Restore(message);
        if (!dialect.IsOriginal) GatherInstructions(messages);
        CacheMarks.Apply(request, messages);
        if (dialect.IsOriginal) return;

        foreach (var message in messages.OfType<JsonObject>())
        {
            message.Remove("name");
            var calls = (message["tool_calls"] as JsonArray ?? []).OfType<JsonObject>().ToList();

            // Mistral, Kimi and Gemini refuse an empty answer, and some templates require that roles alternate, so it cannot be left out.
            var isAnswer = calls.Count == 0 && $"{message["role"]}" == "assistant";
            if (isAnswer && message["content"] is not JsonArray { Count: > 0 } && TextOf(message["content"]) == "") message["content"] = " ";

            // Gemini signs only the first of parallel calls.
            var isSigned = calls.Any(call => call.ContainsKey("extra_content"));
            foreach (var call in calls)
            {
                if (dialect.RefusesUnknownFields) call["id"] = ShortIdOf(call["id"]);

                // The value that Google's documentation names for calls whose signature is lost.
                if (dialect.NeedsSignatures && !isSigned)
                    call["extra_content"] = new JsonObject { ["google"] = new JsonObject { ["thought_signature"] = "skip_thought_signature_validator" } };
            }

            if (dialect.RefusesUnknownFields && message["tool_call_id"] is { } id) message["tool_call_id"] = ShortIdOf(id);
        }

        // Mistral refuses this field, and reports the used tokens without it.
        if (dialect.RefusesUnknownFields) request.Remove("stream_options");
    }

    /// <summary>Moves the limit of the answer into the field that the server reads.</summary>
    public static void SetLimit(JsonObject request, string field)
    {
        if (request[Other(field)] is not { } limit) return;

        request.Remove(Other(field));
        request[field] = limit;
    }

    /// <summary>Corrects the limit after a refusal. Returns the field that the server reads, or null when it has refused something else.</summary>
    public static string? CorrectLimit(JsonObject request, string field, Refusal refusal)
    {
        // If the limit is too large, it is left out: the server's own is stricter.
        var isTooLarge = refusal.Mentions(TooLarge);
        if (request[field] is not { } limit) return null;

        // A refusal of the value names the field too. The server may ignore the other field, and no later answer would be limited.
        var isUnknown = refusal.Mentions(field) && refusal.Mentions(Unknown) && !refusal.Mentions("at most", "maximum", "less than", "range", "exceed");
        if (!isTooLarge && !isUnknown) return null;

        request.Remove(field);
        if (isTooLarge) return field;

        request[Other(field)] = limit.DeepClone();
        return Other(field);
    }

    private static string Other(string field) => field == ServerDialect.MaxTokens ? ServerDialect.MaxCompletionTokens : ServerDialect.MaxTokens;

    /// <summary>Joins all instructions in one system message at the beginning, since many models accept no other.</summary>
    private static void GatherInstructions(JsonArray messages)
    {
        var instructions = messages.Where(message => $"{message!["role"]}" is "system" or "developer").ToList();
        if (instructions.Count == 0 || (instructions.Count == 1 && instructions[0] == messages[0])) return;

        foreach (var message in instructions) messages.Remove(message);
        messages.Insert(0, new JsonObject { ["role"] = "system", ["content"] = string.Join("\n\n", instructions.Select(message => TextOf(message!["content"]))) });
    }

    private static string TextOf(JsonNode? content) => content is JsonArray parts ? string.Concat(parts.Select(part => $"{part!["text"]}")) : $"{content}";

    /// <summary>Returns the id if it has nine letters or digits, as Mistral requires, or a hash of that length.</summary>
    private static string ShortIdOf(JsonNode? id) =>
        $"{id}" is { Length: 9 } known && known.All(char.IsAsciiLetterOrDigit) ? known : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{id}")))[..9];
}
