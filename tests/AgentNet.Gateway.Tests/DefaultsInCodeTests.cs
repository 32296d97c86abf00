using AgentNet.Diagnosis;
using AgentNet.Node.Diagnosis;
using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests;

public sealed class DefaultsInCodeTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly LogLines _log = new();

    [Theory]
    [InlineData("0.4", null, "0.4", "")]
    [InlineData("0.2", null, "0.2", "")]
    [InlineData(null, "0.2", "0.2", "")]
    [InlineData("0.4", "0.4", "0.4", "")]
    [InlineData("0.4", "0.2", "0.2", "The program has the defaults of 0.2. The setting AgentNet:Defaults overrides 0.4, which its code names.")]
    [InlineData("0.2", "0.4", "0.4", "The program has the defaults of 0.4. The setting AgentNet:Defaults overrides 0.2, which its code names.")]
    public async Task The_configuration_overrides_the_code(string? inCode, string? configured, string used, string logged)
    {
        var builder = CreateBuilder(configured is null ? [] : [("AgentNet:Defaults", configured)]);
        await using var app = (inCode is null ? builder.AddAgentNet() : builder.AddAgentNet(inCode)).Build();

        app.Services.GetRequiredService<DefaultsCheck>().Log();

        var (node, gateway) = (app.Services.GetRequiredService<AgentNetOptions>(), app.Services.GetRequiredService<GatewayOptions>());
        (node.Defaults, app.Configuration["AgentNet:Defaults"]).ShouldBe((used, used));
        (node.Tasks.PassOrigin, gateway.ReplaceByHistory).ShouldBe((used == "0.4", used == "0.4"));
        _log.Text.Trim().ShouldBe(logged);
        (app.Services.GetRequiredService<DefaultsCheck>().Find()?.Level == FindingLevel.Warning).ShouldBe(inCode == "0.4" && used == "0.2");
    }

    [Fact]
    public void A_setting_that_the_program_has_assigned_wins()
    {
        var builder = TestHost.CreateBuilder(_folder.Path, TestDefaults.None);
        builder.Configuration["AgentNet:Tasks:PassOrigin"] = "false";

        builder.AddAgentNet(defaults: "0.4");

        var tasks = AgentNetOptions.Read(builder.Configuration).Tasks;
        (tasks.PassOrigin, tasks.WaitForModels).ShouldBe((false, true));
    }

    [Theory]
    [InlineData("latest")]
    [InlineData("0.4.0")]
    [InlineData("")]
    public void An_unknown_release_is_refused_even_if_the_configuration_overrides_it(string release) =>
        Should.Throw<ArgumentException>(() => CreateBuilder(("AgentNet:Defaults", "0.4")).AddAgentNet(release))
            .Message.ShouldStartWith($"The defaults cannot be '{release}'. Use 0.2 or 0.3-unnamed or 0.3 or 0.4 or 0.5.");

    [Fact]
    public void Null_is_no_release() => Should.Throw<ArgumentNullException>(() => CreateBuilder().AddAgentNet(defaults: null!));

    [Fact]
    public async Task Without_defaults_the_log_says_once_what_is_off_and_findings_only_on_request()
    {
        await using var app = CreateBuilder(("AgentNet:Tasks:WaitForModels", "true")).AddAgentNet().Build().MapAgentNet();
        await app.StartNodeAsync();
        await app.UntilReadyAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };

        var (usual, asked) = (await http.GetStringAsync("/v1/findings"), await http.GetStringAsync("/v1/findings?settings=true"));
        await app.StopAsync();

        usual.ShouldBe("[]");
        asked.ShouldContain("defaults-unnamed");
        var warning = _log.Text.Split('\n').Where(line => line.Contains("names no defaults")).ShouldHaveSingleItem();
        warning.ShouldContain("a message can reach the data of another user");
        warning.ShouldContain("To keep this behaviour, write builder.AddAgentNet(defaults: \"0.2\"");
        warning.ShouldNotContain("outage");
    }

    [Theory]
    [InlineData("0.3", true)]
    [InlineData(TestDefaults.Newest, false)]
    public async Task The_doctor_names_the_safeguards_that_the_defaults_lack(string defaults, bool lacksSome)
    {
        await using var app = CreateBuilder().AddAgentNet(defaults).Build();

        var finding = app.Services.GetRequiredService<DefaultsCheck>().Find();

        (finding?.Level).ShouldBe(lacksSome ? FindingLevel.Hint : null);
        finding?.Detail.ShouldStartWith("With these defaults, one user can take all slots;");
    }

    public void Dispose()
    {
        _folder.Dispose();
        _log.Dispose();
    }

    private WebApplicationBuilder CreateBuilder(params (string Key, string Value)[] settings)
    {
        var builder = TestHost.CreateWebBuilder(_folder.Path, [.. TestDefaults.None, .. settings]);
        builder.Logging.AddProvider(_log);
        return builder;
    }
}
