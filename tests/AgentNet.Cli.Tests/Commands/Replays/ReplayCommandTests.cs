using System.Text.Json.Nodes;

namespace AgentNet.Cli.Tests.Commands.Replays;

public sealed class ReplayCommandTests(ReplayNode node) : IClassFixture<ReplayNode>
{
    [Fact]
    public async Task A_replay_has_a_table_an_exit_code_and_a_page_on_which_text_stays_text()
    {
        using var folder = new TemporaryFolder();
        string[] replay = ["replay", "--capability", "support", "--budget", "tokens=100000"];
        (await node.RunAsync("ask", "support", "<script>alert(1)</script>")).ExitCode.ShouldBe(0);
        await File.WriteAllTextAsync(folder["new.txt"], "Be brief.");

        var same = await node.RunAsync(replay);
        (same.ExitCode, same.Output.Split('\n')[0]).ShouldBe((0, "1 task: 1 same"), same.Error);

        var json = await node.RunAsync([.. replay, "--set", $"instructions=@{folder["new.txt"]}", "--json"]);
        var shown = await node.RunAsync("replay", $"{JsonNode.Parse(json.Output)!["id"]}", "--html", folder["replay.html"]);
        (json.ExitCode, shown.ExitCode).ShouldBe((1, 1));
        shown.Output.ShouldMatch(@"changed answers +1\n(.*\n)*cost +no price +no price\n.*\nkind \(code\) +1\.00 \(n=1\) +0\.00 \(n=1\)");

        (await node.RunAsync("replay", $"{JsonNode.Parse(json.Output)!["id"]}"[..^2])).Output.ShouldBe(shown.Output);

        var page = await File.ReadAllTextAsync(folder["replay.html"]);
        page.ShouldContain("<td>Be <del>kind. </del>&lt;script&gt;alert(1)&lt;/script&gt;</td><td>Be <ins>brief. </ins>");
        page.ShouldNotContain("<script");

        (await node.RunAsync([.. replay, "--set", "Model=large"])).ExitCode.ShouldBe(4);
        (await node.RunAsync("replay", "--capability", "support", "--budget", "cost=1")).Error.ShouldContain("price-missing");
    }

    [Fact]
    public async Task A_strategy_is_compared_in_a_simulation_that_says_so()
    {
        for (var count = 0; count < 4; count++) await node.RunAsync("ask", "count", "some text");

        var outcome = await node.RunAsync("replay", "--capability", "count", "--set", "Strategy=round-robin");

        outcome.Output.ShouldMatch(
            @"^4 tasks\. This is a simulation.*\n.*\nrecorded .*\nsimulated, as now: least-loaded .*\nsimulated: round-robin ", outcome.Error);
    }

    [Theory]
    [InlineData("--capability count --set Strategy=quickest", 4, "Known are least-loaded")]
    [InlineData("--capability count --set Strategy=round-robin --set Model=small", 2, "only simulated")]
    [InlineData("", 2, "Name the tasks")]
    [InlineData("some-id --limit 3", 2, "--limit is for a new replay")]
    [InlineData("--capability support --set Colour=red", 2, "Model, Instructions, Build")]
    [InlineData("--capability support --set Build=1.2", 2, "use Build=current")]
    [InlineData("--capability support", 4, "needs a budget")]
    [InlineData("--capability support --budget tokens=9,ask-person", 4, "asks no user")]
    [InlineData("--capability support --budget tokens=9 --since 7", 4, "Write a duration")]
    [InlineData("--capability suport --budget tokens=9", 4, "support")]
    [InlineData("--capability count --budget tokens=9", 4, "not-replayable")]
    public async Task Wrong_input_is_refused_with_what_to_do(string arguments, int exitCode, string advice)
    {
        var outcome = await node.RunAsync(["replay", .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        outcome.Error.ShouldContain(advice);
        outcome.ExitCode.ShouldBe(exitCode);
    }
}
