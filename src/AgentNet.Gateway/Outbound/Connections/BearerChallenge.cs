using System.Text.RegularExpressions;

namespace AgentNet.Gateway.Outbound.Connections;

/// <summary>The parameters of the header "WWW-Authenticate: Bearer", by which a server says which token it needs (RFC 6750 and 9728).</summary>
internal sealed partial record BearerChallenge(string? Error, string[] Scopes, string? ResourceMetadata)
{
    public const int MaxScopes = 100;

    public bool LacksScope => Error == "insufficient_scope";

    public static BearerChallenge Of(HttpResponseMessage response)
    {
        var text = response.Headers.WwwAuthenticate.FirstOrDefault(one => one.Scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase))?.Parameter;

        // .NET drops a header whose address has no quotes.
        if (text is null && response.Headers.NonValidated.TryGetValues("WWW-Authenticate", out var raw))
            text = raw.FirstOrDefault(one => one.StartsWith("Bearer ", StringComparison.OrdinalIgnoreCase));

        var parameters = Parameter().Matches(text ?? "");
        return new BearerChallenge(Find("error"), ReadScopes([Find("scope")]), Find("resource_metadata"));

        string? Find(string name) =>
            parameters.FirstOrDefault(one => one.Groups["name"].Value.Equals(name, StringComparison.OrdinalIgnoreCase))?.Groups["value"].Value;
    }

    /// <summary>Splits the scopes that a server names, and leaves out malformed ones, since they are stored and become part of a link.</summary>
    public static string[] ReadScopes(IEnumerable<string?> lists) =>
        [.. lists.SelectMany(list => (list ?? "").Split(' ')).Where(scope => Scope().IsMatch(scope)).Distinct().Take(MaxScopes)];

    [GeneratedRegex("""\b(?<name>\w+)\s*=\s*(?:"(?<value>(?:[^"\\]|\\.)*)"|(?<value>[^\s,"]+))""")]
    private static partial Regex Parameter();

    [GeneratedRegex(@"\A[!#-\[\]-~]{1,200}\z")]
    private static partial Regex Scope();
}
