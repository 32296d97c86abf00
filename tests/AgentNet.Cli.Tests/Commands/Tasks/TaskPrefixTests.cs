using AgentNet.Cli.Commands.Tasks;

namespace AgentNet.Cli.Tests.Commands.Tasks;

[Collection(nameof(TestNode))]
public sealed class TaskPrefixTests(TestNode node)
{
    private const string Hash = "5f0c12aa0123456789abcdef01234567";

    [Theory]
    [InlineData("chat-5f0c12", $"chat-{Hash}", true)]
    [InlineData("chat-5f0c1", $"chat-{Hash}", false)]
    [InlineData($"chat-{Hash}", $"chat-{Hash}-p0123456789abcdef01234567", true)]
    [InlineData($"chat-{Hash}", $"chat-{Hash}.retry-1", false)]
    [InlineData($"{Hash}-1", $"{Hash}-17", false)]
    [InlineData("order-123456", "order-1234567", false)]
    [InlineData("3f2a1b9c", "3f2a1b9c-0000-4000-8000-0123456789ab", true)]
    public void Only_a_part_of_a_generated_id_is_an_abbreviation(string prefix, string id, bool isAbbreviation) =>
        TaskPrefix.Abbreviates(prefix, id).ShouldBe(isAbbreviation);

    [Fact]
    public async Task A_unique_prefix_shows_its_task_and_an_ambiguous_one_lists_the_candidates()
    {
        await AskAsync($"two-{Hash}a", "Ada");
        (await node.RunAsync("task", "two-5f0c12", "--wait")).Output.ShouldContain("Hello, Ada!");

        await AskAsync($"two-{Hash}b", "Bob");
        var ambiguous = await node.RunAsync("task", "two-5f0c12");
        ambiguous.ExitCode.ShouldBe(4);
        ambiguous.Error.ShouldMatch($"(?s)two-{Hash}b.*two-{Hash}a.*ambiguous-task");

        await AskAsync("two-5f0c12", "Eve");
        (await node.RunAsync("task", "two-5f0c12", "--wait")).Output.ShouldContain("Hello, Eve!");
    }

    [Fact]
    public async Task A_missing_id_of_a_script_stays_missing()
    {
        await AskAsync("invoice-17", "Ada");

        var missing = await node.RunAsync("task", "invoice-1", "--wait");

        (missing.ExitCode, missing.Output).ShouldBe((4, ""));
        missing.Error.ShouldMatch(@"(?s)invoice-17.*invoice-1\.\.\. \(unknown-task\)");
        (await node.RunAsync("task", "invoice-1...", "--wait")).Output.ShouldContain("Hello, Ada!");
        (await node.RunAsync("task", "invoic_-1...")).Error.ShouldContain("unknown-task");
    }

    [Fact]
    public async Task A_prefix_changes_nothing_without_a_confirmation()
    {
        await node.RunAsync("submit", "greet", "name=Ada", "--id", $"open-{Hash}", "--in", "7d");
        await node.RunAsync("ask", "fail", "--id", $"broken-{Hash}");

        (await node.RunAsync("task", "open-5f0c12", "--cancel")).Error.ShouldContain($"open-{Hash} (confirmation-needed)");
        (await node.RunAsync("task", "open-5f0c12", "--start")).ExitCode.ShouldBe(4);
        (await node.RunAsync("retry", "broken-5f0c12", "--yes")).Error.ShouldContain("confirmation-needed");
        (await node.RunAsync("retry", "broken-5f0c12", "--dry-run")).Output.ShouldContain($"broken-{Hash} would continue");
        (await node.RunAsync("task", $"open-{Hash}", "--cancel")).Output.ShouldBe("Cancelled.\n");

        await node.RunAsync("retry", $"broken-{Hash}");
        (await node.RunAsync("task", "broken-5f0c12")).Output.ShouldContain("retried as");
    }

    [Fact]
    public async Task A_prefix_changes_no_dead_letter_without_a_confirmation()
    {
        await node.RunAsync("send", "tester-2", "dance", "--durable", "--id", $"letter-{Hash}");
        await AskAsync($"letter-5f0c12bb{Hash}", "Ada");
        await node.RunUntilAsync($"letter-{Hash}", "deadletters");

        foreach (var verb in (string[])["resend", "delete"])
        {
            (await node.RunAsync("deadletters", verb, "letter-5f0c12")).Error.ShouldContain($"letter-{Hash} (confirmation-needed)");
            (await node.RunAsync("deadletters", verb, "letter-5")).Error.ShouldMatch(@"(?s)no dead letter 'letter-5'.*\(unknown-dead-letter\)");
        }

        (await node.RunAsync("deadletters", "delete", $"letter-{Hash}")).Output.ShouldBe("Deleted 1.\n");
    }

    [Fact]
    public async Task A_filter_takes_a_prefix_and_leaves_the_id_of_a_script_as_it_is()
    {
        await node.RunAsync("ask", "fail", "--id", $"logged-{Hash}a");
        await node.RunUntilAsync($"logged-{Hash}a", "logs", "--task", "logged-5f0c12");
        (await node.RunAsync("logs", "--task", "logged-5")).Error.ShouldStartWith("No lines match. Only running nodes");

        await AskAsync($"logged-{Hash}b", "Bob");
        (await node.RunAsync("logs", "--task", "logged-5f0c12")).Error.ShouldContain("ambiguous-task");
        (await node.RunAsync("tasks", "--run", "logged-5f0c12")).Error.ShouldContain("ambiguous-task");
    }

    private Task<Outcome> AskAsync(string id, string name) => node.RunAsync("ask", "greet", $"name={name}", "--id", id);
}
