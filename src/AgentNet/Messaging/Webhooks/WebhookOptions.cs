using System.ComponentModel.DataAnnotations;
using System.IO.Enumeration;
using System.Text;
using AgentNet.Common;
using AgentNet.Tenants;

namespace AgentNet.Signals;

/// <summary>An address at which another service reports events, in the section "AgentNet:Webhooks:NAME". Each event becomes a signal.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WebhookOptions
{
    internal const string GitHub = "github";
    internal const string Stripe = "stripe";
    internal const string Standard = "standard";
    internal const string HeaderPrefix = "header:";

    private const string StandardSecretPrefix = "whsec_";

    /// <summary>How the requests are signed: github, stripe, standard for Standard Webhooks, or hmac for an HMAC-SHA256 in the <see cref="Header"/>.</summary>
    [AllowedValues(GitHub, Stripe, Standard, "hmac", ErrorMessage = "Use github, stripe, standard or hmac.")]
    public string Kind { get; set; } = "";

    /// <summary>The secret with which the service signs its requests.</summary>
    public string Secret { get; set; } = "";

    /// <summary>A second secret that is accepted too, while the secret is being replaced.</summary>
    public string PreviousSecret { get; set; } = "";

    /// <summary>The types of events that become signals, such as payment_intent.succeeded or invoice.*. Others are ignored. By default, all do.</summary>
    public string[] Events { get; set; } = [];

    /// <summary>Where an event has its type, in the body or such as header:X-Shopify-Topic. The default depends on the kind, and is "type" for hmac.</summary>
    public string EventType { get; set; } = "";

    /// <summary>Where an event has its id, in the body or such as header:X-Shopify-Event-Id. The default depends on the kind; hmac has none.</summary>
    public string EventId { get; set; } = "";

    /// <summary>The name of the signals, such as "payment".</summary>
    public string Signal { get; set; } = "";

    /// <summary>Where the key of the signal is in the body, such as data.object.metadata.order.</summary>
    public string Key { get; set; } = "";

    /// <summary>The header with the signature, in hexadecimal digits or base64. Only for the kind hmac.</summary>
    public string Header { get; set; } = "X-Signature";

    /// <summary>The tenant whose tasks get the signals, if the cluster has tenants.</summary>
    public string Tenant { get; set; } = "";

    internal string TypePlace => EventType != "" ? EventType : Kind == GitHub ? $"{HeaderPrefix}X-GitHub-Event" : "type";

    internal string IdPlace => EventId != "" ? EventId : Kind switch
    {
        GitHub => $"{HeaderPrefix}X-GitHub-Delivery",
        Standard => $"{HeaderPrefix}webhook-id",
        Stripe => "id",
        _ => "",
    };

    /// <summary>Whether events of a type become signals. An entry includes the types below it: "issues" takes "issues.opened".</summary>
    internal bool Takes(string type) => Events.Length == 0 || Events.Any(entry =>
        entry == "*" || FileSystemName.MatchesSimpleExpression(entry, type) || FileSystemName.MatchesSimpleExpression($"{entry}.*", type));

    /// <summary>Returns the keys of the HMAC. Secrets of Stripe begin with whsec_ too, but only those of Standard Webhooks are decoded.</summary>
    /// <exception cref="FormatException">A secret of Standard Webhooks is not base64.</exception>
    internal List<byte[]> ReadSecrets() =>
        [.. new[] { Secret, PreviousSecret }.Where(secret => secret != "")
            .Select(secret => Kind == Standard ? Decode(secret) : Encoding.UTF8.GetBytes(secret))];

    internal void Check(string name)
    {
        var setting = $"AgentNet:Webhooks:{name}";
        if (!Names.IsValid(name)) throw Wrong($"'{setting}' has a name that cannot be used. Use up to 100 letters, digits, '.', '_' and '-'.");
        if (Kind == "") throw Wrong($"'{setting}' has no Kind. Set it to github, stripe, standard or hmac.");
        if (Secret == "") throw Wrong($"'{setting}' has no Secret. Set the one with which the service signs its requests.");
        if (!Names.IsValid(Signal)) throw Wrong($"'{setting}:Signal' cannot be '{Signal}'. Set it to the name of a signal, such as payment.");
        if (Key == "") throw Wrong($"'{setting}' has no Key. Set the place in the body that identifies the event, such as data.object.id.");
        if (Tenant != "" && !TenantId.IsValid(Tenant)) throw Wrong($"'{setting}:Tenant' cannot be '{Tenant}'. Use 1 to {TenantId.MaxLength} letters, digits, '.', '_' and '-'.");
        try
        {
            ReadSecrets();
        }
        catch (FormatException)
        {
            throw Wrong($"'{setting}' has a secret that is not {StandardSecretPrefix} followed by base64. Copy it from the service. Public keys (whpk_) cannot be used.");
        }
    }

    private static byte[] Decode(string secret)
    {
        var text = (secret.StartsWith(StandardSecretPrefix, StringComparison.Ordinal) ? secret[StandardSecretPrefix.Length..] : secret).Trim();
        return Convert.FromBase64String(text.PadRight((text.Length + 3) / 4 * 4, '=')) is { Length: > 0 } key
            ? key
            : throw new FormatException("The secret is empty.");
    }

    private static AgentNetException Wrong(string message) => new("invalid-setting", message);
}
