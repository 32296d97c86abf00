using AgentNet.Gateway.Access;
using AgentNet.Gateway.Http;
using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests.Access;

public sealed class KeylessAccessTests
{
    private const string Allow = "Gateway:AllowWithoutKeys";

    [Theory]
    [InlineData("0.4", "Production", "", true, "is closed in the environment Production")]
    [InlineData("0.4", "Staging", "", true, "is closed in the environment Staging")]
    [InlineData("0.4", "Development", "", false, null)]
    [InlineData("0.4", "Production", $"{Allow}=true", false, null)]
    [InlineData("0.4", "Production", $"{Allow}=false", true, null)]
    [InlineData("0.4", "Production", "Gateway:ApiKeys=secret", false, null)]
    [InlineData("0.4", "Production", "AgentNet:Defaults=0.3", false, "is open without a key in the environment Production")]
    [InlineData("0.2", "Staging", "", false, "is open without a key in the environment Staging")]
    [InlineData("0.2", "Development", "", false, null)]
    [InlineData("0.2", "Production", $"{Allow}=true", false, null)]
    [InlineData("0.2", "Production", $"{Allow}=false", true, null)]
    [InlineData("0.2", "Production", "Gateway:ApiKeys=secret", false, null)]
    public async Task The_defaults_the_environment_and_the_setting_decide(
        string defaults, string environment, string setting, bool isClosed, string? warning)
    {
        var (closed, log) = await DecideAsync(defaults, environment, setting, AgentNetRoutes.All);

        closed.ShouldBe(isClosed);
        if (warning is null) log.ShouldBeEmpty();
        else log.ShouldContain(warning);
    }

    [Theory]
    [InlineData("0.2", AgentNetRoutes.Health | AgentNetRoutes.OpenApi, false)]
    [InlineData("0.4", AgentNetRoutes.None, false)]
    [InlineData("0.2", AgentNetRoutes.Mcp, true)]
    [InlineData("0.4", AgentNetRoutes.Metrics, true)]
    public async Task Only_routes_that_would_need_a_key_cause_a_warning(string defaults, AgentNetRoutes parts, bool warns) =>
        (await DecideAsync(defaults, "Production", "", parts)).Log.Contains(Allow).ShouldBe(warns);

    [Fact]
    public async Task A_value_that_is_neither_true_nor_false_stops_the_start() =>
        (await Should.ThrowAsync<AgentNetException>(() => DecideAsync("0.4", "Production", $"{Allow}=yes", AgentNetRoutes.All)))
            .Message.ShouldContain("must be true or false");

    private static async Task<(bool IsClosed, string Log)> DecideAsync(string defaults, string environment, string setting, AgentNetRoutes parts)
    {
        using var folder = new TemporaryFolder();
        using var log = new LogLines();
        var builder = TestHost.CreateWebBuilder(folder.Path, TestDefaults.None);
        if (setting.Split('=') is [var key, var value]) builder.Configuration[key] = value;
        builder.Environment.EnvironmentName = environment;
        builder.Logging.AddProvider(log).SetMinimumLevel(LogLevel.Warning);
        await using var app = builder.AddAgentNet(defaults).Build();
        app.Services.GetRequiredService<MappedRoutes>().Begin(app, "", parts);

        var keyless = app.Services.GetRequiredService<KeylessAccess>();
        keyless.Log();
        return (keyless.Refusal is not null, log.Text);
    }
}
