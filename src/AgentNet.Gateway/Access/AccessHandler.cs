using System.Net;
using System.Security.Claims;
using System.Text.Encodings.Web;
using AgentNet.HostedWorkers;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;

namespace AgentNet.Gateway.Access;

/// <summary>Authenticates the clients of the API by a key, a token or a certificate. If none are set up, <see cref="KeylessAccess"/> decides.</summary>
internal sealed class AccessHandler(
    GatewayOptions access, ClientKeys keys, ClientCertificates certificates, ClientBlocks blocks, SignInSchemes schemes, ShortTokens tokens,
    KeylessAccess keyless, IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logger, UrlEncoder encoder)
    // A closed API would log a failure for each request of the application, such as those of a chat.
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, keyless.Refusal is null ? logger : NullLoggerFactory.Instance, encoder)
{
    public const string SchemeName = "AgentNet";

    private const string Bearer = "Bearer ";

    private static readonly string[] ProxyHeaders = ["Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP", "Via"];

    // UseForwardedHeaders() of the application renames the headers that it has applied.
    private static readonly string[] AppliedProxyHeaders = ["X-Original-For", "X-Original-Host", "X-Original-Proto"];

    private static readonly KnownClient LocalProgram = new(null, new ClientOptions { Role = Roles.Full });

    private ClaimsPrincipal? _blocked;

    public static Problem ClosedToPeople => new("not-allowed", "A user reaches only their own tasks, questions and threads. This request needs a key.");

    protected override async Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        var isLocal = IsLocal(Context.Connection);
        if (!isLocal && !Request.IsHttps && !access.BehindProxy)
            return Refuse("https-required", "Use HTTPS, or set Gateway:BehindProxy if a proxy in front of this node encrypts.");

        try
        {
            return await SignInAsync(KeyOf(Request), isLocal);
        }
        catch (AgentNetException refused)
        {
            return AuthenticateResult.Fail(refused);
        }
    }

    private async Task<AuthenticateResult> SignInAsync(string key, bool isLocal)
    {
        if (ShortTokens.IsToken(key)) return Admit(SignIn(await tokens.ReadAsync(key, Context)));

        // The programs of hosted workers have keys that only this node accepts.
        var worker = Context.Features.Get<WorkerInstance>() is { } instance
            ? new KnownClient(instance.Worker, new ClientOptions { Role = Roles.Worker })
            : null;
        if (!access.HasSignIn)
        {
            if (!isLocal) return Refuse("api-key-missing", "This node serves other machines only with keys. Set Gateway:ApiKeys.");
            if (worker is null && keyless.Refusal is { } closed) return Refuse(closed.Code, closed.Message);
            return RefuseForwarded() ?? RefuseForeignPage() ?? SignIn(worker ?? LocalProgram);
        }

        if (certificates.IsPresented(Request)) return Admit(SignIn(certificates.Identify(Context.Connection.ClientCertificate!)));
        if (key == "") return AuthenticateResult.NoResult();

        var signedIn = (worker ?? keys.Find(key)) is { } client ? SignIn(client)
            : access.JwtAuthority is null ? AuthenticateResult.NoResult()
            : await Context.AuthenticateAsync(schemes.TokenScheme);
        var admitted = Admit(signedIn);
        if (admitted.Principal is not { Identity.AuthenticationType: not SchemeName } subject) return admitted;

        PersonSignIn.RefuseHeader(Request);
        return access.JwtPeople.Length > 0 && subject.FindMissingRole() is not null
            ? SignIn(PersonSignIn.OfToken(Context, subject, access.JwtPeople))
            : admitted;
    }

    private AuthenticateResult Admit(AuthenticateResult signedIn)
    {
        if (signedIn.Principal is not { } user || blocks.TryAdmit(Context, user)) return signedIn;

        _blocked = user;
        return Refuse("client-blocked", $"The client '{user.Identity?.Name}' is blocked. `agentnet clients unblock` admits it again.");
    }

    protected override async Task HandleChallengeAsync(AuthenticationProperties properties)
    {
        var failure = (await HandleAuthenticateOnceAsync()).Failure;
        var refusal = (failure as AgentNetException)?.Problem ?? TokenRefusal.Explain(failure, access)
            ?? new Problem("sign-in-required", "Send 'Authorization: Bearer KEY' with one of the keys of this node, or a token that is valid.");

        // For the audit log and the count of refusals.
        if (_blocked is not null) Context.User = _blocked;
        Response.Headers.WWWAuthenticate = ProtectedResource.Challenge(Context, access);
        await ProblemFilter.Answer(refusal).ExecuteAsync(Context);
    }

    protected override Task HandleForbiddenAsync(AuthenticationProperties properties) => ProblemFilter.Answer(Refuse(Context.User, RequiredPermission.Of(Context) ?? Permission.Administer)).ExecuteAsync(Context);

    /// <summary>Explains which role a client needs.</summary>
    public static Problem Refuse(ClaimsPrincipal? client, Permission permission) =>
        PersonIdentity.Of(client) is not null ? ClosedToPeople
        : client.FindMissingRole() is { } missing ? new("not-allowed", missing)
        : client.May(Permission.Use)
            ? new("not-allowed", $"The role of this client does not allow this. Use the key of a client with the role {Roles.With(permission)}.")
        : new("read-only", $"This client is read-only, and may not do this. Use one of Gateway:ApiKeys, or a token with the role '{Roles.Full}'.");

    /// <summary>Returns the key or token that a request contains, or "".</summary>
    internal static string KeyOf(HttpRequest request) =>
        request.Headers.Authorization.ToString() is var header && header.StartsWith(Bearer, StringComparison.OrdinalIgnoreCase) ? header[Bearer.Length..] : "";

    // The address is null for requests within the process, as in tests.
    private static bool IsLocal(ConnectionInfo connection) =>
        connection.RemoteIpAddress is null || IPAddress.IsLoopback(connection.RemoteIpAddress);

    /// <summary>Whether the client itself is on this machine, and not only a proxy.</summary>
    internal static bool IsLocalClient(HttpContext http) => IsLocal(http.Connection) && FindProxyHeader(http.Request) is null;

    internal static string? FindProxyHeader(HttpRequest request) =>
        Array.Find(ProxyHeaders, request.Headers.ContainsKey) ?? Array.Find(AppliedProxyHeaders, request.Headers.ContainsKey);

    /// <summary>Refuses requests that a proxy on this machine has forwarded, since they may come from anywhere.</summary>
    private AuthenticateResult? RefuseForwarded() => FindProxyHeader(Request) is { } header
        ? Refuse("api-key-missing", $"A proxy has forwarded this request (header {header}), so it needs a key. Set Gateway:ApiKeys and Gateway:BehindProxy.")
        : null;

    /// <summary>Refuses requests from web pages of other sites, which can make a browser call this machine. The headers Host and Origin reveal them.</summary>
    private AuthenticateResult? RefuseForeignPage()
    {
        if (Request.Host.Host != "localhost" && !(IPAddress.TryParse(Request.Host.Host, out var address) && IPAddress.IsLoopback(address)))
            return Refuse("host-refused", $"The request is for '{Request.Host}'. Call this node as localhost.");
        return Request.Headers.Origin is [{ } origin] && origin != $"{Request.Scheme}://{Request.Host}"
            ? Refuse("origin-refused", $"The request comes from a page of {origin}. Call from a program, or from a page of this node.")
            : null;
    }

    private static AuthenticateResult Refuse(string code, string message) => AuthenticateResult.Fail(new AgentNetException(code, message));

    private static AuthenticateResult SignIn(PersonIdentity person) => SignIn(new ClaimsPrincipal(person));

    private static AuthenticateResult SignIn(ClaimsPrincipal client) => AuthenticateResult.Success(new AuthenticationTicket(client, SchemeName));

    private AuthenticateResult SignIn(KnownClient client) =>
        PersonSignIn.OfHeader(Request, client) is { } person ? SignIn(person) : SignIn(client.ToPrincipal());
}
