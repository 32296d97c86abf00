using System.Net.Http.Json;
using System.Text.Json.Nodes;
using AgentNet.Agents;
using AgentNet.Models;
using AgentNet.Models.Clients;
using AgentNet.ReadyAgents.Models;
using Anthropic;
using Microsoft.Extensions.AI;

namespace AgentNet.Providers;

/// <summary>Anthropic's Messages API, which <see cref="ProviderProtocol"/> finds by the name of this class.</summary>
internal sealed class AnthropicProtocol : ProviderProtocol
{
    // Each request needs a limit, and the library's default of 1,024 tokens leaves no room for thinking.
    private const int DefaultOutputTokens = 16_000;

    public override IChatClient CreateClient(ModelOptions model, string key, HttpMessageHandler network)
    {
        var client = new AnthropicClient
        {
            BaseUrl = SplitEndpoint(model).Root,
            ApiKey = key,
            HttpClient = new HttpClient(new RetryAfterHandler(new Efforts(network))) { Timeout = Timeout.InfiniteTimeSpan },

            // The node retries the task, and its handler limits the time.
            MaxRetries = 0,
            Timeout = TimeSpan.FromDays(1),
            StreamIdleTimeout = Timeout.InfiniteTimeSpan,

            // The node has its own span for each request.
            OpenTelemetry = false,
        };

        // The library sends the key as a bearer token, which some other servers with this protocol do not read.
        if (key != ModelHosting.NoKey) client.HttpClient.DefaultRequestHeaders.Add("x-api-key", key);
        return client.AsIChatClient(model.Name, DefaultOutputTokens);
    }

    public override HttpRequestMessage DescribeModel(ModelOptions model, string key) =>
        new(HttpMethod.Get, $"{SplitEndpoint(model).Root}/v1/models/{Uri.EscapeDataString(model.Name)}")
        {
            Headers = { { "x-api-key", key }, { "anthropic-version", "2023-06-01" } },
        };

    /// <summary>Models before 4.6 need a budget of tokens instead of adaptive thinking, and some newer ones cannot be told not to think.</summary>
    private sealed class Efforts(HttpMessageHandler network) : EffortForms(network)
    {
        private const int SmallestBudget = 1024;

        protected override string? FormOf(JsonObject request) => $"{request["thinking"]?["type"]}" is ("adaptive" or "disabled") and var form ? form : null;

        protected override void Replace(JsonObject request)
        {
            var isAdaptive = FormOf(request) == "adaptive";
            var output = request["output_config"] as JsonObject;

            // The budget is a part of the answer's limit.
            var budget = Math.Min(BudgetOf($"{output?["effort"]}"), (int)request["max_tokens"]! * 3 / 4);
            request.Remove("thinking");
            if (!isAdaptive) return;

            if (budget >= SmallestBudget) request["thinking"] = new JsonObject { ["type"] = "enabled", ["budget_tokens"] = budget };
            if (output?.Remove("effort") == true && output.Count == 0) request.Remove("output_config");
        }
    }

    /// <summary>The library's exceptions have no headers, so the wait moves into the body, where the node also finds that of Gemini.</summary>
    private sealed class RetryAfterHandler(HttpMessageHandler network) : DelegatingHandler(network)
    {
        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (response is not { IsSuccessStatusCode: false, Headers.RetryAfter.Delta: { } wait }) return response;

            using var original = response.Content;
            var text = await original.ReadAsStringAsync(cancellationToken);
            var error = AgentJson.TryParse(text) as JsonObject ?? new JsonObject { ["message"] = text };
            error["retryDelay"] = $"{(long)wait.TotalSeconds}s";
            response.Content = JsonContent.Create(error);
            return response;
        }
    }
}
