using System.Security.Claims;
using AgentNet.People;
using AgentNet.Tasks.Callers;
using AgentNet.Tasks.People;
using Microsoft.AspNetCore.Authentication;

namespace AgentNet.Gateway.Callers;

/// <summary>The services of a stand-in for a request. It has no cookie, so this answers GetTokenAsync in place of the application's scheme.</summary>
internal sealed class CarriedSignIn(CarriedCaller caller, TaskRequest task, IServiceProvider services) : IKeyedServiceProvider, IAuthenticationService
{
    private const string Name = RequestCarrier.AccessToken;

    public object? GetService(Type serviceType) => serviceType == typeof(IAuthenticationService) ? this : services.GetService(serviceType);

    public object? GetKeyedService(Type serviceType, object? serviceKey) => services.GetKeyedService(serviceType, serviceKey);

    public object GetRequiredKeyedService(Type serviceType, object? serviceKey) => services.GetRequiredKeyedService(serviceType, serviceKey);

    public async Task<AuthenticateResult> AuthenticateAsync(HttpContext context, string? scheme)
    {
        if (caller.User is null) return AuthenticateResult.NoResult();

        var properties = new AuthenticationProperties();
        if (await FindTokenAsync(context.RequestAborted) is { } token) properties.StoreTokens([new AuthenticationToken { Name = Name, Value = token }]);
        return AuthenticateResult.Success(new AuthenticationTicket(caller.User, properties, scheme ?? caller.User.Identity?.AuthenticationType ?? ""));
    }

    public Task ChallengeAsync(HttpContext context, string? scheme, AuthenticationProperties? properties) => throw NoBrowser();

    public Task ForbidAsync(HttpContext context, string? scheme, AuthenticationProperties? properties) => throw NoBrowser();

    public Task SignInAsync(HttpContext context, string? scheme, ClaimsPrincipal principal, AuthenticationProperties? properties) => throw NoBrowser();

    public Task SignOutAsync(HttpContext context, string? scheme, AuthenticationProperties? properties) => throw NoBrowser();

    private static InvalidOperationException NoBrowser() => new("The request of this task has ended, so its user cannot be signed in or out.");

    /// <summary>The application's own cache comes first, since the stored token may have expired.</summary>
    private async Task<string?> FindTokenAsync(CancellationToken cancellationToken)
    {
        foreach (var source in services.GetServices<IAccessTokenSource>())
            if (await source.FindTokenAsync(AccessTokenFinder.RequestOf(task, Name), cancellationToken) is [_, ..] fresh) return fresh;

        return caller.Tokens?.ContainsKey(Name) != true ? null : caller.Tokens[Name] ?? throw new PermanentTaskException(
            CallerContexts.NotCarried, "The user's access token was not stored with this task. Add net.CarryTokens(), or an IAccessTokenSource.");
    }
}
