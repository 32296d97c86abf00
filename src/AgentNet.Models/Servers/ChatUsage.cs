using System.Text.Json.Nodes;
using AgentNet.AI.Metering;

namespace AgentNet.Models.Servers;

/// <summary>Brings the usage of chat completions into OpenAI's form, from the places that the table of <see cref="Provider"/> lists.</summary>
internal static class ChatUsage
{
    /// <summary>Returns null if the answer or event has no usage.</summary>
    public static JsonObject? Read(JsonObject answer)
    {
        if (Provider.FindUsage(answer) is not { } usage) return null;

        var (input, output) = (ProviderUsage.NumberOf(usage["prompt_tokens"]) ?? 0, ProviderUsage.NumberOf(usage["completion_tokens"]) ?? 0);

        // Gemini and xAI include the tokens of the model's thinking only in the total.
        var total = Math.Max(ProviderUsage.NumberOf(usage["total_tokens"]) ?? 0, input + output);
        var reasoning = Math.Max(ProviderUsage.CountOf(usage, provider => provider.Reasoning) ?? 0, total - input - output);
        var read = new JsonObject
        {
            ["prompt_tokens"] = input,
            ["completion_tokens"] = total - input,
            ["total_tokens"] = total,
            ["prompt_tokens_details"] = new JsonObject
            {
                ["cached_tokens"] = ProviderUsage.CountOf(usage, provider => provider.CacheReads) ?? 0,
                ["cache_write_tokens"] = ProviderUsage.CountOf(usage, provider => provider.CacheWrites) ?? 0,
            },
            ["completion_tokens_details"] = new JsonObject { ["reasoning_tokens"] = reasoning },
        };
        if (ProviderUsage.SearchesOf(usage) is { } searches) read["server_tool_use"] = new JsonObject { ["web_search_requests"] = searches };
        return read;
    }
}
