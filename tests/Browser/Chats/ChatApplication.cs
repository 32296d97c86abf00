using System.ComponentModel.DataAnnotations;
using System.Net;
using System.Security.Claims;
using AgentNet;
using AgentNet.Dashboard;
using AgentNet.People;
using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace BrowserTests.Chats;

/// <summary>An application with a chat and the dashboard, and another site that uses its chat. Their pages have a strict policy.</summary>
internal sealed class ChatApplication : IAsyncDisposable
{
    private const string Policy = "default-src 'none'; style-src 'self' {0}; script-src 'self' {0}; connect-src 'self' {0}; img-src 'self' blob:; "
        + "require-trusted-types-for 'script'";

    private const string Styles = """
        :root { color-scheme: light dark; font: 1rem/1.45 system-ui, sans-serif; }
        body { max-width: 44rem; margin: auto; }
        h1 { margin: 0; padding: 0 1rem; font-size: 1.1rem; line-height: 3rem; }
        agent-chat, agent-inbox { height: calc(100dvh - 3rem); }
        agent-chat[thread] { --agent-chat-accent: rgb(0, 110, 90); --agent-chat-on-accent: white; }
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("agentnet-chat-");
    private readonly WebApplication _otherSite;
    private readonly WebApplication _app;

    public ChatApplication()
    {
        var other = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        other.Logging.ClearProviders();
        _otherSite = other.Build();
        _otherSite.MapGet("/", (HttpContext http) => Page(http, Url.GetLeftPart(UriPartial.Authority), "/setup.js", "thread=main"));
        _otherSite.MapGet("/site.css", () => Results.Text(Styles, "text/css"));
        _otherSite.MapGet("/token", async () => (await Get<PersonTokens>().CreateAsync("anna", "support")).Token);
        _otherSite.MapGet("/setup.js", () => Results.Text(
            $$"""
            import "{{Url}}chat/component/agent-chat.js";
            const chat = document.querySelector("agent-chat");
            const token = fetch("/token").then(response => response.text());
            chat.token = () => token;
            chat.texts = { empty: "Wie kann ich helfen?", errors: { "message-too-large": "Das ist zu lang." } };
            """,
            "text/javascript"));

        // The other site is also an OAuth provider, and the public address of the accounts, since the application has no port yet.
        _otherSite.MapGet("/authorize", (string redirect_uri, string state) => Results.Redirect($"{redirect_uri}?code=1&state={state}"));
        _otherSite.MapPost("/tokens", () => Results.Text("""{"access_token":"of-the-customer"}""", "application/json"));
        _otherSite.MapGet("/accounts/{**rest}", (HttpRequest request) => Results.Redirect($"{new Uri(Url, $"{request.Path}{request.QueryString}")}"));
        _otherSite.StartAsync().GetAwaiter().GetResult();

        var builder = WebApplication.CreateBuilder(
        [
            "--urls=http://127.0.0.1:0",
            $"--AgentNet:DataFolder={_folder.FullName}",
            "--AgentNet:Name=shop",
            "--AgentNet:Port=0",
            "--AgentNet:Caps:daily:For=person", "--AgentNet:Caps:daily:Tokens=1", "--AgentNet:Caps:daily:Per=day", "--AgentNet:Caps:daily:Only:0=capped",
            $"--AgentNet:Seal:Keys:0={Convert.ToBase64String(new byte[32])}",
            "--Connections:mail:As=person", "--Connections:mail:ClientId=shop", $"--Connections:mail:RedirectUrl={OtherSite}accounts/mail/callback",
            $"--Connections:mail:AuthorizeUrl={OtherSite}authorize", $"--Connections:mail:TokenUrl={OtherSite}tokens",
            $"--Gateway:AllowedOrigins:0={_otherSite.Urls.Single()}",
            $"--Models:default:Endpoint={Model.Url}", "--Models:default:Name=small", "--Models:default:InputPrice=3", "--Models:default:OutputPrice=15",
        ]);
        builder.Logging.ClearProviders();
        builder.UseTestDefaults();
        builder.AddAgentNet(net => net.AddConfiguredModels().AddAgent("support", CreateAgent, options => options.Memory = MemoryScope.Person));
        _app = builder.Build();
        MapPages(_app);
        _app.MapAgentChat("/chat", "support", chat => chat.MaxTextLength = 500);
        _app.MapAgentAccounts("/accounts");
        _app.MapAgentNet();
        _app.MapAgentNetDashboard();
    }

    private enum Way
    {
        Card,
        Voucher,
    }

    public ModelServer Model { get; } = new();

    public List<decimal> Refunds { get; } = [];

    public List<string> Orders { get; } = [];

    public List<Letter> Letters { get; } = [];

    public Uri Url => new(_app.Urls.Single());

    public Uri OtherSite => new(_otherSite.Urls.Single());

    /// <summary>Adds a login by the cookie "person", the page of a chat at /chat, and an inbox with its page.</summary>
    public static void MapPages(WebApplication app)
    {
        app.Use((http, next) =>
        {
            // The person "manager" has the role of that name.
            if (http.Request.Cookies["person"] is { } person)
                http.User = new ClaimsPrincipal(new ClaimsIdentity([new Claim("sub", person), new Claim(ClaimTypes.Role, person)], "test"));
            return next(http);
        });
        app.MapGet("/", (HttpContext http) => Page(http, origin: "", "/chat/component/agent-chat.js", attributes: ""));
        app.MapGet("/site.css", () => Results.Text(Styles, "text/css"));
        app.MapGet("/approvals", (HttpContext http, string? question) =>
            Page(http, origin: "", "/inbox/component/agent-inbox.js", $"question=\"{WebUtility.HtmlEncode(question)}\"", "agent-inbox"));
        app.MapAgentInbox("/inbox", inbox => inbox.FindName = (person, _) => Task.FromResult<string?>($"{char.ToUpperInvariant(person[0])}{person[1..]}"));
    }

    public T Get<T>()
        where T : notnull => _app.Services.GetRequiredService<T>();

    public async Task StartAsync()
    {
        await _app.StartAsync();
        await _app.WaitUntilReadyAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _app.StopAsync();
        await _app.DisposeAsync();
        await _otherSite.DisposeAsync();
        await Model.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    private static IResult Page(HttpContext http, string origin, string script, string attributes, string element = "agent-chat")
    {
        http.Response.Headers.ContentSecurityPolicy = Policy.Replace("{0}", origin, StringComparison.Ordinal);
        return Results.Text(
            $"""
            <!DOCTYPE html><html lang="en"><meta name="viewport" content="width=device-width"><title>Help</title><link rel="stylesheet" href="/site.css">
            <script type="module" src="{script}"></script><main><h1>Help</h1><{element} {attributes}></{element}></main></html>
            """,
            "text/html; charset=utf-8");
    }

    private Microsoft.Agents.AI.AIAgent CreateAgent(IServiceProvider services)
    {
        var task = services.GetRequiredService<TaskContext>();
        return services.GetRequiredService<IChatClient>().AsAIAgent("You help the customers of a shop.", tools:
        [
            AIFunctionFactory.Create(() => "Shipped on Monday.", "find_order"),
            AIFunctionFactory.Create(string () => throw new InvalidOperationException("no such column"), "find_parcel"),
            AIFunctionFactory.Create(Refund, "refund").ApprovedBy(Addressee.Person, "Shall I refund this amount?", editable: "amount"),
            AIFunctionFactory.Create(Order, "order").ApprovedBy(Addressee.Role("manager"), "Order {item} for {amount} EUR?", "amount", "costCenter"),
            AIFunctionFactory.Create(Post, "post").ApprovedBy(Addressee.Role("postmaster"), "Send it?", "body", "account", "fee", "enclosures", "copies"),
            AIFunctionFactory.Create(async () => $"{await task.ApproveAsync(Addressee.Role("staff"), "Replace the lamp?")}", "replace"),
            AIFunctionFactory.Create(async () => $"{(await task.AskPersonAsync(Addressee.Person, "Which color?", "Teal", "Sand")).Text}", "ask_color"),
            AIFunctionFactory.Create(async () => $"{(await task.AskPersonAsync<Return>(Addressee.Person, "What do you send back?")).Value}", "ask_return"),
            AIFunctionFactory.Create(async () => await task.GetTokenAsync("mail") == "of-the-customer" ? "No new mail." : "Refused.", "read_mail"),
        ]);
    }

    private string Refund(decimal amount)
    {
        Refunds.Add(amount);
        return "Refunded.";
    }

    private string Order(string item, decimal amount, [RegularExpression("^K-[0-9]+$")] string costCenter)
    {
        Orders.Add($"{item} {amount} {costCenter}");
        return "Ordered.";
    }

    private void Post(string body, long account, decimal fee, Enclosure[] enclosures, int copies) => Letters.Add(new(body, account, fee, enclosures, copies));

    public sealed record Letter(string Body, long Account, decimal Fee, Enclosure[] Enclosures, int Copies);

    public sealed record Enclosure(long Id, string Title);

    private sealed record Return([Range(1, 5)] int ItemCount, Way Way, string? Note = null);
}
