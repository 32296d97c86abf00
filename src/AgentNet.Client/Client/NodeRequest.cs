using System.Net.Http.Headers;

namespace AgentNet.Client;

/// <summary>A request that any node can answer.</summary>
internal sealed record NodeRequest(HttpMethod Method, string Path, byte[]? Json = null)
{
    private const int LargeBody = 1 << 20;

    // Nodes of later releases can tell from it which answers this client reads.
    private static readonly ProductInfoHeaderValue Product = new("agentnet", typeof(NodeRequest).Assembly.GetName().Version?.ToString(2));

    /// <summary>Whether the request can be sent to a second node when the first one dies before it answers.</summary>
    public bool MayRepeat { get; init; } = true;

    /// <summary>Whether to return as soon as the response begins, instead of at its end.</summary>
    public bool IsStream { get; init; }

    public IReadOnlyDictionary<string, string?> Headers { get; init; } = new Dictionary<string, string?>();

    public HttpRequestMessage ToMessage(Uri node, string? apiKey)
    {
        // Behind a proxy, the address of the node may have a path.
        var message = new HttpRequestMessage(Method, new Uri(node.AbsoluteUri.TrimEnd('/') + Path));
        message.Headers.UserAgent.Add(Product);
        foreach (var (name, value) in Headers) message.Headers.Add(name, value);
        if (apiKey is not null) message.Headers.Authorization = new AuthenticationHeaderValue("Bearer", apiKey);
        if (Json is not null) message.Content = new ByteArrayContent(Json) { Headers = { ContentType = new("application/json") } };

        // Lets the node refuse a large body before it is sent. Otherwise it would close the connection in the middle.
        message.Headers.ExpectContinue = Json?.Length > LargeBody;
        return message;
    }
}
