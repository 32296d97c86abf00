using System.Net;
using System.Text.RegularExpressions;
using Duende.IdentityModel.Client;

namespace AgentNet.Gateway.Outbound.Accounts;

/// <summary>An error of an OAuth provider, and what it means. Providers use many codes beside those of RFC 6749, and some send them with status 200.</summary>
/// <param name="Status">0 if the provider has not answered.</param>
internal sealed partial record OAuthError(HttpStatusCode Status, string? Code, string? Description)
{
    private const int MaxTextLength = 500;

    /// <summary>
    /// Whether the error says that the code or refresh token has ended. Any other error may be an outage or a wrong secret, which must not cost all
    /// people their tokens.
    /// </summary>
    public bool EndsGrant => Status is > 0 and < HttpStatusCode.TooManyRequests && Code?.ToLowerInvariant() switch
    {
        "invalid_grant" => true,

        // Entra ID, after a change of its policies.
        "interaction_required" or "consent_required" or "login_required" => true,

        // GitHub and HubSpot.
        "bad_refresh_token" or "bad_verification_code" or "bad_auth_code" => true,

        // Slack and Zoho.
        "invalid_refresh_token" or "token_revoked" or "token_expired" or "account_inactive" or "invalid_code" => true,

        // Atlassian, LinkedIn and others name the token only in the description.
        null or "invalid_request" or "invalid_token" or "unauthorized_client" or "access_denied" =>
            Description is { } text && RefreshToken().IsMatch(text) && Ended().IsMatch(text) && !OtherCause().IsMatch(text),
        _ => false,
    };

    public bool RefusesClient => Status is > 0 and < HttpStatusCode.TooManyRequests && Code is "invalid_client" or "unauthorized_client";

    /// <summary>Whether the provider may have missed the client's secret, because it looks for it in another part of the request.</summary>
    public bool MayLackSecret =>
        !EndsGrant && Status is HttpStatusCode.OK or HttpStatusCode.BadRequest or HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden;

    /// <summary>Leaves out the description, which is only for the log.</summary>
    public string Summary => Status == 0 ? Description ?? "no answer" : $"HTTP {(int)Status} {Code}".TrimEnd();

    /// <summary>Reads only the fields of an error, since the rest of the body may contain a token.</summary>
    /// <param name="secrets">Those of the request. Some providers repeat them.</param>
    public static OAuthError Of(ProtocolResponse response, params string?[] secrets)
    {
        var description = response.HttpResponse is null ? response.Error : Find("error_description") ?? Find("message");
        return new OAuthError(response.HttpStatusCode, Clean(Find("error") ?? Find("status"), secrets), Clean(description, secrets));

        string? Find(string name) =>
            response.Json is { ValueKind: JsonValueKind.Object } json && json.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String
                ? value.GetString()
                : null;
    }

    /// <summary>Makes a text of another party fit for the log: one line of limited length, without secrets.</summary>
    public static string? Clean(string? text, params string?[] secrets)
    {
        if (string.IsNullOrEmpty(text)) return null;

        // A short secret is also a part of ordinary words, such as the code bad_client_secret.
        foreach (var secret in secrets.Where(secret => secret is { Length: >= 8 }))
            text = text.Replace(secret!, "(hidden)", StringComparison.Ordinal);
        return string.Concat(text.Take(MaxTextLength).Select(letter => char.IsControl(letter) ? ' ' : letter));
    }

    public override string ToString() => Status == 0 || Description is null ? Summary : $"{Summary}: {Description}";

    [GeneratedRegex("refresh.?token", RegexOptions.IgnoreCase)]
    private static partial Regex RefreshToken();

    [GeneratedRegex("invalid|expired|revoked", RegexOptions.IgnoreCase)]
    private static partial Regex Ended();

    [GeneratedRegex("client|secret|credential|grant.?type|scope|parameter", RegexOptions.IgnoreCase)]
    private static partial Regex OtherCause();
}
