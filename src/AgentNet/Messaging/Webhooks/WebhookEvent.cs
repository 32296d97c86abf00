using System.Globalization;
using System.Text;
using AgentNet.Signals;
using AgentNet.Tasks;
using AgentNet.Tasks.Waits;

namespace AgentNet.Messaging.Webhooks;

/// <summary>An event that another service has reported, and whose signature is valid.</summary>
/// <param name="Webhook">The name of the webhook that has received it.</param>
/// <param name="Id">The id of its signal. It is the same when the service sends the event again.</param>
/// <param name="Type">Its type, such as "payment_intent.succeeded"; empty if it names none.</param>
/// <param name="Content">Its JSON, or its text if it is not JSON; null if it is too large to keep.</param>
internal sealed record WebhookEvent(string Webhook, string Id, string Type, JsonNode? Content)
{
    private const int MaxTypeLength = 200;

    /// <summary>The id that release 0.2b gave the same event, if that is another one.</summary>
    public string? EarlierId { get; init; }

    /// <param name="header">Returns a header of the request, or an empty text.</param>
    /// <param name="body">Null if it is too large to keep.</param>
    /// <param name="bodyHash">The SHA-256 of the body as it was sent.</param>
    public static WebhookEvent Read(string webhook, WebhookOptions options, Func<string, string> header, byte[]? body, byte[] bodyHash)
    {
        var content = body is null ? null : Parse(body);
        var type = Find(options.TypePlace);
        if (options is { Kind: WebhookOptions.GitHub, EventType: "" } && type != "" && Find("action") is { Length: > 0 } action) type += $".{action}";

        var idOfBody = $"{webhook}-{Convert.ToHexStringLower(bodyHash.AsSpan(0, 16))}";
        var id = Find(options.IdPlace) is { Length: > 0 } given ? IdOf(webhook, given) : idOfBody;
        return new WebhookEvent(webhook, id, type.Length > MaxTypeLength ? type[..MaxTypeLength] : type, content)
        {
            EarlierId = id == idOfBody ? null : idOfBody,
        };

        string Find(string place) => place.StartsWith(WebhookOptions.HeaderPrefix, StringComparison.OrdinalIgnoreCase)
            ? header(place[WebhookOptions.HeaderPrefix.Length..].Trim())
            : TextAt(content, place);
    }

    /// <summary>Returns the text or number at a place such as "data.object.id", or an empty text.</summary>
    public static string TextAt(JsonNode? content, string path)
    {
        var value = path.Split('.').Aggregate(content, (node, step) => node switch
        {
            JsonObject members => members[step],
            JsonArray items when int.TryParse(step, NumberStyles.None, CultureInfo.InvariantCulture, out var index) && index < items.Count => items[index],
            _ => null,
        });
        return path != "" && value is JsonValue ? value.ToString() : "";
    }

    private static string IdOf(string webhook, string given) => $"{webhook}-{given}" is var id && TaskRequestRules.IsValidId(id) && !id.Contains('~')
        ? id
        : $"{webhook}-{SignalRules.HashOf(given)}";

    private static JsonNode Parse(byte[] body)
    {
        try
        {
            var content = JsonNode.Parse(body, documentOptions: new JsonDocumentOptions { AllowDuplicateProperties = false });

            // Texts are decoded only when they are used, so half of a surrogate pair would fail later.
            if (content?.ToJsonString() is not null) return content;
        }
        catch (Exception wrong) when (wrong is JsonException or InvalidOperationException or ArgumentException)
        {
            // The dead letter shows what was sent.
        }

        return Encoding.UTF8.GetString(body);
    }
}
