using System.Security.Claims;
using AgentNet.Common.Tenants;
using AgentNet.People;
using AgentNet.Tasks.Callers;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Components.Authorization;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;
using Microsoft.Net.Http.Headers;

namespace AgentNet.Gateway.Callers;

/// <summary>Gives the services of an attempt a stand-in for the request that has submitted its task, and Blazor's authentication state.</summary>
internal sealed class RequestCarrier(IServiceProvider services, ILogger<RequestCarrier> logger) : ICallerCarrier
{
    public const string AccessToken = "access_token";

    public void Capture(CarriedCaller caller)
    {
        if (RequestUser.Current is not WebUser { Request: var request }) return;

        caller.Site = UriHelper.BuildAbsolute(request.Scheme ?? Uri.UriSchemeHttp, request.Host, request.PathBase);
        if (caller.User is null) return;
        if (request.Authorization is [_, ..] header) (caller.Tokens ??= [])[HeaderNames.Authorization] = header;
        if (request.Ticket?.GetTokenValue(AccessToken) is { } token) (caller.Tokens ??= [])[AccessToken] = token;
    }

    public void Restore(CarriedCaller caller)
    {
        if (caller is { Site: null, User: null }) return;

        var user = caller.User ?? new ClaimsPrincipal(new ClaimsIdentity());
        if (services.GetService<IHttpContextAccessor>() is { } accessor) accessor.HttpContext = CreateRequest(caller, user);
        try
        {
            (services.GetService<AuthenticationStateProvider>() as IHostEnvironmentAuthenticationStateProvider)
                ?.SetAuthenticationState(Task.FromResult(new AuthenticationState(user)));
        }
        catch (InvalidOperationException needsCircuit)
        {
            // A tool that asks for the provider gets the same exception, and other tasks must not fail.
            logger.LogDebug(needsCircuit, "The application's AuthenticationStateProvider cannot be created outside of a circuit.");
        }
    }

    private DefaultHttpContext CreateRequest(CarriedCaller caller, ClaimsPrincipal user)
    {
        var work = AgentContext.Ambient!;
        var http = new DefaultHttpContext { User = user, RequestAborted = work.CancellationToken, TraceIdentifier = work.Request.Id };
        http.RequestServices = new CarriedSignIn(caller, work.Request, services);
        http.Features.GetRequiredFeature<IHttpRequestFeature>().Headers = new CarriedHeaders(services.GetRequiredService<CallerContexts>().WarnOfHeader);
        http.Request.Headers.Authorization = caller.Tokens?.GetValueOrDefault(HeaderNames.Authorization);
        if (caller.Site is null) return http;

        UriHelper.FromAbsolute(caller.Site.TrimEnd('/') + "/", out var scheme, out var host, out var path, out _, out _);
        http.Request.Scheme = scheme;
        http.Request.Host = host;
        http.Request.PathBase = path.Value!.TrimEnd('/');
        return http;
    }
}
