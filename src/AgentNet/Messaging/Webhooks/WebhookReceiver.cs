using System.Text;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Signals;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Telemetry;
using AgentNet.Tenants;

namespace AgentNet.Messaging.Webhooks;

/// <summary>
/// Sends the events of webhooks as signals, and stores those that cannot be sent as dead letters. Refusing them would not help: Stripe switches off an
/// address that keeps failing, and GitHub never sends an event again.
/// </summary>
internal sealed class WebhookReceiver(
    SignalClient signals, DeadLetterStore letters, PayloadStore payloads, AgentNetOptions options, AgentNetMetrics metrics, TimeProvider clock,
    ILogger<WebhookReceiver> logger)
{
    /// <exception cref="AgentNetException">The node has no such webhook.</exception>
    public WebhookOptions Find(string name) => options.Webhooks.GetValueOrDefault(name)
        ?? throw new AgentNetException("unknown-webhook", $"There is no webhook '{name}'. AgentNet:Webhooks:{name} would add it.");

    /// <summary>Returns when the signal or the dead letter is stored. It cannot be cancelled, since a sender that stops waiting may not try again.</summary>
    /// <exception cref="AgentNetException">The network is busy, and the sender should repeat the event.</exception>
    public Task<WebhookOutcome> ReceiveAsync(WebhookEvent received)
    {
        var webhook = Find(received.Webhook);
        return HandleAsync(received, webhook, webhook.Tenant, senderRepeats: webhook.Kind != WebhookOptions.GitHub);
    }

    /// <summary>Handles the event of a dead letter again, with the settings that its webhook has now. It stays with its tenant.</summary>
    /// <exception cref="AgentNetException">It cannot be sent this time either, and remains a dead letter.</exception>
    public async Task<SentSignal?> ResendAsync(DeadLetter letter, CancellationToken cancellationToken)
    {
        var (message, webhook) = (letter.Message, Find(letter.Webhook));
        var content = JsonNode.Parse((await payloads.ReadAsync(message.Content, cancellationToken)).Span);
        var type = WebhookEvent.TextAt(content, webhook.TypePlace) is { Length: > 0 } inBody ? inBody : message.Type;
        var outcome = await HandleAsync(new WebhookEvent(letter.Webhook, message.Id, type, content), webhook, message.Tenant, senderRepeats: false);
        return outcome.DeadLetter is { } again ? throw new AgentNetException(again.Reason) : outcome.Signal;
    }

    private async Task<WebhookOutcome> HandleAsync(WebhookEvent received, WebhookOptions webhook, string tenant, bool senderRepeats)
    {
        using var scope = Tenant.UseOrAll(tenant);
        if (IsIgnored(received, webhook)) return new WebhookOutcome();

        // The same event has the same dead letter, however often it is delivered.
        var letterId = TaskIds.Hash(Encoding.UTF8.GetBytes(TenantId.Add(tenant, received.Id)));
        try
        {
            var sent = await FindSentAsync(received, webhook)
                ?? await signals.SendOnceAsync(webhook.Signal, KeyOf(received, webhook), received.Content, received.Id);
            await letters.DeleteAsync(letterId);
            return new WebhookOutcome(sent);
        }
        catch (AgentNetException refused) when (!senderRepeats || !Retry.IsTemporary(refused))
        {
            return new WebhookOutcome(DeadLetter: await KeepAsync(received, letterId, refused.Problem));
        }
    }

    /// <summary>GitHub has the second part of a type in the body. If that cannot be read, "issues" may be the "issues.opened" that the webhook takes.</summary>
    private static bool IsIgnored(WebhookEvent received, WebhookOptions webhook) => received.Type != "" && !webhook.Takes(received.Type)
        && (received.Content is JsonObject || !webhook.Events.Any(entry => entry.StartsWith($"{received.Type}.", StringComparison.OrdinalIgnoreCase)));

    private async Task<SentSignal?> FindSentAsync(WebhookEvent received, WebhookOptions webhook) => await signals.FindSentAsync(webhook.Signal, received.Id)
        ?? (received.EarlierId is { } earlier ? await signals.FindSentAsync(webhook.Signal, earlier) : null);

    /// <exception cref="AgentNetException">The event cannot become a signal.</exception>
    private static string KeyOf(WebhookEvent received, WebhookOptions webhook)
    {
        var setting = $"AgentNet:Webhooks:{received.Webhook}";
        if (received.Content is null)
            throw new AgentNetException("payload-too-large", $"The event has more than {SignalClient.MaxSize} bytes, so its content was not kept. Look it up at its sender.");
        if (received.Content is JsonValue)
            throw new AgentNetException("invalid-json", "The event is not a JSON object or list. Choose the content type application/json at its sender.");
        if (received.Type == "" && !webhook.Takes(""))
            throw new AgentNetException("invalid-request", $"The event has no type at '{webhook.TypePlace}'. Set {setting}:EventType to the place of the type.");

        return WebhookEvent.TextAt(received.Content, webhook.Key) is { Length: > 0 } key
            ? key
            : throw new AgentNetException(
                "invalid-request", $"The event has no key at '{webhook.Key}'. Correct {setting}:Key, or list only types that have it in {setting}:Events.");
    }

    private async Task<DeadLetter> KeepAsync(WebhookEvent received, string id, Problem reason)
    {
        var letter = new DeadLetter
        {
            Id = id,
            At = clock.GetUtcNow().ToUnixTimeMilliseconds(),
            Node = options.Name,
            Webhook = received.Webhook,
            Reason = reason,
            Message = new AgentMessage
            {
                Id = received.Id,
                Type = received.Type,
                Sender = $"webhook {received.Webhook}",
                Tenant = Tenant.Current.Name,
                Content = received.Content is null ? null : payloads.Seal(id, Payload.FromObject(received.Content)),
            },
        };
        await letters.SaveAsync([letter]);
        metrics.MessageDied(reason);
        logger.LogWarning("The event {Event} was not sent as a signal, and is the dead letter {Id} ({Code}): {Reason}", received.Id, id, reason.Code, reason.Message);
        return letter;
    }
}
