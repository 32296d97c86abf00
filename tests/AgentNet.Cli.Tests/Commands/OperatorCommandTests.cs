using System.Text.Json;

namespace AgentNet.Cli.Tests.Commands;

[Collection(nameof(TestNode))]
public sealed class OperatorCommandTests(TestNode node)
{
    [Fact]
    public async Task Agents_are_listed_with_what_they_can_do()
    {
        var listed = (await node.RunUntilAsync("tester x 4", "agents", "--capability", "greet")).Output;
        listed.ShouldContain("Greets a person by name.");
        (await node.RunAsync("agents", "--capability", "sing")).Error.ShouldBe("There are none.\n");
    }

    [Fact]
    public async Task Agents_that_only_take_messages_are_listed_too() => await node.RunUntilAsync("listener x 4", "agents");

    [Fact]
    public async Task A_paused_agent_is_shown_as_such_until_it_is_resumed()
    {
        (await node.RunAsync("agents", "pause", "tester-1")).Output.ShouldContain("paused");
        await node.RunUntilAsync("tester x 1", "agents", "--status", "paused");
        await node.RunUntilAsync("3 of 4 healthy", "agents", "tester-2");
        (await node.RunAsync("agents", "resume", "tester")).Output.ShouldContain("tester-4");
        await node.RunUntilAsync("tester x 4", "agents", "--status", "active");
        (await node.RunAsync("agents", "pause", "nobody")).Error.ShouldContain("(unknown-agent)");
    }

    [Fact]
    public async Task A_single_agent_is_restarted_moved_and_stopped_by_force()
    {
        await node.RunUntilAsync("tester-2", "agents", "tester-2");
        (await node.RunAsync("agents", "restart", "tester-2", "--force")).Output.ShouldMatch("tester-2 +active +n1");
        (await node.RunAsync("agents", "move", "tester-2", "n1")).Output.ShouldMatch("tester-2 +active +n1");
        (await node.RunAsync("agents", "move", "tester-2", "n7")).ShouldBe(new Outcome(4, "", "There is no node 'n7'. There is n1. (unknown-member)\n"));
        (await node.RunAsync("agents", "pause", "tester-2", "--force")).Output.ShouldMatch("tester-2 +paused +n1");
        (await node.RunAsync("agents", "resume", "tester-2")).Output.ShouldMatch("tester-2 +active +n1");
    }

    [Fact]
    public async Task One_agent_is_shown_with_its_schemas_and_its_work()
    {
        await node.RunAsync("ask", "greet", "name=Ada", "--agent", "tester-1");

        var shown = (await node.RunUntilAsync("tester-1", "agents", "tester-1")).Output;

        shown.ShouldContain("\"required\":[\"name\"]");
        shown.ShouldMatch(@"tester-1 +active +n1 +\d+ +\d+ +\d+ ");
        (await node.RunAsync("agents", "nobody")).Error.ShouldContain("(unknown-agent)");
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Changes_of_agents_are_printed_as_they_happen()
    {
        using var watch = new NodeProcess("agents", "tester-4", "--watch", "--data", node.DataFolder);
        (await watch.ReadLineAsync()).ShouldStartWith("TIME");
        (await watch.ReadLineAsync()).ShouldMatch("tester-4 +active +n1");

        await node.RunAsync("agents", "pause", "tester-4");
        (await watch.ReadLineAsync()).ShouldMatch("tester-4 +paused +n1");

        await node.RunAsync("agents", "resume", "tester-4");
        await watch.KillAsync();
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Events_of_tasks_are_printed_as_they_happen()
    {
        using var watch = new NodeProcess("tasks", "--watch", "--data", node.DataFolder);
        (await watch.ReadLineAsync()).ShouldStartWith("TIME");

        // It begins to listen a moment after that line, perhaps in the middle of a task.
        var line = watch.ReadLineAsync();
        while (!line.IsCompleted) await node.RunAsync("ask", "calculate", "expression=6*7");

        (await line).ShouldContain("calculat");
        await watch.KillAsync();
    }

    [Fact]
    public async Task A_pool_is_scaled_by_its_name()
    {
        (await node.RunAsync("scale", "tester=5")).Output.ShouldMatch("tester +4 +5");
        await node.RunUntilAsync("tester x 5", "agents");
        await node.RunAsync("scale", "tester=2");
        await node.RunUntilAsync("tester x 2 ", "agents");
        (await node.RunAsync("scale", "tester=auto")).Output.ShouldMatch(@"tester +\d +4");
        await node.RunUntilAsync("tester x 4 ", "agents");
        (await node.RunAsync("scale", "nobody=auto")).Error.ShouldContain("There is no pool");
        (await node.RunAsync("scale", "tester=none")).Error.ShouldContain("writer=10");
    }

    [Fact]
    public async Task The_cluster_is_listed_with_its_coordinator()
    {
        var listed = await node.RunAsync("cluster");
        listed.ExitCode.ShouldBe(0);
        listed.Output.ShouldMatch("n1 +up .*coordinator");
    }

    [Fact]
    public async Task The_cluster_shows_to_which_release_the_store_can_go_back()
    {
        // The line is left out while the database is slow.
        var output = "";
        for (var tries = 0; tries < 100 && !output.Contains("The store"); tries++) output = (await node.RunAsync("cluster")).Output;

        output.ShouldMatch("The store can go back to release 0.(2c|3);");
    }

    [Fact]
    public async Task The_cluster_shows_the_release_of_the_package()
    {
        var release = System.Diagnostics.FileVersionInfo.GetVersionInfo(typeof(AgentNetOptions).Assembly.Location).ProductVersion!.Split('+')[0];

        (await node.RunAsync("cluster")).Output.ShouldMatch($" RELEASE .*\n.* {release} ");
    }

    [Theory]
    [InlineData("drain")]
    [InlineData("leave")]
    [InlineData("down")]
    public async Task An_operator_who_mistypes_a_node_is_told_their_names(string command)
    {
        (await node.RunAsync(command, "n7")).ShouldBe(new Outcome(4, "", "There is no node 'n7'. There is n1. (unknown-member)\n"));
    }

    [Fact]
    public async Task Only_a_known_client_is_blocked() =>
        (await node.RunAsync("clients", "block", "shop")).ShouldBe(new Outcome(4, "", "There is no client 'shop'. Gateway:Clients has none. (unknown-client)\n"));

    [Fact]
    public async Task Statistics_count_by_capability()
    {
        await node.RunAsync("ask", "greet", "name=Ada");
        (await node.RunAsync("stats")).Output.ShouldMatch(@"\ngreet +0 +0 +\d+ +0 ");
    }

    [Fact]
    public async Task The_doctor_finds_tasks_that_nobody_can_do()
    {
        (await node.RunAsync("doctor")).ExitCode.ShouldBe(0);

        await node.RunAsync("agents", "pause", "tester");
        await node.RunUntilAsync("tester x 4", "agents", "--status", "paused");
        var task = (await node.RunAsync("submit", "greet", "name=Ada")).Output.Trim();
        var examined = await node.RunAsync("doctor");
        await node.RunAsync("agents", "resume", "tester");

        examined.ExitCode.ShouldBe(1);
        examined.Output.ShouldContain("1 wait for 'greet'");
        (await node.RunAsync("task", task, "--wait")).ExitCode.ShouldBe(0);
    }

    [Theory]
    [InlineData("tasks")]
    [InlineData("agents")]
    [InlineData("cluster")]
    [InlineData("stats")]
    [InlineData("deadletters")]
    [InlineData("groups")]
    [InlineData("clients")]
    [InlineData("doctor")]
    [InlineData("explain")]
    [InlineData("config", "show")]
    public async Task Every_list_can_be_read_by_programs(params string[] command)
    {
        JsonElement.Parse((await node.RunAsync([.. command, "--json"])).Output).ValueKind.ShouldBeOneOf(JsonValueKind.Object, JsonValueKind.Array);
    }
}
