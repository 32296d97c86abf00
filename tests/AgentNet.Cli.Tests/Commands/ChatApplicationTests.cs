using Microsoft.Extensions.Hosting;

namespace AgentNet.Cli.Tests.Commands;

/// <summary>Commands for an application that maps a chat and nothing else.</summary>
public sealed class ChatApplicationTests(ChatApplicationTests.Application app) : IClassFixture<ChatApplicationTests.Application>
{
    private const string Advice = "app.MapAgentNet(\"/agents\", AgentNetRoutes.Api)";

    [Fact]
    public async Task A_command_says_what_the_program_must_map()
    {
        (await Outcome.OfAsync("tasks", "--data", app.DataFolder)).Error.ShouldContain($"runs on {app.DataFolder}, but does not map the API. Add {Advice}");
        (await Outcome.OfAsync("tasks", "--url", app.Url)).Error.ShouldContain(Advice);
    }

    [Fact]
    public async Task The_doctor_finds_that_the_program_names_no_defaults() =>
        (await Outcome.OfAsync("doctor", "--data", app.DataFolder)).Output.ShouldMatch("warning +defaults +The program names no defaults");

    [Fact]
    public async Task A_node_that_joins_says_what_the_program_must_map()
    {
        using var folder = new TemporaryFolder();

        var joined = await Outcome.OfAsync("node", "--data", folder.Path, "--join", app.Url, "--set", "urls=http://127.0.0.1:0");

        joined.Error.ShouldContain(Advice);
        joined.Error.ShouldEndWith("(join-failed)\n");
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_node_on_the_same_folder_says_what_the_program_must_map()
    {
        var started = await Outcome.OfAsync("dev", "--data", app.DataFolder, "--set", "urls=http://127.0.0.1:0");

        started.Error.ShouldContain(Advice);
        started.Error.ShouldEndWith("(store-in-use)\n");
    }

    public sealed class Application : NodeFixture
    {
        protected override IHost Build()
        {
            var builder = TestHost.CreateWebBuilder(DataFolder, TestDefaults.None);
            builder.AddAgentNet(net => net.AddAgent("echo", "echo", (string text) => text));
            var app = builder.Build();
            app.MapAgentChat("/chat", "echo");
            return app;
        }
    }
}
