using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.AI;
using OpenAI.Chat;

// OpenAI's library marks the access to unknown fields as experimental.
#pragma warning disable SCME0001

namespace AgentNet.Models.Servers;

/// <summary>
/// Anthropic's marks for its cache in a request of chat completions, as OpenRouter and other gateways take them. OpenAI's library cannot write them, so a
/// field of our own asks for them, and is replaced before the request is sent.
/// </summary>
internal static class CacheMarks
{
    private const string Field = "agentnet_cache_marks";
    private const string HourField = "agentnet_cache_hour";

    private static readonly byte[] Path = Encoding.UTF8.GetBytes($"$.{Field}");
    private static readonly byte[] HourPath = Encoding.UTF8.GetBytes($"$.{HourField}");

    public static JsonObject Create(bool lastsAnHour) => lastsAnHour ? new() { ["type"] = "ephemeral", ["ttl"] = "1h" } : new() { ["type"] = "ephemeral" };

    /// <summary>Gateways put the maker before the name of a model, as in anthropic/claude-sonnet-4.6.</summary>
    public static bool AreNeededBy(IChatClient model) => model.GetService<OpenAIModel>() is not null
        && model.GetService<ChatClientMetadata>()?.DefaultModelId?.Contains("anthropic/", StringComparison.OrdinalIgnoreCase) == true;

    /// <param name="mayContinue">Whether another request can follow. Otherwise only the instructions are marked.</param>
    public static ChatCompletionOptions Request(bool mayContinue, bool lastsAnHour)
    {
        var options = new PromptCache.ChatWithCache();
        options.Patch.Set(Path, mayContinue);
        if (lastsAnHour) options.Patch.Set(HourPath, true);
        return options;
    }

    /// <summary>Marks the instructions, the end of this request, and the end of the one before.</summary>
    public static void Apply(JsonObject request, JsonArray messages)
    {
        if (request[Field]?.GetValue<bool>() is not { } mayContinue) return;

        request.Remove(Field);
        var lastsAnHour = request.Remove(HourField);
        var roles = messages.Select(message => $"{message!["role"]}").ToList();
        HashSet<int> marked = [roles.FindLastIndex(role => role is "system" or "developer")];
        if (mayContinue) marked.UnionWith([roles.LastIndexOf("assistant") - 1, roles.Count - 1]);
        foreach (var index in marked.Where(index => index >= 0)) Mark(messages[index]!, lastsAnHour);
    }

    // Anthropic refuses a mark on an empty text.
    private static void Mark(JsonNode message, bool lastsAnHour)
    {
        if (message["content"] is JsonValue text && !string.IsNullOrWhiteSpace($"{text}"))
            message["content"] = new JsonArray(new JsonObject { ["type"] = "text", ["text"] = $"{text}" });
        if ((message["content"] as JsonArray)?.LastOrDefault(part => !string.IsNullOrWhiteSpace($"{part?["text"]}")) is { } last)
            last["cache_control"] = Create(lastsAnHour);
    }
}
