using System.Net;
using AgentNet.Gateway.Http;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.JsonWebTokens;

namespace AgentNet.Gateway.Access;

/// <summary>Adds HTTPS, sign-in and access rules to the API.</summary>
internal static class AccessHosting
{
    public static AuthorizationPolicy Policy { get; } = new AuthorizationPolicyBuilder(AccessHandler.SchemeName)
        .RequireAssertion(access => access.Resource is HttpContext http && RequiredPermission.Of(http) is { } permission && access.User.MayForOwn(permission))
        .Build();

    public static void AddAccess(this WebApplicationBuilder builder, GatewayOptions options)
    {
        builder.Services.AddHostedService<PermissionCheck>().AddSingleton<ClientKeys>().AddSingleton<ClientCertificates>()
            .AddSingleton<ShortTokenKeys>().AddSingleton<ShortTokens>().AddSingleton<KeylessAccess>().AddSingleton<NarrowKeys>()
            .AddSingleton<ClientBlocks>().AddHostedService(services => services.GetRequiredService<ClientBlocks>())
            .AddSingleton<ClientRefusals>().AddHostedService(services => services.GetRequiredService<ClientRefusals>());

        // AddAuthentication() also prepares keys for cookies, and warns if it cannot store them. So it is called only for tokens, which need it.
        var authentication = options.JwtAuthority is null
            ? new AuthenticationBuilder(builder.Services.AddAuthenticationCore().AddWebEncoders())
            : builder.Services.AddAuthentication();
        authentication.AddScheme<AuthenticationSchemeOptions, AccessHandler>(AccessHandler.SchemeName, null);
        builder.Services.AddSingleton<SignInSchemes>()
            .AddSingleton<IPostConfigureOptions<AuthenticationOptions>>(services => services.GetRequiredService<SignInSchemes>());
        if (options.JwtAuthority is not null)
        {
            authentication.AddJwtBearer(SignInSchemes.SpareTokenScheme, jwt => ConfigureTokens(jwt, options));
            builder.Services.AddOptions<JwtBearerOptions>(JwtBearerDefaults.AuthenticationScheme)
                .Configure<SignInSchemes, IOptions<AuthenticationOptions>>((jwt, schemes, all) =>
                {
                    // Reading the options decides the name of the scheme.
                    _ = all.Value;
                    if (schemes.TokenScheme == JwtBearerDefaults.AuthenticationScheme) ConfigureTokens(jwt, options);
                });
        }

        // Applications may call UseRateLimiter() without adding its services themselves.
        builder.Services.AddAuthorization().AddRateLimiter().AddSingleton<RequestLimit>();
        builder.ConfigureHttps(options);
    }

    /// <summary>Applies the limits that the application has for its own endpoints.</summary>
    public static void UseApplicationLimits(this WebApplication app)
    {
        if (app.Services.GetServices<IConfigureOptions<RateLimiterOptions>>().Any()) app.UseRateLimiter();
    }

    /// <summary>Lets only clients in that have the permission which the endpoint requires.</summary>
    public static void RequireAccess(this IEndpointConventionBuilder api) => api.RequireAuthorization(Policy);

    /// <summary>Refuses to start the node if an endpoint of the group neither checks a permission nor is public.</summary>
    public static RouteGroupBuilder CheckPermissions(this RouteGroupBuilder endpoints)
    {
        ((IEndpointConventionBuilder)endpoints).Finally(PermissionCheck.Check);
        return endpoints;
    }

    /// <summary>Applies the <see cref="NarrowKeys"/>. The routes of workers check their list themselves, and read tasks beyond it.</summary>
    public static TBuilder WithKeyLimits<TBuilder>(this TBuilder endpoints)
        where TBuilder : IEndpointConventionBuilder
    {
        endpoints.Finally(endpoint =>
        {
            if (endpoint.Metadata.OfType<RequiredPermission>().LastOrDefault() is { Permission: Permission.Work }) return;

            var (next, keys) = (endpoint.RequestDelegate!, endpoint.ApplicationServices.GetRequiredService<NarrowKeys>());
            endpoint.RequestDelegate = async http =>
            {
                using (Tenant.Current.UseKey(keys.Of(http.User))) await next(http);
            };
        });
        return endpoints;
    }

    /// <summary>Names the permission for all requests to an endpoint.</summary>
    public static TBuilder Requires<TBuilder>(this TBuilder endpoint, Permission permission)
        where TBuilder : IEndpointConventionBuilder => endpoint.WithMetadata(new RequiredPermission(permission));

    /// <summary>Names the permission for requests that change something. Others need <see cref="Permission.Read"/>.</summary>
    public static TBuilder RequiresForChanges<TBuilder>(this TBuilder endpoints, Permission permission)
        where TBuilder : IEndpointConventionBuilder => endpoints.WithMetadata(new RequiredPermission(permission, IsForChanges: true));

    /// <summary>Refuses to start a node that other machines can reach, but without a way to sign in or without encryption. Each request is checked too.</summary>
    public static void CheckExposure(this WebApplication app)
    {
        var options = app.Services.GetRequiredService<GatewayOptions>();
        var addresses = AddressesOf(app).Select(BindingAddress.Parse).ToList();
        var exposed = addresses.FindAll(address => !IsLocal(address.Host));
        if ((exposed.Count > 0 || options.BehindProxy) && !options.HasSignIn)
        {
            throw new AgentNetException(
                "api-key-missing", "Other machines can reach this node, so it needs a way to sign in. Set Gateway:ApiKeys or Gateway:JwtAuthority, or listen at localhost.");
        }

        if (!options.BehindProxy && exposed.Find(address => address.Scheme == "http") is { } plain)
        {
            throw new AgentNetException(
                "https-required", $"Other machines can reach {plain}, which is not encrypted. Use https, with AgentNet:Certificate, or set Gateway:BehindProxy if a proxy in front encrypts.");
        }

        PortCheck.RefuseTaken(addresses);
    }

    private static void ConfigureTokens(JwtBearerOptions jwt, GatewayOptions options)
    {
        jwt.Authority = options.JwtAuthority!.OriginalString;
        jwt.Audience = options.JwtAudience;
        jwt.RequireHttpsMetadata = !options.JwtAuthority.IsLoopback;
        jwt.Events = new JwtBearerEvents
        {
            OnTokenValidated = token =>
            {
                if (TokenClaims.Apply(token.Principal!.Identities.First(), (JsonWebToken)token.SecurityToken, options) is { } problem)
                    token.Fail(new AgentNetException("sign-in-required", problem));
                return Task.CompletedTask;
            },
        };
    }

    private static IEnumerable<string> AddressesOf(WebApplication app)
    {
        var endpoints = app.Configuration.GetSection("Kestrel:Endpoints").GetChildren().Select(endpoint => endpoint["Url"]).OfType<string>().ToList();
        if (endpoints.Count > 0) return endpoints;
        return app.Configuration["urls"] is { Length: > 0 } urls
            ? Split(urls)
            : [.. app.Urls, .. Split(app.Configuration["http_ports"]).Select(port => $"http://*:{port}"), .. Split(app.Configuration["https_ports"]).Select(port => $"https://*:{port}")];

        static string[] Split(string? list) => list?.Split(';', StringSplitOptions.RemoveEmptyEntries) ?? [];
    }

    private static bool IsLocal(string host) => host == "localhost" || (IPAddress.TryParse(host.Trim('[', ']'), out var address) && IPAddress.IsLoopback(address));
}
