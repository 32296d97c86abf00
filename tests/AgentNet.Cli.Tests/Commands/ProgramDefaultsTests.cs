using System.Net;
using System.Text.Json.Nodes;
using AgentNet.Dashboard;
using AgentNet.Joining;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Cli.Tests.Commands;

/// <summary>Commands for programs that name the defaults of 0.4 in code, and have no keys.</summary>
public sealed class ProgramDefaultsTests(ProgramDefaultsTests.Closed closed, ProgramDefaultsTests.Open open)
    : IClassFixture<ProgramDefaultsTests.Closed>, IClassFixture<ProgramDefaultsTests.Open>
{
    [Fact]
    public async Task Config_show_prints_the_defaults_of_the_running_program()
    {
        var shown = (await Outcome.OfAsync("config", "show", "--data", closed.DataFolder)).Output;
        var own = (await Outcome.OfAsync("config", "show", "--data", closed.DataFolder, "--set", "AgentNet:Defaults=0.3")).Output;

        shown.ShouldMatch("AgentNet:Defaults +0.4 +running node");
        shown.ShouldMatch("AgentNet:Tasks:PassOrigin +True +AgentNet:Defaults");
        own.ShouldMatch("AgentNet:Defaults +0.3 +command line");
    }

    [Fact]
    public async Task The_doctor_and_the_dashboard_say_how_to_open_a_closed_API()
    {
        using var http = new HttpClient();

        var examined = await Outcome.OfAsync("doctor", "--data", closed.DataFolder, "--json");
        using var page = await http.GetAsync($"{closed.Url}/dashboard/");

        examined.ExitCode.ShouldBe(1);
        examined.Output.Split("Gateway:AllowWithoutKeys=true").Length.ShouldBe(2, examined.Output);
        page.StatusCode.ShouldBe(HttpStatusCode.Forbidden);
        (await page.Content.ReadAsStringAsync()).ShouldContain("api-closed");
    }

    [Fact]
    public async Task The_doctor_reports_no_settings_of_a_program_that_is_open_on_purpose()
    {
        var examined = await Outcome.OfAsync("doctor", "--data", open.DataFolder);

        examined.ExitCode.ShouldBe(0, examined.Output);
        examined.Output.ShouldNotMatch("warning +(defaults|access)");
    }

    [Theory]
    [Trait("Speed", "Slow")]
    [InlineData(true, "0.4")]
    [InlineData(false, null)]
    public async Task A_node_for_development_is_open_without_warnings_and_takes_the_defaults_of_the_program_that_it_joins(bool joins, string? defaults)
    {
        using var folder = new TemporaryFolder();
        using var stop = new CancellationTokenSource();
        var data = joins ? open.DataFolder : folder.Path;
        using var told = new StringWriter();
        var running = CommandLine.RunAsync(
            ["dev", "--data", data, "--set", "AgentNet:Name=dev", "--set", "urls=http://127.0.0.1:0"], TextWriter.Null, told, stop.Token);
        try
        {
            var nodes = await Wait.UntilAsync(() => LocalNode.FindOn(data), found => found.Any(node => node.Name == "dev"));
            var url = nodes.Single(node => node.Name == "dev").Url.OriginalString;
            var examined = await Wait.UntilAsync(() => Outcome.OfAsync("doctor", "--data", data, "--url", url), doctor => doctor.ExitCode == 0);

            await Wait.UntilAsync(() => told.GetStringBuilder().Length > 0);
            examined.Output.ShouldNotMatch("warning +(defaults|access)");
            using var file = new FileStream(Path.Combine(data, "nodes", "dev.json"), FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            ((string?)(await JsonNode.ParseAsync(file))!["defaults"]).ShouldBe(defaults);
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }

        $"{told}".ShouldContain($"Defaults: {defaults ?? "0.2"}. For those of a new program");
    }

    private static WebApplication Build(string folder, params (string Key, string Value)[] settings) =>
        TestHost.CreateWebBuilder(folder, [.. TestDefaults.None, .. settings])
            .AddAgentNet(defaults: "0.4").Build().MapAgentNet().MapAgentNetDashboard();

    public sealed class Closed : NodeFixture
    {
        protected override IHost Build() => ProgramDefaultsTests.Build(DataFolder);
    }

    public sealed class Open : NodeFixture
    {
        protected override IHost Build() => ProgramDefaultsTests.Build(DataFolder, ("Gateway:AllowWithoutKeys", "true"));
    }
}
