using System.Security.Claims;
using AgentNet.Common.Tenants;
using AgentNet.Gateway.Access;
using Microsoft.AspNetCore.Authentication;

namespace AgentNet.Gateway.Callers;

/// <summary>The user of one request, hub call or circuit. Code that outlives its request keeps that user.</summary>
internal sealed class WebUser : RequestUser, IDisposable
{
    private readonly RequestUsers _users;
    private readonly Lock _lock = new();
    private readonly WebUser? _connection;

    // Authentication comes later in the pipeline, so the request is read on demand. The server reuses it after its end.
    private HttpContext? _http;
    private IServiceProvider? _services;
    private ClaimsPrincipal? _user;
    private Source _source;
    private Task<ClaimsPrincipal?>? _signIn;
    private (ClaimsPrincipal User, string Chosen, Tenant Acting)? _identified;

    public WebUser(RequestUsers users, HttpContext http)
    {
        _users = users;
        _http = http;
    }

    /// <summary>Creates the user of something inside the current connection.</summary>
    public WebUser(RequestUsers users, ClaimsPrincipal? user, IServiceProvider services)
    {
        _users = users;
        _connection = Current as WebUser;
        _user = user;
        _services = services;
    }

    public override bool IsDefault => _users.AreDefault;

    public override ClaimsPrincipal? User
    {
        get
        {
            lock (_lock)
            {
                var user = _signIn is { IsCompletedSuccessfully: true } ? _signIn.Result : _http?.User ?? _user;
                return user?.Identities.Any(identity => identity.IsAuthenticated && !identity.IsOfNode()) == true ? user : null;
            }
        }
    }

    public override IServiceProvider? Services
    {
        get
        {
            lock (_lock) return _http?.RequestServices ?? _services;
        }
    }

    public override Task Known => _signIn ?? Task.CompletedTask;

    public Source Request
    {
        get
        {
            lock (_lock) return _connection?.Request ?? (_http is null ? _source : Source.Of(_http));
        }
    }

    public override Tenant ActIn(Tenant tenant)
    {
        if (User is not { } user) return tenant;
        lock (_lock)
        {
            if (_identified is not { } known || known.User != user || known.Chosen != tenant.Name || known.Acting.Obstacle is not null)
                _identified = (user, tenant.Name, _users.Identify(user, tenant.Name));
            return _identified.Value.Acting;
        }
    }

    /// <summary>Replaces the user of a circuit.</summary>
    public void Follow(Task<ClaimsPrincipal?> signIn) => _signIn = signIn;

    /// <summary>Keeps the present user and tokens, whatever happens to the request.</summary>
    public WebUser Freeze()
    {
        lock (_lock)
        {
            if (_http is null) return this;

            _user = _http.User;
            _source = Source.Of(_http);
            _http = null;
            return this;
        }
    }

    /// <summary>Returns a copy for a route of the node, which replaces the user of its request.</summary>
    public static WebUser Of(HttpContext http) =>
        new WebUser(http.RequestServices.GetRequiredService<RequestUsers>(), http) { _services = http.RequestServices }.Freeze();

    public void Dispose() => Freeze()._services = null;

    /// <summary>Where a request has arrived, and with which credentials.</summary>
    public readonly record struct Source(string? Scheme, HostString Host, PathString PathBase, string? Authorization, AuthenticationProperties? Ticket)
    {
        public static Source Of(HttpContext http) => new(
            http.Request.Scheme,
            http.Request.Host,
            http.Request.PathBase,
            http.Request.Headers.Authorization,
            http.Features.Get<IAuthenticateResultFeature>()?.AuthenticateResult?.Properties);
    }
}
