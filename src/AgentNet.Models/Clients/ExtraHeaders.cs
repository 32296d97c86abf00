using AgentNet.ReadyAgents.Models;

namespace AgentNet.Models.Clients;

/// <summary>Adds the headers of a model's settings to each request to its server. They replace those of the client.</summary>
internal sealed class ExtraHeaders(ModelOptions model, HttpMessageHandler network) : DelegatingHandler(network)
{
    private static readonly string[] OfConnection = ["Connection", "Transfer-Encoding", "Upgrade", "Accept-Encoding"];

    public static HttpMessageHandler AddTo(HttpMessageHandler network, ModelOptions model) =>
        model.Headers.Count == 0 ? network : new ExtraHeaders(model, network);

    /// <summary>The exceptions of .NET would repeat the value, which may be a key.</summary>
    public static void Validate(string name, ModelOptions model)
    {
        using var request = new HttpRequestMessage();
        foreach (var (header, value) in model.Headers)
        {
            if (OfConnection.Contains(header, StringComparer.OrdinalIgnoreCase) || !request.Headers.TryAddWithoutValidation(header, ""))
            {
                throw new AgentNetException(
                    "invalid-setting",
                    $"Models:{name}:Headers cannot have '{header}'. Use a name such as X-Title, and leave the headers of content and connection to the node.");
            }

            if (!CanSend(value))
                throw new AgentNetException("invalid-setting", $"Models:{name}:Headers:{header} must be one line of ASCII characters. Correct its value.");
        }
    }

    public static bool CanSend(string value) => !value.AsSpan().Trim().ContainsAnyExceptInRange(' ', '~');

    protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        foreach (var (name, value) in model.Headers)
        {
            request.Headers.Remove(name);
            if (value.Trim() is { Length: > 0 } sent) request.Headers.TryAddWithoutValidation(name, sent);
        }

        return base.SendAsync(request, cancellationToken);
    }
}
