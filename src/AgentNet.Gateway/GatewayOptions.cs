using System.ComponentModel.DataAnnotations;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Access.Threats;

namespace AgentNet.Gateway;

/// <summary>The section "Gateway" of the configuration.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class GatewayOptions : IValidatableObject
{
    public const string Section = "Gateway";

    private static readonly string[] EntraDomains = [".microsoftonline.com", ".microsoftonline.us", ".ciamlogin.com", ".sts.windows.net"];

    /// <summary>
    /// The keys for full access to the API. Clients send one as "Authorization: Bearer KEY". Without keys or tokens, only programs on this machine
    /// can use the API, as far as Gateway:AllowWithoutKeys allows.
    /// </summary>
    public string[] ApiKeys { get; set; } = [];

    /// <summary>
    /// Whether an API without keys or tokens gives all programs on this machine full access outside of the environment
    /// Development. It is false with the defaults of 0.4. If it is not set, they have access, and the log warns.
    /// </summary>
    public bool? AllowWithoutKeys { get; set; }

    /// <summary>The keys of clients that can change nothing, and read all but steps, transcripts, the audit log and the list of clients.</summary>
    public string[] ReadOnlyKeys { get; set; } = [];

    /// <summary>
    /// Clients with a name, a key and a role, such as Gateway:Clients:shop:KeyHash and Gateway:Clients:shop:Role. Tasks, answers and shared state
    /// show the name.
    /// </summary>
    public Dictionary<string, ClientOptions> Clients { get; set; } = [];

    /// <summary>The authority whose tokens (JWT) are accepted as well as keys, such as https://login.example.com. The node gets all other details from it by OpenID Connect.</summary>
    public Uri? JwtAuthority { get; set; }

    /// <summary>The audience of the tokens: the name of this cluster at the authority.</summary>
    public string? JwtAudience { get; set; }

    /// <summary>The claim with the roles of a token, if it is not "roles". Dots lead into nested claims, such as Keycloak's realm_access.roles.</summary>
    public string? JwtRoleClaim { get; set; }

    /// <summary>
    /// The claim with the tenant of a token, such as org_id. If this is set, tokens without that claim are refused. Otherwise the claim is "tenant",
    /// and tokens without it see the data of all tenants.
    /// </summary>
    public string? JwtTenantClaim { get; set; }

    /// <summary>
    /// The scopes that clients of MCP and A2A should request when they sign in. Nodes do not check them. For Entra ID the default is
    /// AUDIENCE/.default, and for other authorities there is none.
    /// </summary>
    public string[] JwtScopes { get; set; } = [];

    /// <summary>The agents that users can use with a token that has neither the role full nor read-only. If this is empty, such tokens are refused.</summary>
    public string[] JwtPeople { get; set; } = [];

    /// <summary>The claim with the tenant of the application's signed-in users. If this is set, users without that claim are refused.</summary>
    public string? UserTenantClaim { get; set; }

    /// <summary>The sites whose pages may call the routes for users with a token, such as https://shop.example.com.</summary>
    public string[] AllowedOrigins { get; set; } = [];

    /// <summary>The longest lifetime that a short token can be given.</summary>
    public TimeSpan MaxTokenLifetime { get; set; } = TimeSpan.FromHours(1);

    /// <summary>The maximum number of requests per second for each user, on each node.</summary>
    [Range(1, int.MaxValue)]
    public int RequestsPerSecondOfPerson { get; set; } = 100;

    /// <summary>The bytes of large requests that a node reads at the same time, by default a sixteenth of its heap. Others wait, or get node-busy.</summary>
    [Range(1, long.MaxValue)]
    public long? MaxBytesInFlight { get; set; }

    /// <summary>Whether a proxy in front of this node encrypts the connections. Then plain HTTP is accepted from other machines.</summary>
    public bool BehindProxy { get; set; }

    /// <summary>The maximum time that a request with ?wait= waits for its answer.</summary>
    public TimeSpan MaxWait { get; set; } = TimeSpan.FromMinutes(5);

    /// <summary>Whether a chat replaces its last exchange if the history of an AG-UI or OpenAI client lacks it. Otherwise the client must name it.</summary>
    public bool ReplaceByHistory { get; set; }

    /// <summary>The maximum number of capabilities that MCP lists as tools. If there are more, models search them, since the list would fill their context.</summary>
    public int MaxTools { get; set; } = 100;

    /// <summary>
    /// The maximum number of requests per second for each client. A client is a key, the subject of a token, or an address that has not signed in.
    /// Without keys or tokens there is no limit.
    /// </summary>
    [Range(1, int.MaxValue)]
    public int RequestsPerSecond { get; set; } = 10_000;

    public ThreatOptions Threats { get; set; } = new();

    internal bool HasSignIn => ApiKeys.Length > 0 || ReadOnlyKeys.Length > 0 || Clients.Count > 0 || JwtAuthority is not null;

    internal bool HasCertificates => Clients.Values.Any(client => client.CertificateHashes.Length > 0);

    /// <summary>The <see cref="JwtScopes"/> or their default. Entra ID refuses a sign-in without a scope.</summary>
    internal string[] Scopes => string.Join(' ', JwtScopes).Split(' ', StringSplitOptions.RemoveEmptyEntries) switch
    {
        [] when IsEntra && !string.IsNullOrEmpty(JwtAudience) => [$"{JwtAudience}/.default"],
        var scopes => scopes,
    };

    /// <summary>All clients that sign in by a key. Those without an own entry have no name.</summary>
    internal IEnumerable<KnownClient> Keys =>
    [
        .. ApiKeys.Select(key => new KnownClient(null, new ClientOptions { Key = key, Role = Roles.Full })),
        .. ReadOnlyKeys.Select(key => new KnownClient(null, new ClientOptions { Key = key, Role = Roles.ReadOnly })),
        .. Clients.Where(client => client.Value.HasKey).Select(client => new KnownClient(client.Key, client.Value)),
    ];

    private bool IsEntra => JwtAuthority is { IsAbsoluteUri: true } && EntraDomains.Any($".{JwtAuthority.Host}".EndsWith);

    private static bool IsOrigin(string text) => Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Host != ""
        && $"{url.Scheme}://{url.Authority}".Equals(text, StringComparison.OrdinalIgnoreCase);

    IEnumerable<ValidationResult> IValidatableObject.Validate(ValidationContext validationContext)
    {
        foreach (var (name, client) in Clients)
        {
            if (!ClientOptions.IsValidName(name)) yield return new($"The client '{name}' has a name that cannot be used. {ClientOptions.NameAdvice}");
            if (client.FindProblem() is { } problem) yield return new($"Gateway:Clients:{name} {problem}");
        }

        var certificates = Clients.Values.SelectMany(client => client.CertificateHashes).CountBy(hash => hash, StringComparer.OrdinalIgnoreCase);
        foreach (var (hash, _) in certificates.Where(listed => listed.Value > 1))
            yield return new($"Gateway:Clients lists the certificate {hash} twice. Each client needs its own.");
        if (HasCertificates && BehindProxy)
            yield return new("Clients cannot have CertificateHashes with Gateway:BehindProxy, since TLS ends at the proxy. Use keys, or pass TLS through.");

        foreach (var problem in Threats.FindProblems(this)) yield return new(problem);

        foreach (var origin in AllowedOrigins.Where(origin => !IsOrigin(origin)))
            yield return new($"Gateway:AllowedOrigins cannot contain '{origin}'. Name each site without a path, such as https://shop.example.com.");

        // Scopes are sent in a header, between quotes.
        if (Array.Find(Scopes, scope => scope.Any(character => character is < '!' or > '~' or '"' or '\\')) is { } wrong)
            yield return new($"Gateway:JwtScopes cannot contain '{wrong}'. Use ASCII without quotes and backslashes.");

        if (Keys.GroupBy(client => client.KeyHash).FirstOrDefault(same => same.Count() > 1 && same.Any(client => client.Name is not null)) is { } shared)
            yield return new($"Gateway:Clients:{shared.Last().Name} has the key of another client. Each client needs its own.");
    }
}
