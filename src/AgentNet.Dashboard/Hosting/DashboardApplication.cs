using AgentNet.Common;
using AgentNet.Dashboard.Access;
using AgentNet.Dashboard.Network;
using AgentNet.Gateway;
using AgentNet.Gateway.Access;
using AgentNet.Gateway.Api.Audit;
using AgentNet.Gateway.Http;
using AgentNet.Messages;
using AgentNet.Storage;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Dashboard.Hosting;

/// <summary>
/// The dashboard as an application within the host's application. It has its own services and routes, so it needs only one line in any host,
/// and does not interfere with the host's own pages.
/// </summary>
internal sealed class DashboardApplication
{
    private const string SignInPath = "/sign-in";
    private const string SignOutPath = "/sign-out";

    // Browsers run only the dashboard's own scripts, even if a text that a client or model has written got into the HTML. Pages connect to other
    // nodes when theirs dies.
    private const string ContentPolicy =
        "default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; connect-src *; object-src 'none'; base-uri 'self'; frame-ancestors 'self'";

    private readonly IServiceProvider _node;
    private readonly ServiceProvider _services;
    private readonly RequestDelegate _pages;
    private readonly NetworkMonitor _monitor;
    private readonly Session _session;
    private readonly GatewayOptions _gateway;
    private readonly DashboardStore _store;
    private readonly PathString _root;

    public DashboardApplication(IServiceProvider node, DashboardOptions options, NetworkMonitor monitor)
    {
        (_node, _monitor) = (node, monitor);
        _services = DashboardServices.Create(node, options, monitor).BuildServiceProvider();
        _root = node.GetRequiredService<MappedRoutes>().Prefix + DashboardHosting.Path;
        _session = _services.GetRequiredService<Session>();
        (_gateway, _store) = (node.GetRequiredService<GatewayOptions>(), new DashboardStore(node.GetRequiredService<Database>()));
        var pages = new ApplicationBuilder(_services);
        pages.UseStatusCodePagesWithReExecute("/not-found").UseRouting().UseAntiforgery().UseEndpoints(endpoints => endpoints.MapRazorComponents<App>().AddInteractiveServerRenderMode());
        _pages = pages.Build();
    }

    public async Task ServeAsync(HttpContext http)
    {
        var request = http.Request;
        request.Path.StartsWithSegments(_root, out var page);
        if (page == PathString.Empty)
        {
            // Relative links need the slash at the end.
            http.Response.Redirect($".{DashboardHosting.Path}/{request.QueryString}");
            return;
        }

        if (page == "/ping")
        {
            // Pages whose node has died look for another node here. The answer reveals no more than /health/ready.
            http.Response.Headers.AccessControlAllowOrigin = "*";
            http.Response.StatusCode = _monitor.IsMember ? StatusCodes.Status204NoContent : StatusCodes.Status503ServiceUnavailable;
            return;
        }

        var headers = http.Response.Headers;
        (headers.ContentSecurityPolicy, headers.XContentTypeOptions, headers["Referrer-Policy"]) = (ContentPolicy, "nosniff", "same-origin");
        if (await EmbeddedFiles.TryServeAsync(http, page)) return;

        if (page == SignOutPath && HttpMethods.IsPost(request.Method))
        {
            _session.End(http);
            http.Response.Redirect("./");
            return;
        }

        // Restored afterwards for the host's middleware.
        var (services, pathBase, path) = (http.RequestServices, request.PathBase, request.Path);
        try
        {
            if (!await SignInAsync(http, page)) return;

            if (page != SignInPath && _node.GetRequiredService<NodeWait>().Refusal is { } waiting) await RefuseAsync(http, services, waiting);
            else await ShowAsync(http, page);
        }
        finally
        {
            (http.RequestServices, request.PathBase, request.Path) = (services, pathBase, path);
        }
    }

    private static Task RefuseAsync(HttpContext http, IServiceProvider services, Problem problem)
    {
        // The scope of the sign-in has ended.
        http.RequestServices = services;
        return ProblemFilter.Answer(problem).ExecuteAsync(http);
    }

    /// <summary>Passes the request to the dashboard's own pipeline.</summary>
    private async Task ShowAsync(HttpContext http, PathString page)
    {
        await using var scope = _services.CreateAsyncScope();
        (http.RequestServices, http.Request.PathBase, http.Request.Path) = (scope.ServiceProvider, http.Request.PathBase.Add(_root), page);
        http.SetEndpoint(null);
        http.Request.RouteValues.Clear();
        await _pages(http);
    }

    /// <summary>Returns whether the request may continue. A key has the same permissions as in the API.</summary>
    private async Task<bool> SignInAsync(HttpContext http, PathString page)
    {
        var (request, isSigningIn) = (http.Request, page == SignInPath);
        var given = !isSigningIn ? null
            : request.HasFormContentType ? (await request.ReadFormAsync(http.RequestAborted))["key"].ToString()
            : request.Query["code"] is [{ } code] ? SignInLink.Use(code, _gateway, _store) ?? "" : null;
        if ((given ?? _session.FindKey(request)) is { } key) request.Headers.Authorization = $"Bearer {key}";

        // The host may have authenticated the request before the key was added. A new scope authenticates it again.
        await using var scope = _node.CreateAsyncScope();
        http.RequestServices = scope.ServiceProvider;
        var access = await http.AuthenticateAsync(AccessHandler.SchemeName);

        // The pages show the whole network.
        var hasTenant = access.Principal.Tenant() != "";
        var isIn = access.Principal.May(Permission.Read) && !hasTenant;
        if (isIn) http.User = access.Principal!;
        if (access.Failure is AgentNetException refused)
        {
            await ProblemFilter.Answer(refused.Problem).ExecuteAsync(http);
            return false;
        }

        if (given is not null)
        {
            if (isIn) _session.Begin(http, given);
            else RequestAudit.Record(http, "sign-in-required");
            var next = request.HasFormContentType ? request.Form["next"].ToString() : "";
            var isToken = access.Principal.FindMissingRole() is not null || TokenRefusal.Explain(access.Failure, _gateway) is not null;
            var reason = hasTenant ? "tenant" : isToken ? "token" : request.HasFormContentType ? "key" : "code";
            http.Response.Redirect(isIn ? $"./{next}" : $"sign-in?refused={reason}");
            return false;
        }

        if (isIn || isSigningIn) return true;

        if (HttpMethods.IsGet(request.Method) && !page.StartsWithSegments("/_blazor"))
            http.Response.Redirect($"{PageAddress.RootFrom(page)}sign-in?next={Uri.EscapeDataString(page.ToUriComponent()[1..] + request.QueryString)}");
        else
            http.Response.StatusCode = StatusCodes.Status401Unauthorized;
        return false;
    }
}
