using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Claims;
using System.Text.Encodings.Web;
using AgentNet.Gateway.Access;
using AgentNet.People;
using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace AgentNet.Gateway.Tests.Callers;

/// <summary>An application with a login, whose agents are those of the signed-in user's <see cref="Visit"/>.</summary>
public class CallerNode : NodeFixture
{
    private static readonly HttpClient Http = new(new HttpClientHandler { UseCookies = false });

    private readonly ConcurrentDictionary<string, Func<HttpContext, Task>> _requests = [];

    internal ConcurrentDictionary<string, Visit> Visits { get; } = [];

    internal LogLines Log { get; } = new();

    protected virtual (string Key, string Value)[] Settings => [("AgentNet:Defaults", TestDefaults.Newest)];

    internal T Get<T>()
        where T : notnull => Services.GetRequiredService<T>();

    /// <summary>Runs code in an endpoint of the application.</summary>
    /// <param name="user">Null for a visitor who has not signed in.</param>
    internal async Task InRequestAsync(string? user, Func<HttpContext, Task> code)
    {
        var id = $"{Guid.NewGuid():n}";
        var running = Task.CompletedTask;
        _requests[id] = http => running = code(http);
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{Url}/run/{id}");
        if (user is not null) request.Headers.Add("X-User", user);
        using var response = await Http.SendAsync(request);
        await running;
        response.EnsureSuccessStatusCode();
    }

    protected virtual void Configure(AgentNetBuilder net) => net.CarryClaims("shop");

    protected override IHost Build()
    {
        var builder = TestHost.CreateWebBuilder(
            DataFolder, [.. Settings, ("AgentNet:Tasks:RetryDelay", "00:00:00.01"), ("AgentNet:Tasks:Retention", "1h")]);
        if (TestProfile.Has(Profile.Tenant)) builder.Configuration["Gateway:UserTenantClaim"] = ClientClaims.TenantType;

        // Dozens of visits begin at once. Under a tenant's limit most of them queue, and a short stall would get some rejected.
        builder.Configuration["AgentNet:Tasks:MaxExchangeWait"] = "1h";
        builder.UseProfile();
        builder.Logging.AddProvider(Log).SetMinimumLevel(LogLevel.Warning);

        var services = builder.Services.AddHttpContextAccessor().AddAuthorization().AddScoped<Desk>().AddScoped<ICallerCarrier, DeskCarrier>();
        ProfileTenant.AddTo(services);
        services.AddAuthentication("test").AddScheme<AuthenticationSchemeOptions, SignIn>("test", null);
        services.AddScoped(provider => Visits[CurrentPerson.Id ?? provider.GetRequiredService<IHttpContextAccessor>().HttpContext!.User.Identity!.Name!]);
        services.AddKeyedScoped("durable", (provider, _) => provider.GetRequiredService<Visit>().CreateAgent(provider));
        services.AddKeyedScoped("client", (provider, _) => provider.GetRequiredService<Visit>().CreateClient());
        services.AddKeyedScoped("bare", (provider, _) => provider.GetRequiredService<Visit>().CreateClient());
        services.AddKeyedScoped<IChatClient>("loopless", (provider, _) => new VisitModel(provider.GetRequiredService<Visit>()));
        builder.AddAgentNet(net => Configure(net
            .MakeDurable("durable", Rebuild)
            .MakeChatClientDurable("client", Rebuild)
            .MakeChatClientDurable("bare")
            .MakeChatClientDurable("loopless")
            .AddAgent("keyed", provider => provider.GetRequiredService<Visit>().CreateAgent(provider))
            .AddAgent("relay", "relay", (string text, TaskContext context) => context.CallAsync<string>("keyed", text))));

        var app = builder.Build();
        app.UseRequestLocalization("de-DE");
        app.MapGet("/run/{id}", (string id, HttpContext http) => _requests[id](http));
        app.MapAgentChat("/chat", "durable");
        return app;

        static IEnumerable<AITool> Rebuild(IServiceProvider provider) => provider.GetRequiredService<Visit>().CreateTools(provider);
    }

    /// <summary>A scoped service that the endpoint fills.</summary>
    internal sealed class Desk
    {
        public string Number { get; set; } = "none";
    }

    private sealed class DeskCarrier(Desk desk, IServiceProvider services) : ICallerCarrier
    {
        public void Capture(CarriedCaller caller) => caller.Values["desk"] = desk.Number;

        public async Task RefreshAsync(CarriedCaller caller, CancellationToken cancellationToken)
        {
            await Task.Yield();
            if (caller.User is not null) services.GetRequiredService<Visit>().Refresh(caller);
        }

        public void Restore(CarriedCaller caller) => desk.Number = caller.Values["desk"];
    }

    /// <summary>All users have the role staff, and none may approve their own request.</summary>
    private sealed class SignIn(IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory logs, UrlEncoder encoder)
        : AuthenticationHandler<AuthenticationSchemeOptions>(options, logs, encoder)
    {
        protected override Task<AuthenticateResult> HandleAuthenticateAsync()
        {
            if (Request.Headers["X-User"] is not [{ } user]) return Task.FromResult(AuthenticateResult.NoResult());

            Claim[] claims =
            [
                new(user == "nameless" ? "nickname" : "sub", user), new(ClaimTypes.Name, user), new(ClaimTypes.Role, "staff"),
                new("shop", $"shop of {user}"), new("email", $"{user}@example.com"), new("refresh_token", $"refresh of {user}"),
            ];
            if (Context.RequestServices.GetService<StrongBox<string>>() is { Value: [_, ..] tenant } && user != "outsider")
                claims = [.. claims, new(ClientClaims.TenantType, tenant)];
            var ticket = new AuthenticationTicket(new ClaimsPrincipal(new ClaimsIdentity(claims, Scheme.Name)), Scheme.Name);
            ticket.Properties.StoreTokens([new AuthenticationToken { Name = "access_token", Value = $"token of {user}" }]);
            return Task.FromResult(AuthenticateResult.Success(ticket));
        }
    }
}
