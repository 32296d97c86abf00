using System.Text.Json.Nodes;
using AgentNet.Models.Clients;
using AgentNet.ReadyAgents.Models;
using Google.GenAI.Types;
using Microsoft.Extensions.AI;

namespace AgentNet.Providers;

/// <summary>Google's Gemini API, which <see cref="ProviderProtocol"/> finds by the name of this class.</summary>
internal sealed class GeminiProtocol : ProviderProtocol
{
    private const string DefaultVersion = "v1beta";

    public override IChatClient CreateClient(ModelOptions model, string key, HttpMessageHandler network)
    {
        var (root, version) = SplitEndpoint(model);

        // The node retries the task, and its handler limits the time. Without these flags, variables of the machine could choose Vertex AI.
        var client = new Google.GenAI.Client(
            enterprise: false,
            vertexAI: false,
            apiKey: key,
            httpOptions: new HttpOptions { BaseUrl = root, ApiVersion = version ?? DefaultVersion, RetryOptions = new HttpRetryOptions { Attempts = 1 } },
            clientOptions: new ClientOptions { HttpClientFactory = () => new HttpClient(new Efforts(network)) { Timeout = Timeout.InfiniteTimeSpan } });
        return client.AsIChatClient(model.Name);
    }

    public override HttpRequestMessage DescribeModel(ModelOptions model, string key)
    {
        var (root, version) = SplitEndpoint(model);
        var name = Uri.EscapeDataString(model.Name.Split('/')[^1]);
        return new HttpRequestMessage(HttpMethod.Get, $"{root}/{version ?? DefaultVersion}/models/{name}") { Headers = { { "x-goog-api-key", key } } };
    }

    /// <summary>Gemini 2.5 needs a budget of tokens instead of a level, and some models cannot be told not to think.</summary>
    private sealed class Efforts(HttpMessageHandler network) : EffortForms(network)
    {
        private const string Level = "thinkingLevel";
        private const string Budget = "thinkingBudget";

        protected override string? FormOf(JsonObject request) =>
            ThinkingOf(request)?[Level] is { } level ? $"{level}" : (int?)ThinkingOf(request)?[Budget] == 0 ? "none" : null;

        protected override void Replace(JsonObject request)
        {
            var thinking = ThinkingOf(request)!;
            if (thinking.Remove(Level, out var level)) thinking[Budget] = BudgetOf($"{level}");
            else thinking.Remove(Budget);
        }

        private static JsonObject? ThinkingOf(JsonObject request) => request["generationConfig"]?["thinkingConfig"] as JsonObject;
    }
}
