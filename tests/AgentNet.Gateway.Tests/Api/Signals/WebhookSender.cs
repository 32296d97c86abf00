using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using AgentNet.Signals;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Signals;

/// <summary>Adds a webhook to a running node, and delivers events to it with the headers of its kind of service.</summary>
internal sealed class WebhookSender
{
    private readonly HttpClient _http;

    public WebhookSender(HttpClient http, IServiceProvider node, WebhookOptions options)
    {
        _http = http;
        Options = options;
        options.Secret = $"whsec_{Convert.ToBase64String(RandomNumberGenerator.GetBytes(24))}";
        if (options.Signal == "") options.Signal = Name;
        node.GetRequiredService<AgentNetOptions>().Webhooks[Name] = options;
    }

    public string Name { get; } = $"hook{Guid.NewGuid():n}";

    public WebhookOptions Options { get; }

    public string Prefix { get; init; } = "/v1/hooks";

    /// <param name="id">The id of the event, for services that send it in a header.</param>
    /// <param name="type">The type of the event, for services that send it in a header.</param>
    public async Task<(int Status, JsonNode Body)> DeliverAsync(
        string body, string? id = null, string type = "push", string contentType = "application/json", string headerPrefix = "webhook")
    {
        id ??= $"{Guid.NewGuid()}";
        var time = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var secret = Options.Kind == "standard" ? Convert.FromBase64String(Options.Secret["whsec_".Length..]) : Encoding.UTF8.GetBytes(Options.Secret);
        (string, string)[] headers = Options.Kind switch
        {
            "github" => [("X-GitHub-Delivery", id), ("X-GitHub-Event", type), ("X-Hub-Signature-256", $"sha256={Convert.ToHexStringLower(Sign(body))}")],
            "stripe" => [("Stripe-Signature", $"t={time},v1={Convert.ToHexStringLower(Sign($"{time}.{body}"))}")],
            "standard" =>
            [
                ($"{headerPrefix}-id", id), ($"{headerPrefix}-timestamp", $"{time}"),
                ($"{headerPrefix}-signature", $"v1,{Convert.ToBase64String(Sign($"{id}.{time}.{body}"))}"),
            ],
            _ => [("X-Event-Id", id), ("X-Topic", type), ("X-Signature", Convert.ToBase64String(Sign(body)))],
        };

        using var request = new HttpRequestMessage(HttpMethod.Post, $"{Prefix}/{Name}");
        request.Content = new StringContent(body, new MediaTypeHeaderValue(contentType));
        foreach (var (name, value) in headers) request.Headers.Add(name, value);
        using var answer = await _http.SendAsync(request);
        return ((int)answer.StatusCode, JsonNode.Parse(await answer.Content.ReadAsStringAsync()) ?? new JsonObject());

        byte[] Sign(string text) => HMACSHA256.HashData(secret, Encoding.UTF8.GetBytes(text));
    }
}
