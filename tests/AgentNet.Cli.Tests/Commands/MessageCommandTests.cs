using System.Text.Json.Nodes;

namespace AgentNet.Cli.Tests.Commands;

[Collection(nameof(TestNode))]
public sealed class MessageCommandTests(TestNode node)
{
    [Fact]
    public async Task Send_prints_the_reply()
    {
        (await node.RunAsync("send", "tester-1", "greet", "name=Ada")).ShouldBe(new Outcome(0, "{\"text\":\"Hello, Ada!\"}\n", ""));
        (await node.RunAsync("send", "tester", "fail")).ShouldBe(new Outcome(1, "", "It never works. (no-luck)\n"));
    }

    [Fact]
    public async Task With_a_tag_a_message_goes_to_all_agents_that_have_it()
    {
        (await node.RunAsync("send", "--tag", "greeters", "greet", "name=Ada")).ShouldBe(new Outcome(0, "Sent to 4 agents.\n", ""));
        (await node.RunAsync("send", "greet", "name=Ada", "--tag", "nobody")).ShouldBe(new Outcome(0, "Sent to 0 agents.\n", ""));
    }

    [Fact]
    public async Task A_durable_message_says_how_to_follow_it()
    {
        (await node.RunAsync("send", "tester-1", "ping", "--durable", "--id", "ping-1"))
            .ShouldBe(new Outcome(0, "Stored for tester-1. Follow it with: agentnet task ping-1\n", ""));
        await Wait.UntilAsync(() => node.RunAsync("task", "ping-1"), task => task.Output.Contains("pong"));

        (await node.RunAsync("send", "--tag", "greeters", "ping", "--durable", "--id", "ping-2"))
            .ShouldBe(new Outcome(0, "Stored for 4 agents. Follow it with: agentnet tasks --label .message-id=ping-2\n", ""));
        await Wait.UntilAsync(() => node.RunAsync("tasks", "--label", ".message-id=ping-2"), tasks => tasks.Output.Split("completed").Length > 4);
    }

    [Fact]
    public async Task A_failed_durable_message_names_the_command_that_sends_it_again()
    {
        await node.RunAsync("send", "tester-2", "dance", "--durable", "--id", "dance-1");

        await Wait.UntilAsync(() => node.RunAsync("deadletters", "--json"), letters => letters.Output.Contains("dance-1"));

        (await node.RunAsync("task", "dance-1")).Output.ShouldContain("agentnet deadletters resend dance-1");
        (await node.RunAsync("retry", "dance-1")).Error.ShouldContain("agentnet deadletters resend dance-1");
        (await node.RunAsync("deadletters", "delete", "dance-1")).Output.ShouldBe("Deleted 1.\n");
    }

    [Fact]
    public async Task Dead_letters_are_listed_with_the_reason()
    {
        (await node.RunAsync("send", "testor", "greet")).ShouldBe(new Outcome(4, "", "There is no agent 'testor'; did you mean 'tester'? (unknown-agent)\n"));
        (await node.RunAsync("deadletters")).Output.ShouldMatch(" n1 +testor +greet +There is no agent");
    }

    [Fact]
    public async Task The_reply_may_go_to_another_agent() =>
        (await node.RunAsync("send", "tester-1", "ping", "--reply-to", "tester-2", "--priority", "9", "--correlation", "hello", "--from", "tester-3", "--kind", "command"))
            .ShouldBe(new Outcome(0, "Sent to tester-1. The reply goes to tester-2.\n", ""));

    [Fact]
    public async Task Dead_letters_are_sent_again_and_deleted()
    {
        await node.RunAsync("send", "tester-1", "sing");
        var id = JsonNode.Parse((await node.RunAsync("deadletters", "--json")).Output)!["deadLetters"]![0]!["id"]!.ToString();

        (await node.RunAsync("deadletters", "resend", id)).ShouldBe(new Outcome(1, "", "tester-1 handles no message 'sing'. Give it a method [MessageHandler(\"sing\")]. (unknown-message)\n"));
        (await node.RunAsync("deadletters", "resend", "--all")).Output.ShouldMatch("tester-1 +failed +tester-1 handles no message 'sing'");
        (await node.RunAsync("deadletters", "delete", id)).ShouldBe(new Outcome(0, "Deleted 1.\n", ""));
        (await node.RunAsync("deadletters", "delete")).ShouldBe(new Outcome(2, "", "Name one dead letter, or say --all. (invalid-request)\n"));
        (await node.RunAsync("deadletters", "delete", "--all")).ExitCode.ShouldBe(0);
        (await node.RunAsync("deadletters")).ShouldBe(new Outcome(0, "", "There are none.\n"));
    }
}
