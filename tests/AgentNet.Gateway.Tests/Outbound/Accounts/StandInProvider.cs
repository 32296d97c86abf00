using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ModelContextProtocol.Server;

namespace AgentNet.Gateway.Tests.Accounts;

/// <summary>
/// An OAuth provider at /login, whose properties give it the habits of real ones, and an MCP server at /mcp that takes its tokens. The server's tool
/// "close" needs a scope.
/// </summary>
internal sealed class StandInProvider : IAsyncDisposable
{
    public const string Secret = "the-secret-of-the-shop";
    public const string ServerMetadataPath = "/.well-known/oauth-protected-resource/mcp";
    public const string MetadataPath = "/.well-known/oauth-authorization-server/login";

    private readonly ConcurrentDictionary<string, Grant> _grants = [];
    private WebApplication _app = null!;

    public string Url => _app.Urls.First();

    /// <summary>Its metadata documents, by path.</summary>
    public ConcurrentDictionary<string, JsonObject> Documents { get; } = [];

    public JsonObject ServerMetadata => Documents[ServerMetadataPath];

    public JsonObject Metadata => Documents[MetadataPath];

    /// <summary>The parameters of the MCP server's answer to a request without a token.</summary>
    public string Challenge { get; set; } = "";

    /// <summary>The only form in which it accepts the client: header, body, header+id, or none for a client without a secret.</summary>
    public string Accepts { get; set; } = "header";

    /// <summary>Its answer to requests for tokens. $token stands for the refresh token.</summary>
    public (int Status, string Body)? Failure { get; set; }

    public bool IssuesRefreshTokens { get; set; } = true;

    /// <summary>The scope that people leave out when they consent.</summary>
    public string? Unticked { get; set; }

    public string NeededScope { get; set; } = "write";

    public ConcurrentQueue<Request> Requests { get; } = [];

    public static async Task<StandInProvider> StartAsync()
    {
        var builder = WebApplication.CreateBuilder(["--hostBuilder:reloadConfigOnChange=false"]);
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddMcpServer().WithHttpTransport().WithTools(
        [
            McpServerTool.Create(() => "listed", new McpServerToolCreateOptions { Name = "mine" }),
            McpServerTool.Create(() => "closed", new McpServerToolCreateOptions { Name = "close" }),
        ]);
        var provider = new StandInProvider { _app = builder.Build() };
        provider._app.Use(async (http, next) => await (await provider.AnswerAsync(http) is { } answer ? answer.ExecuteAsync(http) : next(http)));
        provider._app.MapMcp("/mcp");
        await provider._app.StartAsync();

        var url = provider.Url;
        provider.Documents[ServerMetadataPath] = new JsonObject
        {
            ["resource"] = $"{url}/mcp",
            ["authorization_servers"] = new JsonArray($"{url}/login"),
            ["scopes_supported"] = new JsonArray("read"),
        };
        provider.Documents[MetadataPath] = new JsonObject
        {
            ["issuer"] = $"{url}/login",
            ["authorization_endpoint"] = $"{url}/authorize",
            ["token_endpoint"] = $"{url}/token",
            ["revocation_endpoint"] = $"{url}/revoke",
            ["code_challenge_methods_supported"] = new JsonArray("S256"),
        };
        return provider;
    }

    public List<Request> RequestsTo(string path) => [.. Requests.Where(request => request.Path == path)];

    public void Revoke(string person)
    {
        foreach (var (token, _) in _grants.Where(one => one.Value.Person == person)) _grants.TryRemove(token, out _);
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private async Task<IResult?> AnswerAsync(HttpContext http)
    {
        var fields = http.Request.HasFormContentType
            ? (await http.Request.ReadFormAsync()).ToDictionary(field => field.Key, field => $"{field.Value}")
            : http.Request.Query.ToDictionary(field => field.Key, field => $"{field.Value}");
        var request = new Request(http.Request.Path, fields, FormOf(http, fields));
        Requests.Enqueue(request);
        return request.Path switch
        {
            "/mcp" => await AdmitAsync(http),
            "/authorize" => Authorize(fields, $"{http.Request.Headers["X-User"]}"),
            "/token" => IssueTokens(request),
            "/revoke" => Results.StatusCode(request.Form == Accepts ? 200 : 401),
            "/register" => await RegisterAsync(http),
            _ => Documents.TryGetValue(request.Path, out var document) ? Results.Json(document) : Results.NotFound(),
        };
    }

    private static string FormOf(HttpContext http, Dictionary<string, string> fields) =>
        $"{http.Request.Headers.Authorization}" == $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"shop:{Secret}"))}"
            ? fields.ContainsKey("client_id") ? "header+id" : "header"
            : fields.GetValueOrDefault("client_secret") == Secret ? "body" : "none";

    private async Task<IResult> RegisterAsync(HttpContext http)
    {
        var client = (await http.Request.ReadFromJsonAsync<JsonObject>())!;
        client["client_id"] = $"client{RequestsTo("/register").Count}";
        if ($"{client["token_endpoint_auth_method"]}" != "none") client["client_secret"] = Secret;
        return Results.Json(client, statusCode: 201);
    }

    private IResult Authorize(Dictionary<string, string> fields, string person)
    {
        var code = Issue(new Grant(person, [.. fields.GetValueOrDefault("scope", "").Split(' ').Where(scope => scope != Unticked)]));
        return Results.Redirect($"{fields["redirect_uri"]}?code={code}&state={fields["state"]}");
    }

    private IResult IssueTokens(Request request)
    {
        var refreshToken = request.Fields.GetValueOrDefault("refresh_token");
        if (Failure is var (status, body)) return Results.Text(body.Replace("$token", refreshToken), "application/json", statusCode: status);
        if (request.Form != Accepts) return Results.Json(new { error = "invalid_client" }, statusCode: 401);
        if (!_grants.TryRemove(refreshToken ?? request.Fields["code"], out var grant)) return Results.BadRequest(new { error = "invalid_grant" });

        var tokens = new JsonObject { ["access_token"] = Issue(grant), ["token_type"] = "Bearer", ["expires_in"] = 3600 };
        if (IssuesRefreshTokens) tokens["refresh_token"] = Issue(grant);
        return Results.Json(tokens);
    }

    private async Task<IResult?> AdmitAsync(HttpContext http)
    {
        if (!_grants.TryGetValue($"{http.Request.Headers.Authorization}".Replace("Bearer ", ""), out var grant))
        {
            http.Response.Headers.WWWAuthenticate = $"Bearer {Challenge}".TrimEnd();
            return Results.StatusCode(401);
        }

        http.Request.EnableBuffering();
        using var reader = new StreamReader(http.Request.Body, leaveOpen: true);
        var isClose = (await reader.ReadToEndAsync()).Contains("\"close\"");
        http.Request.Body.Position = 0;
        if (!isClose || grant.Scopes.Contains(NeededScope)) return null;

        http.Response.Headers.WWWAuthenticate = $"Bearer error=\"insufficient_scope\", scope=\"{NeededScope}\"";
        return Results.StatusCode(403);
    }

    private string Issue(Grant grant)
    {
        var token = $"{Guid.NewGuid():N}";
        _grants[token] = grant;
        return token;
    }

    /// <param name="Form">How the client has sent its secret.</param>
    internal sealed record Request(string Path, Dictionary<string, string> Fields, string Form);

    private sealed record Grant(string Person, string[] Scopes);
}
