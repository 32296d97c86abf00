using System.Collections.Concurrent;
using System.Net;
using System.Security.Claims;
using System.Security.Cryptography;
using AgentNet.Agents;
using AgentNet.Gateway.Tests.Chats;
using AgentNet.People;
using AgentNet.ReadyAgents.Tests.Models;
using Akka.Actor;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests.Accounts;

/// <summary>An application on two nodes, whose agents use the <see cref="TicketService"/> as their person. Users are named TENANT.PERSON.</summary>
public sealed class ShopNetwork : IAsyncLifetime
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false });

    private readonly TemporaryFolder _folder = new();
    private readonly string _key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    public WebApplication First { get; private set; } = null!;

    public WebApplication Second { get; private set; } = null!;

    internal TicketService Tickets { get; } = new();

    internal LogLines Log { get; } = new();

    /// <summary>All that the model has read.</summary>
    internal ConcurrentQueue<string> Prompts { get; } = [];

    /// <summary>The application's own tokens, by person.</summary>
    internal ConcurrentDictionary<string, string> Cache { get; } = [];

    public async Task InitializeAsync()
    {
        await Tickets.StartAsync();
        await StartNodesAsync();
    }

    /// <summary>Stops both nodes, and starts new ones on their store.</summary>
    public async Task RestartAsync()
    {
        await StopNodesAsync();
        await StartNodesAsync();
    }

    public async Task DisposeAsync()
    {
        await StopNodesAsync();
        await Tickets.DisposeAsync();
        _folder.Dispose();
    }

    /// <summary>Opens an address as a browser does that comes from another site. The shop's public address leads to the node.</summary>
    internal static async Task<(ChatResult Page, string? Next)> OpenAsync(WebApplication node, string? user, string address)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, address.Replace(TicketService.Shop, node.Urls.First()));
        request.Headers.Add("Sec-Fetch-Site", "cross-site");
        if (user is not null) request.Headers.Add("X-User", user);
        using var response = await Http.SendAsync(request);
        return (await ChatResult.ReadAsync(response), response.Headers.Location?.OriginalString);
    }

    /// <summary>Opens a link at the first node, and consents. Returns the address to which the provider sends the browser.</summary>
    internal async Task<string> ConsentAsync(string user, string link, bool declines = false)
    {
        var opened = await OpenAsync(First, user, link);
        var consented = await OpenAsync(First, declines ? null : user, opened.Next.ShouldNotBeNull(opened.Page.Body));
        return consented.Next.ShouldNotBeNull(consented.Page.Body);
    }

    /// <summary>Consents, and returns to the second node.</summary>
    internal async Task ConnectAsync(string user, string link = $"{TicketService.Shop}/accounts/tickets/connect") =>
        (await OpenAsync(Second, user, await ConsentAsync(user, link))).Page.Body.ShouldContain("account is connected");

    private async Task StartNodesAsync()
    {
        First = await StartAsync();
        var seed = Akka.Cluster.Cluster.Get(First.Services.GetRequiredService<ActorSystem>()).SelfAddress;
        Second = await StartAsync(("AgentNet:Name", "n2"), ("AgentNet:Seeds:0", $"{seed.Host}:{seed.Port}"));
    }

    private async Task StopNodesAsync()
    {
        foreach (var node in (WebApplication[])[Second, First])
        {
            await node.StopAsync();
            await node.DisposeAsync();
        }
    }

    private async Task<WebApplication> StartAsync(params (string Key, string Value)[] settings)
    {
        var builder = TestHost.CreateWebBuilder(
            _folder.Path,
            [
                ("AgentNet:Defaults", TestDefaults.Newest), ("AgentNet:Seal:Keys:0", _key), ("Gateway:UserTenantClaim", "tenant"),
                .. SettingsOf("tickets"), ("Connections:tickets:Key", TicketService.ListKey),
                .. SettingsOf("private"), ("Connections:private:ListAs", "admin"), ("Connections:private:ListAsTenant", "acme"),
                .. settings,
            ]);
        builder.UseProfile();
        builder.Logging.AddProvider(Log);
        HeaderSignIn.AddTo(builder.Services);
        builder.Services.AddScoped<IAccessTokenSource>(_ => new Source(Cache));
        var function = AIFunctionFactory.Create((TaskContext context) => ReadNameAsync("tickets", context), "me");
        builder.AddAgentNet(net => net
            .AddAgent(new TestModel(Respond).AsAIAgent(name: "support", tools: [function]), "tickets.mine")
            .AddAgent("profile", "me", ReadNameAsync));

        var app = builder.Build();
        app.UseAuthentication();
        app.Use((http, next) =>
        {
            if (http.User.Identity?.Name?.Split('.') is [var tenant, var person])
                http.User = new ClaimsPrincipal(new ClaimsIdentity([new Claim("sub", person), new Claim("tenant", tenant)], "shop"));
            return next(http);
        });
        app.MapAgentChat("/chat", "support");
        app.MapAgentAccounts("/accounts");
        await app.StartNodeAsync();
        await app.UntilReadyAsync();
        return app;
    }

    private (string, string)[] SettingsOf(string name) =>
    [
        ($"Connections:{name}:Url", $"{Tickets.Url}/mcp"), ($"Connections:{name}:As", "person"), ($"Connections:{name}:Authority", Tickets.Url),
        ($"Connections:{name}:ClientId", "shop"), ($"Connections:{name}:ClientSecret", TicketService.ClientSecret),
        ($"Connections:{name}:Scopes", "tickets offline_access"), ($"Connections:{name}:Resource", TicketService.Resource),
        ($"Connections:{name}:RedirectUrl", $"{TicketService.Shop}/accounts/{name}/callback"),
    ];

    private async Task<string> ReadNameAsync(string connection, TaskContext context)
    {
        for (string? token = null; ;)
        {
            token = await context.GetTokenAsync(connection, rejected: token);
            using var request = new HttpRequestMessage(HttpMethod.Get, $"{Tickets.Url}/me") { Headers = { Authorization = new("Bearer", token) } };
            using var response = await Http.SendAsync(request, context.CancellationToken);
            if (response.StatusCode != HttpStatusCode.Unauthorized) return $"Profile of {await response.Content.ReadAsStringAsync()}";
        }
    }

    private sealed class Source(ConcurrentDictionary<string, string> cache) : IAccessTokenSource
    {
        public Task<string?> FindTokenAsync(AccessTokenRequest request, CancellationToken cancellationToken) =>
            Task.FromResult(cache.GetValueOrDefault($"{request.Tenant}.{request.Person}"));
    }

    /// <summary>Calls the tool that the message names, and repeats its result.</summary>
    private AIContent Respond(List<ChatMessage> messages, ChatOptions? options)
    {
        Prompts.Enqueue(System.Text.Json.JsonSerializer.Serialize(messages, AIJsonUtilities.DefaultOptions));
        return messages[^1].Contents is [FunctionResultContent result]
            ? new TextContent($"{result.Result}")
            : new FunctionCallContent($"call_{messages.Count}", messages[^1].Text, new Dictionary<string, object?>());
    }
}
