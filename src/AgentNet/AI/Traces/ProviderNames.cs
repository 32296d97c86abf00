using System.Text.RegularExpressions;
using AgentNet.AI.Metering;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Traces;

/// <summary>Finds who serves a model. A client names only its protocol, so that of OpenAI would claim DeepSeek's requests too.</summary>
internal static partial class ProviderNames
{
    public static string? Of(ChatClientMetadata? client)
    {
        if (client?.ProviderUri is not { IsAbsoluteUri: true } server) return client?.ProviderName;
        if (Provider.Of(server) is { } known) return known.Name;
        if (client.ProviderName != "openai") return client.ProviderName;

        // Behind a proxy, the model's name tells, unless anybody can host that model.
        return OfOneProvider().Match(client.DefaultModelId ?? "").Value switch
        {
            "" => server.Host,
            "claude" => "anthropic",
            "gemini" => "gcp.gemini",
            "grok" => "x_ai",
            "deepseek" => "deepseek",
            _ => "openai",
        };
    }

    [GeneratedRegex(@"^((claude|gemini|grok)(?=-)|deepseek(?=-(chat|reasoner|v\d+-[a-z]+)$)|gpt-\d|o\d)")]
    private static partial Regex OfOneProvider();
}
