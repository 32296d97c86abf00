namespace AgentNet.Cli.Tests.Commands;

[Collection(nameof(TestNode))]
public sealed class InboxCommandTests(TestNode node)
{
    [Fact]
    public async Task Questions_of_agents_are_listed_and_answered()
    {
        await node.RunAsync("submit", "ask-boss", "--id", "painting");
        (await node.RunUntilAsync("Which colour?", "inbox")).Output.ShouldMatch(@"tester-\d +painting\.\w+ +role:boss +any +Which colour\?");
        (await node.RunAsync("task", "painting")).Output.ShouldContain("waits for an answer");

        (await node.RunAsync("inbox", "painting", "blue", "--as", "ada")).ShouldBe(new Outcome(0, "Answered.\n", ""));

        (await node.RunAsync("task", "painting", "--wait")).Output.ShouldBe("blue\n");
        (await node.RunAsync("inbox", "painting")).ExitCode.ShouldBe(2);
    }

    [Fact]
    public async Task A_whole_id_is_enough_where_others_contain_it()
    {
        string[] questions = ["wall", "wall-2"];
        foreach (var id in questions) await node.RunAsync("submit", "ask-person", "text=Which colour?", "--id", id);

        (await node.RunAsync("inbox", "wal", "white")).ExitCode.ShouldBe(2);
        (await node.RunAsync("inbox", "", "white")).ExitCode.ShouldBe(2);
        foreach (var id in questions) (await node.RunAsync("inbox", id, "white")).ShouldBe(new Outcome(0, "Answered.\n", ""));
    }
}
