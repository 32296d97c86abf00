using System.Text.Json.Nodes;

namespace AgentNet.Cli.Tests.Commands;

[Collection(nameof(TestNode))]
public sealed class GroupsCommandTests(TestNode node)
{
    [Fact]
    public async Task A_collaboration_is_created_talked_to_and_ended()
    {
        (await node.RunAsync("groups", "create", "welcome", "--purpose", "Greet everybody", "--needs", "greet")).ExitCode.ShouldBe(0);
        await node.RunUntilAsync("(greet)", "groups", "show", "welcome");
        (await node.RunAsync("groups", "join", "welcome", "calculator-1")).Output.ShouldContain(", calculator-1");
        (await node.RunAsync("groups")).Output.ShouldMatch(@"welcome +tester-\d, calculator-1 .*Greet everybody");

        var sent = await node.RunAsync("send", "--group", "welcome", "greet", "name=Ada");
        sent.ExitCode.ShouldBe(1);
        sent.Output.ShouldMatch(@"tester-\d +ok +.*Hello, Ada!");
        sent.Output.ShouldMatch("calculator-1 +failed +calculator-1 handles no message 'greet'");

        (await node.RunAsync("groups", "leave", "welcome", "calculator-1", "--reason", "Rude")).Output.ShouldContain("Rude");
        (await node.RunAsync("groups", "end", "welcome")).Output.ShouldMatch(" ended\\b");
        (await node.RunAsync("groups", "join", "welcome", "tester-1")).Error.ShouldEndWith("(group-ended)\n");
    }

    [Fact]
    public async Task Members_bid_for_work_after_which_the_group_ends()
    {
        await GroupsAsync("create sums");
        await GroupsAsync("join sums calculator-1");
        await GroupsAsync("join sums calculator@ada");
        (await GroupsAsync("set sums Round 2")).Output.ShouldContain("Round=2");
        (await GroupsAsync("set sums Round null")).Output.ShouldNotContain("Round");
        await GroupsAsync("call sums wrong calculate expression=6*8 --timeout 600");
        (await GroupsAsync("cancel sums wrong")).Output.ShouldContain("cancelled");

        (await GroupsAsync("call sums first calculate expression=6*7 --manual --ends-group --timeout 600")).Output.ShouldContain("calculator-1: no answer");
        await GroupsAsync("offer sums first calculator-1 --price 5");
        (await GroupsAsync("decline sums first calculator@ada")).Output.ShouldContain("calculator-1: 5, calculator@ada: declined");
        (await GroupsAsync("award sums first calculator@ada")).Error.ShouldEndWith("(illegal-move)\n");
        (await GroupsAsync("award sums first calculator-1")).ExitCode.ShouldBe(0);

        await node.RunUntilAsync("Its work is done.", "groups", "show", "sums");

        Task<Outcome> GroupsAsync(string command) => node.RunAsync(["groups", .. command.Split(' ')]);
    }

    [Fact]
    public async Task A_command_from_before_calls_for_bids_gets_only_changes_that_it_can_read()
    {
        foreach (var command in (string[])["create old", "join old calculator-1", "set old round 1", "call old first calculate expression=1 --timeout 600"])
            (await node.RunAsync(["groups", .. command.Split(' ')])).ExitCode.ShouldBe(0);
        using var earlier = new HttpClient { BaseAddress = new Uri(node.Url) };
        using var other = new HttpClient { BaseAddress = new Uri(node.Url), DefaultRequestHeaders = { { "Accept", "*/*" } } };

        (await ChangesAsync(earlier.GetAsync("/v1/groups/old"))).ShouldBe(["created", "joined"]);
        (await ChangesAsync(other.GetAsync("/v1/groups/old"))).ShouldBe(["created", "joined", "called"]);
        (await node.RunAsync("groups", "show", "old")).Output.ShouldContain("called first");
        (await ChangesAsync(earlier.PostAsync("/v1/groups/old/end", null))).ShouldBe(["created", "joined", "ended"]);

        static async Task<IEnumerable<string>> ChangesAsync(Task<HttpResponseMessage> request) =>
            JsonNode.Parse(await (await request).Content.ReadAsStringAsync())!["history"]!.AsArray().Select(happened => $"{happened!["change"]}");
    }

    [Theory]
    [InlineData("unknown-group", "show", "nobodys")]
    [InlineData("unknown-agent", "join", "nobodys", "nobody")]
    [InlineData("unknown-capability", "create", "singers", "--needs", "sing")]
    [InlineData("invalid-id", "create", "two words")]
    public async Task Mistakes_are_explained(string code, params string[] command) =>
        (await node.RunAsync(["groups", .. command])).Error.ShouldEndWith($"({code})\n");
}
