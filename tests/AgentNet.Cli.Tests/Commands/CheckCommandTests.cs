using System.Text.Json;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Cli.Tests.Commands;

[Collection(nameof(TestNode))]
public sealed class CheckCommandTests(TestNode node)
{
    private static readonly string[] Tool = ["dotnet", typeof(CommandLine).Assembly.Location];

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_build_without_the_agent_of_an_open_task_fails_the_check_and_does_not_start()
    {
        var tasks = node.Services.GetRequiredService<TaskClient>();
        var tomorrow = DateTimeOffset.UtcNow.AddDays(1).ToUnixTimeMilliseconds();
        await tasks.SubmitAsync(new TaskRequest { Id = "checked", Capability = "greet", Input = Payload.FromObject(new { name = "Ada" }), StartAt = tomorrow });

        // The node of the tool lacks the agents of the tests. It could not start, since it has the name and the port of the live one.
        var service = node.Services.GetRequiredService<AgentNetOptions>().Service;
        string[] build = [.. Tool, "node", "--data", node.DataFolder, "--set", $"AgentNet:Service={service}", "--set", $"urls={node.Url}"];

        // The registry of a new node reaches the store a second later.
        var forPeople = await Wait.UntilAsync(() => Outcome.OfAsync(["check", "--", .. build]), outcome => !outcome.Error.Contains("knows no program"));
        var forPrograms = await Outcome.OfAsync(["check", "--json", "--", .. build]);
        await tasks.CancelAsync(new CancelTasks { TaskId = "checked" });

        forPeople.ExitCode.ShouldBe(ExitCode.Failed, forPeople.Error);
        forPeople.Output.ShouldContain("Keep 'greet' until its tasks have ended. (unknown-capability)");
        forPeople.Output.ShouldContain("Do not deploy");
        JsonElement.Parse(forPrograms.Output).GetProperty("verdicts").EnumerateArray()
            .Single(verdict => verdict.GetProperty("id").GetString() == "checked").GetProperty("forecast").GetString().ShouldBe("stranded");
    }

    [Fact]
    public async Task A_program_that_ends_without_a_report_is_no_success()
    {
        var outcome = await Outcome.OfAsync(["check", "--", .. Tool, "--version"]);

        outcome.ExitCode.ShouldBe(ExitCode.Usage);
        outcome.Error.ShouldContain("exit code 0 and without a report. Nothing was checked.");
    }

    [Theory]
    [InlineData("cannot be started", "check", "--", "no-such-program")]
    [InlineData("--data has no effect", "check", "--data", "elsewhere", "--", "no-such-program")]
    [InlineData("'PROGRAM' missing", "check")]
    public async Task A_wrong_command_is_explained(string expected, params string[] command)
    {
        var outcome = await Outcome.OfAsync(command);

        outcome.ExitCode.ShouldBe(ExitCode.Usage);
        outcome.Error.ShouldContain(expected);
    }
}
