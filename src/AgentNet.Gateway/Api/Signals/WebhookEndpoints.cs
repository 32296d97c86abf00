using System.Net;
using System.Security.Cryptography;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Tenants;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Http;
using AgentNet.Messaging.Webhooks;
using AgentNet.Signals;
using Microsoft.AspNetCore.Http.Features;

namespace AgentNet.Gateway.Api.Signals;

/// <summary>The addresses at which other services report events. These services have no key of the node, but sign their requests.</summary>
internal static class WebhookEndpoints
{
    // GitHub sends no larger events.
    private const int MaxBodyBytes = 25 << 20;
    private const int BufferBytes = 16 << 10;

    private static ReadOnlySpan<byte> FormField => "payload="u8;

    public static void MapWebhooks(this IEndpointRouteBuilder routes) =>
        routes.MapTopic("signals", Permission.Use).ForTenants().MapReceiver("/hooks/{name}")
            .WithSummary("Receives a signed event of another service, such as GitHub or Stripe, and sends it as a signal, as AgentNet:Webhooks:NAME says. "
                + "An event that is ignored or becomes a dead letter is answered with 202.")
            .Produces<SentSignal>().Produces<UnusedEventResource>(StatusCodes.Status202Accepted)
            .ProducesProblem(StatusCodes.Status401Unauthorized);

    public static RouteHandlerBuilder MapReceiver(this IEndpointRouteBuilder routes, string pattern)
    {
        routes.ServiceProvider.GetRequiredService<MappedRoutes>().HasWebhooks = true;
        return routes.MapPost(pattern, ReceiveAsync).AuditOnlyRefusals().Accepts<JsonElement>("application/json", "*/*").AllowAnonymous();
    }

    private static async Task<IResult> ReceiveAsync(string name, HttpContext http, WebhookReceiver receiver, TimeProvider clock)
    {
        var webhook = receiver.Find(name);
        using var signature = new WebhookSignature(webhook, Header, clock.GetUtcNow());
        var (body, hash) = signature.CanBeValid ? await ReadBodyAsync(http, signature) : (null, []);
        if (!signature.IsValid()) throw new AgentNetException("signature-invalid", $"{signature.Refusal} See AgentNet:Webhooks:{name}.");

        // GitHub tests a new webhook with this event.
        if (webhook.Kind == WebhookOptions.GitHub && Header("X-GitHub-Event") == "ping") return GatewayJson.Answer<SentSignal?>(null);

        // GitHub sends its JSON as a field of a form, unless the owner of the webhook has chosen another content type.
        if (body is not null && body.AsSpan().StartsWith(FormField)) body = WebUtility.UrlDecodeToBytes(body, FormField.Length, body.Length - FormField.Length);

        var received = WebhookEvent.Read(name, webhook, Header, body, hash);
        var (signal, letter) = await receiver.ReceiveAsync(received);
        return signal is not null
            ? GatewayJson.Answer(signal)
            : GatewayJson.Answer(new UnusedEventResource(received.Id, Ignored: letter is null, letter?.Id, letter?.Reason), StatusCodes.Status202Accepted);

        // Services that use Svix follow Standard Webhooks, with other names for the headers.
        string Header(string header) => webhook.Kind == WebhookOptions.Standard && !http.Request.Headers.ContainsKey(header)
            ? http.Request.Headers[header.Replace("webhook-", "svix-")].ToString()
            : http.Request.Headers[header].ToString();
    }

    /// <summary>Returns no body if it is too large for a signal. So a client that has not signed in cannot make the node keep more in memory.</summary>
    private static async Task<(byte[]? Body, byte[] Hash)> ReadBodyAsync(HttpContext http, WebhookSignature signature)
    {
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit) limit.MaxRequestBodySize = MaxBodyBytes;
        using var body = new MemoryStream();
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var buffer = new byte[BufferBytes];
        while (await http.Request.Body.ReadAsync(buffer, http.RequestAborted) is > 0 and var count)
        {
            signature.Append(buffer.AsSpan(0, count));
            hash.AppendData(buffer, 0, count);
            if (body.Length <= SignalClient.MaxSize) await body.WriteAsync(buffer.AsMemory(0, count), http.RequestAborted);
        }

        return (body.Length <= SignalClient.MaxSize ? body.ToArray() : null, hash.GetCurrentHash());
    }
}

/// <summary>An event that was received, and is no signal.</summary>
/// <param name="Ignored">Whether the webhook does not take events of this type.</param>
/// <param name="DeadLetter">The id of the dead letter that keeps the event.</param>
/// <param name="Problem">Why it is a dead letter.</param>
internal sealed record UnusedEventResource(string Id, bool Ignored, string? DeadLetter, Problem? Problem);
