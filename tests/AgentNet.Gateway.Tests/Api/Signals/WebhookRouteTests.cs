using System.Net;
using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests.Signals;

/// <summary>An application that maps only webhooks, and requires a sign-in for everything else.</summary>
[NotUnder(Profile.Tenant, "A webhook has the tenant of its settings.")]
public sealed class WebhookRouteTests(WebhookRouteTests.Shop shop) : IClassFixture<WebhookRouteTests.Shop>, IDisposable
{
    private static readonly (string, string)[] Bank =
    [
        ("AgentNet:Webhooks:bank:Kind", "hmac"), ("AgentNet:Webhooks:bank:Secret", "a-secret-of-the-bank"),
        ("AgentNet:Webhooks:bank:Signal", "paid"), ("AgentNet:Webhooks:bank:Key", "order"),
    ];

    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false }) { BaseAddress = new Uri(shop.Url) };

    [Fact]
    public async Task A_signed_event_becomes_one_signal()
    {
        var sender = new WebhookSender(_http, shop.Services, new() { Kind = "hmac", Key = "order" }) { Prefix = "/hooks" };

        var (status, first) = await sender.DeliverAsync("""{"order":"17"}""");
        var (_, second) = await sender.DeliverAsync("""{"order":"17"}""");

        (status, $"{first["existing"]}", $"{second["existing"]}").ShouldBe((200, "false", "true"));
        shop.Log.Text.ShouldNotContain("No route serves");
    }

    [Theory]
    [InlineData("/hooks/bank", HttpStatusCode.Unauthorized, "signature-invalid")]
    [InlineData("/hooks/other", HttpStatusCode.NotFound, "other")]
    public async Task Other_requests_are_refused(string path, HttpStatusCode status, string problem)
    {
        using var answer = await _http.PostAsync(path, new StringContent("{}"));

        answer.StatusCode.ShouldBe(status);
        (await answer.Content.ReadAsStringAsync()).ShouldContain(problem);
    }

    [Theory]
    [InlineData("hooks")]
    [InlineData("/hooks/{name}")]
    public void A_prefix_is_a_plain_path(string prefix) =>
        Should.Throw<ArgumentException>(() => shop.App.MapAgentWebhooks(prefix)).Message.ShouldContain("such as /hooks");

    [Theory]
    [InlineData(true, "app.MapAgentWebhooks")]
    [InlineData(false, "no web application")]
    public async Task The_log_warns_about_a_webhook_without_a_route(bool isWeb, string advice)
    {
        using var folder = new TemporaryFolder();
        using var log = new LogLines();
        var (web, plain) = (TestHost.CreateWebBuilder(folder.Path, Bank), TestHost.CreateBuilder(folder.Path, Bank));
        (isWeb ? web.Logging : plain.Logging).AddProvider(log);
        if (!isWeb) plain.AddAgentNet(defaults: TestDefaults.Newest);
        using var host = isWeb ? web.AddAgentNet(defaults: TestDefaults.Newest).Build() : plain.Build();

        await host.StartNodeAsync();
        await host.UntilReadyAsync();
        await host.StopAsync();

        log.Text.Split('\n').Where(line => line.Contains("No route serves the webhook 'bank'")).ShouldHaveSingleItem().ShouldContain(advice);
    }

    public void Dispose() => _http.Dispose();

    public sealed class Shop : NodeFixture
    {
        internal LogLines Log { get; } = new();

        internal WebApplication App { get; private set; } = null!;

        protected override IHost Build()
        {
            var builder = TestHost.CreateWebBuilder(DataFolder, [.. TestDefaults.None, .. Bank]);
            builder.Logging.AddProvider(Log);
            builder.Services.AddAuthentication().AddCookie();
            builder.Services.AddAuthorizationBuilder().SetFallbackPolicy(new AuthorizationPolicyBuilder().RequireAuthenticatedUser().Build());
            App = builder.AddAgentNet(defaults: TestDefaults.Newest).Build();
            App.MapAgentWebhooks("/hooks");
            return App;
        }
    }
}
