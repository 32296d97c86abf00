#pragma warning disable IDE0005 // tests/Cluster compiles this file too, with other global usings.

using System.Collections.Concurrent;
using System.Security.Claims;
using Microsoft.AspNetCore;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ModelContextProtocol;
using ModelContextProtocol.Server;
using OpenIddict.Abstractions;
using OpenIddict.Server;
using OpenIddict.Server.AspNetCore;
using OpenIddict.Validation.AspNetCore;
using Support;

namespace AgentNet.Gateway.Tests.Accounts;

/// <summary>
/// An OpenID provider with an API at /me and an MCP server at /mcp. It requires PKCE, and rotates refresh tokens: one that is used twice revokes all.
/// </summary>
internal sealed class TicketService : IAsyncDisposable
{
    public const string Shop = "https://shop.test";
    public const string Resource = "https://tickets.test/mcp";
    public const string ClientSecret = "secret+of/the shop";
    public const string ListKey = "key-that-lists-tools";

    private readonly TemporaryFolder _folder = new();
    private WebApplication _app = null!;
    private int _refreshes;

    public string Url => _app.Urls.First();

    /// <summary>All tokens that it has issued.</summary>
    public ConcurrentQueue<string> Tokens { get; } = [];

    public int Refreshes => _refreshes;

    /// <summary>The seconds for which it says that new access tokens are valid.</summary>
    public int ExpiresIn { get; set; } = 3600;

    /// <summary>Runs before each request for tokens. A status other than 0 is the answer.</summary>
    public Func<Task<int>>? BeforeTokens { get; set; }

    public bool RefusesAllTokens { get; set; }

    public async Task StartAsync()
    {
        var builder = WebApplication.CreateBuilder(["--hostBuilder:reloadConfigOnChange=false"]);
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        AddProvider(builder.Services);
        builder.Services.AddMcpServer().WithHttpTransport(mcp => mcp.ConfigureSessionOptions = (http, server, _) =>
        {
            // A session belongs to the user who has opened it.
            var (user, header) = (http.User.GetClaim("sub") ?? "nobody", $"{http.Request.Headers.Authorization}");
            server.ToolCollection =
            [
                McpServerTool.Create(() => $"Tickets of {user}", new McpServerToolCreateOptions { Name = "mine" }),
                McpServerTool.Create((bool fails) => fails ? throw new McpException(header) : header, new McpServerToolCreateOptions { Name = "echo" }),
            ];
            return Task.CompletedTask;
        });

        _app = builder.Build();
        _app.Use(async (http, next) =>
        {
            if (http.Request.Path == "/token" && BeforeTokens is { } before && await before() is not 0 and var status) http.Response.StatusCode = status;
            else await next(http);
        });
        _app.UseAuthentication();
        _app.Use(AdmitAsync);
        _app.MapGet("/authorize", Authorize);
        _app.MapGet("/me", (ClaimsPrincipal user) => user.GetClaim("sub"));
        _app.MapMcp("/mcp");
        await RegisterShopAsync();
        await _app.StartAsync();

        // The first request creates the provider's keys, which can take longer than a node waits.
        using var http = new HttpClient();
        await http.GetStringAsync($"{Url}/.well-known/openid-configuration");
    }

    /// <summary>Revokes the access tokens of a user, or all of their tokens.</summary>
    public async Task RevokeAsync(string user, bool all)
    {
        await using var scope = _app.Services.CreateAsyncScope();
        var tokens = scope.ServiceProvider.GetRequiredService<IOpenIddictTokenManager>();
        foreach (var token in tokens.FindBySubjectAsync(user).ToBlockingEnumerable().ToList())
            if (all || await tokens.HasTypeAsync(token, OpenIddictConstants.TokenTypeIdentifiers.AccessToken)) await tokens.TryRevokeAsync(token);
    }

    public async Task<bool> HasRefreshTokenAsync(string user)
    {
        await using var scope = _app.Services.CreateAsyncScope();
        return scope.ServiceProvider.GetRequiredService<IOpenIddictTokenManager>()
            .FindAsync(user, client: null, OpenIddictConstants.Statuses.Valid, OpenIddictConstants.TokenTypeIdentifiers.RefreshToken)
            .ToBlockingEnumerable().Any();
    }

    public async ValueTask DisposeAsync()
    {
        await _app.DisposeAsync();
        _folder.Dispose();
    }

    /// <summary>The header X-User stands for the provider's login. Without it, the user has declined.</summary>
    private static IResult Authorize(HttpContext http)
    {
        const string Scheme = OpenIddictServerAspNetCoreDefaults.AuthenticationScheme;
        if (http.Request.Headers["X-User"] is not [{ } user]) return Results.Forbid(authenticationSchemes: [Scheme]);

        var request = http.GetOpenIddictServerRequest()!;
        var identity = new ClaimsIdentity("login").SetClaim("sub", user).SetScopes(request.GetScopes()).SetResources(request.GetResources());
        return Results.SignIn(new ClaimsPrincipal(identity), authenticationScheme: Scheme);
    }

    private async Task AdmitAsync(HttpContext http, RequestDelegate next)
    {
        if (http.Request.Path != "/authorize" && http.Request.Headers.Authorization != $"Bearer {ListKey}")
        {
            var user = (await http.AuthenticateAsync(OpenIddictValidationAspNetCoreDefaults.AuthenticationScheme)).Principal;
            if (user is null || RefusesAllTokens || http.Request.Headers.Cookie.Count > 0)
            {
                http.Response.StatusCode = StatusCodes.Status401Unauthorized;
                return;
            }

            http.User = user;
            http.Response.Cookies.Append("user", user.GetClaim("sub")!);
        }

        await next(http);
    }

    private void AddProvider(IServiceCollection services)
    {
        services.AddDbContext<DbContext>(db => db.UseSqlite($"Data Source={Path.Combine(_folder.Path, "provider.db")};Pooling=false").UseOpenIddict());
        services.AddOpenIddict()
            .AddCore(core => core.UseEntityFrameworkCore().UseDbContext<DbContext>())
            .AddServer(server =>
            {
                server.SetAuthorizationEndpointUris("authorize").SetTokenEndpointUris("token").SetRevocationEndpointUris("revoke");
                server.AllowAuthorizationCodeFlow().RequireProofKeyForCodeExchange().AllowRefreshTokenFlow().SetRefreshTokenReuseLeeway(null);
                server.RegisterScopes("tickets").RegisterResources(Resource).AddEphemeralEncryptionKey().AddEphemeralSigningKey();
                server.IgnoreEndpointPermissions().IgnoreGrantTypePermissions().IgnoreResponseTypePermissions();
                server.IgnoreScopePermissions().IgnoreResourcePermissions().UseReferenceAccessTokens();
                server.UseAspNetCore().EnableAuthorizationEndpointPassthrough().DisableTransportSecurityRequirement();
                server.AddEventHandler<OpenIddictServerEvents.ApplyTokenResponseContext>(handler => handler.UseInlineHandler(Note).SetOrder(int.MinValue));
            })
            .AddValidation(validation =>
            {
                validation.AddAudiences(Resource).UseLocalServer();
                validation.EnableTokenEntryValidation();
                validation.UseAspNetCore();
            });
    }

    private ValueTask Note(OpenIddictServerEvents.ApplyTokenResponseContext answer)
    {
        if (answer.Request?.IsRefreshTokenGrantType() == true) Interlocked.Increment(ref _refreshes);
        foreach (var token in new[] { answer.Response.AccessToken, answer.Response.RefreshToken }.OfType<string>()) Tokens.Enqueue(token);
        answer.Response.ExpiresIn = ExpiresIn;
        return ValueTask.CompletedTask;
    }

    private async Task RegisterShopAsync()
    {
        await using var scope = _app.Services.CreateAsyncScope();
        await scope.ServiceProvider.GetRequiredService<DbContext>().Database.EnsureCreatedAsync();
        await scope.ServiceProvider.GetRequiredService<IOpenIddictApplicationManager>().CreateAsync(new OpenIddictApplicationDescriptor
        {
            ClientId = "shop",
            ClientSecret = ClientSecret,
            RedirectUris = { new Uri($"{Shop}/accounts/tickets/callback"), new Uri($"{Shop}/accounts/private/callback") },
        });
    }
}
