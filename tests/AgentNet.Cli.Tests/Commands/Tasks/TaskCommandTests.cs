using System.Text.Json;
using AgentNet.Gateway;
using AgentNet.Gateway.Tasks;
using AgentNet.Messages;

namespace AgentNet.Cli.Tests.Commands.Tasks;

[Collection(nameof(TestNode))]
[Trait("Suite", "Smoke")]
public sealed class TaskCommandTests(TestNode node)
{
    [Fact]
    public async Task Ask_prints_the_result()
    {
        var asked = await node.RunAsync("ask", "greet", "name=Ada");
        asked.ShouldBe(new Outcome(0, "{\"text\":\"Hello, Ada!\"}\n", ""));
    }

    [Theory]
    [InlineData("""{"name":"Ada"}""")]
    [InlineData("""name="Ada" """)]
    public async Task Input_may_be_JSON(string input)
    {
        (await node.RunAsync("ask", "greet", input)).Output.ShouldContain("Hello, Ada!");
    }

    [Fact]
    public async Task Text_may_look_like_a_number() =>
        (await node.RunAsync("ask", "greet", "name=42")).Output.ShouldContain("42");

    [Fact]
    public async Task Input_may_be_in_a_file()
    {
        var file = Path.Combine(node.DataFolder, "ada.json");
        await File.WriteAllTextAsync(file, """{ "name": "Ada" }""");
        (await node.RunAsync("ask", "greet", $"@{file}")).Output.ShouldContain("Hello, Ada!");
    }

    [Fact]
    public async Task Input_that_does_not_fit_is_refused_by_the_node()
    {
        var asked = await node.RunAsync("ask", "greet", "nme=Ada");
        asked.ExitCode.ShouldBe(4);
        asked.Error.ShouldContain("/nme: there is no such field");
        asked.Error.ShouldContain("(schema-violation)");
    }

    [Fact]
    public async Task A_misspelt_capability_is_guessed()
    {
        var asked = await node.RunAsync("ask", "great", "name=Ada");
        asked.ShouldBe(new Outcome(4, "", "No agent offers 'great'; did you mean 'greet'? (unknown-capability)\n"));
    }

    [Fact]
    public async Task A_task_that_waits_says_why()
    {
        await node.RunAsync("agents", "pause", "tester");
        await node.RunAsync("submit", "greet", "name=Ada", "--id", "patient");

        // For a moment the node says that they may be busy, too.
        await node.RunUntilAsync("queued: its agents are paused", "task", "patient");

        await node.RunAsync("agents", "resume", "tester");
        (await node.RunAsync("task", "patient", "--wait")).Output.ShouldContain("Hello, Ada!");
    }

    [Fact]
    public async Task A_task_that_fails_ends_with_1_and_the_agents_own_words()
    {
        var asked = await node.RunAsync("ask", "fail");
        asked.ShouldBe(new Outcome(1, "", "It never works. (no-luck)\n"));
    }

    [Fact]
    public async Task Chat_continues_a_conversation_until_it_is_deleted()
    {
        var said = await node.RunAsync("chat", "tester", "Ada", "--as", "alice", "--capability", "greet");
        said.ShouldBe(new Outcome(0, "{\"text\":\"Hello, Ada!\"}\n", ""));
        (await node.RunAsync("chat", "tester", "Ada")).Error.ShouldContain("--capability");
        (await node.RunAsync("chat", "tester@alice", "Ada")).Error.ShouldContain("agentnet chat tester --as alice");

        (await node.RunAsync("forget", "tester@alice")).Output.ShouldMatch("(?s)with 1 turn and all its tasks. This may remain:.*Backups");
        (await node.RunAsync("forget", "tester@alice")).Output.ShouldContain("There is no thread tester@alice.");
        (await node.RunAsync("forget", "tester")).Error.ShouldContain("(invalid-request)");
    }

    [Fact]
    public async Task Forgets_a_person()
    {
        await node.RunAsync("ask", "greet", "name=Zoe", "--id", "of-zoe", "--person", "zoe", "--agent", "tester@t1");
        (await node.RunAsync("tasks", "--person", "zoe")).Output.ShouldContain("of-zoe");

        (await node.RunAsync("forget", "--person", "zoe", "--tenant", "acme")).Output.ShouldContain("no task or thread of zoe. If this user had notes");
        (await node.RunAsync("forget", "--person", "zoe")).Output.ShouldContain("(tasks: 1, turns: 1). Their notes and OAuth tokens are gone.");
        (await node.RunAsync("tasks", "--person", "zoe")).Output.ShouldNotContain("of-zoe");
        (await node.RunAsync("forget")).Error.ShouldContain("either a CONVERSATION or --person ID");
        (await node.RunAsync("forget", "tester@t1", "--person", "zoe")).Error.ShouldContain("either a CONVERSATION or --person ID");
    }

    [Fact]
    public async Task Submit_prints_the_id_alone_for_the_next_command()
    {
        var id = (await node.RunAsync("submit", "greet", "name=Ada")).Output.Trim();
        (await node.RunAsync("task", id, "--wait")).Output.ShouldContain("Hello, Ada!");
    }

    [Fact]
    public async Task A_task_that_starts_later_says_when()
    {
        var submitted = await node.RunAsync("submit", "greet", "name=Ada", "--id", "later", "--in", "3d");
        submitted.Output.ShouldBe("later\n");
        submitted.Error.ShouldMatch(@"^Starts on \w+ \d+ \w+.* at \d\d:\d\d \(.+\), in 3 days\.\n$");
        (await node.RunAsync("submit", "greet", "name=Ada", "--id", "later", "--in", "5d")).Error.ShouldContain("in 3 days");
        (await node.RunAsync("task", "later")).Output.ShouldContain("waiting: starts on ");
        (await node.RunAsync("task", "later", "--start", "--wait")).Output.ShouldContain("Hello, Ada!");
        (await node.RunAsync("ask", "greet", "name=Ada", "--at", "2026-01-01 7:00")).Error.ShouldBe("'2026-01-01 7:00' is in the past, so the task starts now.\n");
    }

    [Fact]
    public async Task A_task_can_be_cancelled()
    {
        var id = (await node.RunAsync("submit", "wait")).Output.Trim();
        (await node.RunAsync("task", id, "--cancel", "--reason", "no longer needed")).Output.ShouldBe("Cancelled.\n");
        (await node.RunAsync("task", id)).Output.ShouldContain("no longer needed");
        (await node.RunAsync("task", id, "--cancel")).Output.ShouldBe("The task had already ended.\n");
    }

    [Fact]
    public async Task A_task_says_why_it_got_its_agent()
    {
        await node.RunAsync("ask", "greet", "name=Ada", "--id", "with-agent");
        (await node.RunAsync("task", "with-agent")).Output.ShouldMatch(@"tester-\d on n1: (least loaded of \d able agents|the only able agent), 0 running");
    }

    [Fact]
    public async Task Without_an_id_the_newest_task_is_meant_but_never_changed()
    {
        await node.RunAsync("ask", "greet", "name=Ada", "--id", "the-newest");
        (await node.RunAsync("task")).Output.ShouldContain("the-newest");
        (await node.RunAsync("task", "--cancel")).ExitCode.ShouldBe(2);
    }

    [Fact]
    public async Task The_timeline_says_what_happened_where()
    {
        await node.RunAsync("ask", "greet", "name=Ada", "--id", "with-timeline");
        var lines = (await node.RunAsync("task", "with-timeline", "--timeline")).Output.Split('\n');
        lines.Skip(1).SkipLast(1).Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1]).ShouldBe(["submitted", "assigned", "started", "completed"]);
        lines[^2].ShouldContain("n1");
    }

    [Fact]
    public async Task Tasks_are_listed_by_state()
    {
        await node.RunAsync("ask", "fail", "--id", "a-failure");
        await node.RunAsync("ask", "greet", "name=Ada", "--id", "a-success");
        var listed = (await node.RunAsync("tasks", "--state", "failed")).Output;
        listed.ShouldContain("a-failure");
        listed.ShouldNotContain("a-success");
        (await node.RunAsync("tasks", "--state", "broken")).ShouldSatisfyAllConditions(
            refused => refused.ExitCode.ShouldBe(4),
            refused => refused.Error.ShouldContain("pending, waiting"));
    }

    [Fact]
    public async Task A_table_filters_by_the_names_that_it_shows_and_JSON_by_those_of_the_API()
    {
        await node.RunAsync("submit", "greet", "name=Ada", "--id", "next-week", "--in", "7d");

        (await node.RunAsync("tasks", "--state", "waiting")).Output.ShouldMatch("next-week +waiting");
        (await node.RunAsync("tasks", "--state", "pending")).Output.ShouldMatch("next-week +waiting");
        (await node.RunAsync("tasks", "--state", "queued,running,held")).Output.ShouldNotContain("next-week");
        (await node.RunAsync("tasks", "--state", "waiting", "--json")).Output.ShouldNotContain("next-week");
        (await node.RunAsync("task", "next-week", "--json")).Output.ShouldContain("\"state\": \"pending\"");
        await node.RunAsync("task", "next-week", "--cancel");
    }

    [Fact]
    public async Task Programs_get_what_the_API_answers()
    {
        var asked = await node.RunAsync("ask", "greet", "name=Ada", "--json");
        JsonSerializer.Deserialize<TaskResource>(asked.Output, GatewayJson.Options)!.State.ShouldBe(TaskState.Completed);

        var refused = await node.RunAsync("task", "no-such-task", "--json");
        JsonSerializer.Deserialize<Problem>(refused.Error, GatewayJson.Options)!.Code.ShouldBe("unknown-task");
    }
}
