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
            clientOptions: new ClientOptions { HttpClientFactory = () => new HttpClient(network) { Timeout = Timeout.InfiniteTimeSpan } });
        return client.AsIChatClient(model.Name);
    }

    public override HttpRequestMessage DescribeModel(ModelOptions model, string key)
    {
        var (root, version) = SplitEndpoint(model);
        var name = Uri.EscapeDataString(model.Name.Split('/')[^1]);
        return new HttpRequestMessage(HttpMethod.Get, $"{root}/{version ?? DefaultVersion}/models/{name}") { Headers = { { "x-goog-api-key", key } } };
    }
}
