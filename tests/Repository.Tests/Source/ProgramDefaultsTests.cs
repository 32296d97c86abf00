using AgentNet.Repository.Tests.Docs;
using AgentNet.Testing;
using AgentNet.Testing.Runtime;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace AgentNet.Repository.Tests.Source;

/// <summary>The test network reads the defaults from compiled programs, and only this project has a compiler.</summary>
public sealed class ProgramDefaultsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [Theory]
    [InlineData("""builder.AddAgentNet(defaults: "0.4", net => net.AddUnavailable("0.3", args[0]));""", "0.4")]
    [InlineData("""builder.AddAgentNet(configure: null, defaults: "0.3");""", "0.3")]
    [InlineData("""const string Release = "0.4"; Host.CreateApplicationBuilder().AddAgentNet(Release);""", "0.4")]
    [InlineData("""await AgentNetClient.JoinAsync("local", "0.4", key: "key");""", "0.4")]
    [InlineData("""builder.Configuration["Version"] = "0.4"; builder.AddAgentNet(net => { });""", "0.2")]
    [InlineData("""builder.AddAgentNet("0.4"); await AgentNet.Testing.TestNetwork.StartAsync(net => { });""", "0.2")]
    public void The_release_in_the_call_is_found_unless_it_is_in_a_test_project(string code, string release)
    {
        Build("Shop", code);

        ProgramDefaults.Find(_folder.Path).ShouldBe(release);
    }

    [Fact]
    public void The_settings_of_the_program_override_its_code()
    {
        Build("Shop", """builder.AddAgentNet("0.4");""");
        File.WriteAllText(_folder["appsettings.json"], """{ "AgentNet": { "Defaults": "0.3" } }""");

        ProgramDefaults.Find(_folder.Path).ShouldBe("0.3");
    }

    [Theory]
    [InlineData("builder.AddAgentNet(args[0]);")]
    [InlineData("""builder.AddAgentNet(args.Length > 0 ? "0.3" : "0.4");""")]
    public void A_computed_release_is_not_guessed(string code)
    {
        Build("Shop", code);

        Should.Throw<TestNetworkException>(() => ProgramDefaults.Find(_folder.Path)).Message
            .ShouldStartWith("Shop does not name its defaults with a constant");
    }

    [Fact]
    public void Programs_that_differ_are_named()
    {
        Build("Mail", """builder.AddAgentNet("0.3");""");
        Build("Shop", """builder.AddAgentNet("0.4");""");

        Should.Throw<TestNetworkException>(() => ProgramDefaults.Find(_folder.Path)).Message
            .ShouldContain("Mail 0.3, Shop 0.4. Set Settings[\"AgentNet:Defaults\"]");
    }

    public void Dispose() => _folder.Dispose();

    private void Build(string name, string code)
    {
        var source = CSharpSyntaxTree.ParseText($"""
            using AgentNet; using Microsoft.AspNetCore.Builder; using Microsoft.Extensions.Hosting;
            var builder = WebApplication.CreateBuilder(args);
            {code}
            """);
        var built = CSharpCompilation.Create(name, [source], CodeTests.Libraries).Emit(_folder[$"{name}.dll"]);
        built.Diagnostics.Where(found => found.Severity == DiagnosticSeverity.Error).ShouldBeEmpty();
        File.WriteAllText(_folder[$"{name}.runtimeconfig.json"], "{}");
    }
}
