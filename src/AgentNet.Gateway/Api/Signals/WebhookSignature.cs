using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using AgentNet.Signals;

namespace AgentNet.Gateway.Api.Signals;

/// <summary>Verifies the signature of a request to a webhook while its body is read, so that a large body needs no memory.</summary>
internal sealed class WebhookSignature : IDisposable
{
    // The libraries of Stripe and of Standard Webhooks allow the same.
    private static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(5);

    private readonly List<IncrementalHash> _hashes;
    private readonly List<string> _signatures;
    private readonly bool _isRecent;

    /// <param name="header">Returns a header of the request, or an empty text.</param>
    public WebhookSignature(WebhookOptions options, Func<string, string> header, DateTimeOffset now)
    {
        var (prefix, time, signatures) = options.Kind switch
        {
            WebhookOptions.Stripe => ReadStripe(header("Stripe-Signature")),
            WebhookOptions.Standard => ReadStandard(header),
            WebhookOptions.GitHub => ReadPlain(header("X-Hub-Signature-256")),
            _ => ReadPlain(header(options.Header)),
        };
        _signatures = [.. signatures.Where(signature => signature != "")];
        _isRecent = time is null || IsRecent(time, now);
        _hashes = [.. options.ReadSecrets().Select(secret => IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, secret))];
        Append(Encoding.UTF8.GetBytes(prefix));
    }

    /// <summary>False if the headers have no signature or are too old, so that the body need not be read.</summary>
    public bool CanBeValid => _signatures.Count > 0 && _isRecent;

    /// <summary>Why the request is refused, if it is not valid.</summary>
    public string Refusal => _signatures.Count == 0 ? "The request has no signature in the header that this kind of webhook reads."
        : !_isRecent ? $"The time of the signature is missing, or more than {MaxAge.TotalMinutes} minutes from that of this node."
        : "The signature was made with another secret, or for another body.";

    public void Append(ReadOnlySpan<byte> body)
    {
        foreach (var hash in _hashes) hash.AppendData(body);
    }

    /// <summary>Whether one of the signatures was made with one of the secrets. There are several of either while a secret is being replaced.</summary>
    public bool IsValid() => CanBeValid && _hashes.Select(hash => hash.GetCurrentHash()).Any(expected => _signatures.Exists(signature =>
        Matches(Convert.ToHexStringLower(expected), signature.ToLowerInvariant()) || Matches(Convert.ToBase64String(expected), signature)));

    public void Dispose() => _hashes.ForEach(hash => hash.Dispose());

    /// <summary>Reads "t=1492774577,v1=5257a869...".</summary>
    private static Headers ReadStripe(string header)
    {
        var parts = ReadPairs(header, ',', '=');
        var time = parts["t"].FirstOrDefault("");
        return new Headers($"{time}.", time, parts["v1"]);
    }

    /// <summary>Reads "v1,K5oZfzN9... v1a,hnO3f9T8...". Only v1 is made with a secret.</summary>
    private static Headers ReadStandard(Func<string, string> header)
    {
        var (id, time) = (header("webhook-id"), header("webhook-timestamp"));
        return new Headers($"{id}.{time}.", time, id == "" ? [] : ReadPairs(header("webhook-signature"), ' ', ',')["v1"]);
    }

    private static Headers ReadPlain(string header) =>
        new("", null, [header.StartsWith("sha256=", StringComparison.Ordinal) ? header["sha256=".Length..] : header]);

    private static ILookup<string, string> ReadPairs(string header, char betweenPairs, char withinPair) => header.Split(betweenPairs)
        .Select(part => part.Trim().Split(withinPair, 2)).Where(part => part.Length == 2).ToLookup(part => part[0], part => part[1]);

    private static bool IsRecent(string time, DateTimeOffset now) =>
        long.TryParse(time, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
        && Math.Abs(now.ToUnixTimeSeconds() - seconds) <= MaxAge.TotalSeconds;

    private static bool Matches(string expected, string given) =>
        CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(expected), Encoding.UTF8.GetBytes(given));

    /// <param name="Prefix">The text that is signed before the body.</param>
    /// <param name="Time">When the request was signed, in seconds since 1970; null if the service does not say.</param>
    private sealed record Headers(string Prefix, string? Time, IEnumerable<string> Signatures);
}
