using System.Net;
using AgentNet.ReadyAgents.Tests.Models;
using Akka.Actor;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Gateway.Tests.Management;

public sealed class ReadinessTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly LogLines _errors = new();
    private readonly FakeTimeProvider _clock = new();

    public void Dispose()
    {
        _errors.Dispose();
        _folder.Dispose();
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_node_that_is_not_ready_logs_an_error_only_after_its_first_minute()
    {
        // The node waits for a second one, which never starts.
        await using var app = await StartAsync("--akka:cluster:min-nr-of-members", "2", "--AgentNet:TimeToFinish", "1s");

        (await ProbeAsync(app)).ShouldStartWith("Unhealthy The node ");
        _errors.Text.ShouldBeEmpty();

        _clock.Advance(TimeSpan.FromMinutes(1));
        (await ProbeAsync(app)).ShouldStartWith("Unhealthy The node ");
        _errors.Text.ShouldContain("Health check node");
        await app.StopAsync();
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_node_that_has_left_is_not_ready_and_logs_no_error()
    {
        await using var app = await StartAsync();
        await app.WaitUntilReadyAsync();
        _clock.Advance(TimeSpan.FromMinutes(1));

        await Akka.Cluster.Cluster.Get(app.Services.GetRequiredService<ActorSystem>()).LeaveAsync();

        (await ProbeAsync(app)).ShouldStartWith("Unhealthy The node ");
        _errors.Text.ShouldBeEmpty();
        await app.StopAsync();
    }

    private static async Task<string> ProbeAsync(WebApplication app)
    {
        using var http = new HttpClient();
        using var answer = await http.GetAsync($"{app.Urls.First()}/health/ready");
        answer.StatusCode.ShouldBe(HttpStatusCode.ServiceUnavailable);
        return await answer.Content.ReadAsStringAsync();
    }

    private async Task<WebApplication> StartAsync(params string[] settings)
    {
        var builder = WebApplication.CreateBuilder(["--urls", "http://127.0.0.1:0", "--AgentNet:DataFolder", _folder.Path, .. settings]);
        builder.Logging.ClearProviders().AddProvider(_errors)
            .AddFilter<LogLines>((category, level) => level >= LogLevel.Error && category!.Contains("HealthChecks", StringComparison.Ordinal));
        builder.Services.AddSingleton<TimeProvider>(_clock);
        var app = builder.UseTestDefaults().AddAgentNet().Build().MapAgentNet();
        await app.StartAsync();
        return app;
    }
}
