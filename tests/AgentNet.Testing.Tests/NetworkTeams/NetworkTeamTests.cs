using System.Text.RegularExpressions;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Retries;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests.NetworkTeams;

public sealed class NetworkTeamTests
{
    private readonly Shop _shop = new();

    [Theory]
    [InlineData("sequence", "")]
    [InlineData("handoff", "")]
    [InlineData("handoff", "desk")]
    [InlineData("handoff", "cashier")]
    [InlineData("takeover", "")]
    public async Task A_team_does_the_same_as_with_local_members_wherever_it_crashes(string kind, string local)
    {
        var alone = new Shop();
        var team = Shop.CreateTeam(kind, alone.CreateMember);
        var (session, answers) = (await team.CreateSessionAsync(), new List<(string Message, string Answer)>());
        foreach (var message in new[] { "One.", "Two." })
        {
            var answer = "";
            await foreach (var update in team.RunStreamingAsync(message, session)) answer += update.Text;
            answers.Add((message, answer));
        }

        await TestNetwork.CrashEverywhereAsync(net => _shop.AddTeam(net, kind, local), async network =>
        {
            foreach (var (message, answer) in answers) (await (await SayAsync(network, message)).ResultAsync()).Replace("\n", "").ShouldBe(answer);

            _shop.Requests.ShouldBe(alone.Requests);
            _shop.Effects.ShouldBe(alone.Effects);
        });
    }

    [Fact]
    public async Task The_budget_of_a_team_limits_its_members_and_counts_them_once()
    {
        await using var network = await TestNetwork.StartAsync(net => _shop.AddTeam(net, "sequence"));

        var task = await network.SubmitAsync<string>("team", "One.", request => request.Budget = new Budget { Tokens = 2 * Shop.TokensPerRequest });

        (await Should.ThrowAsync<TestNetworkException>(task.ResultAsync())).Problem!.Code.ShouldBe("budget-exceeded");
        var usage = (await task.GetAsync()).Usage;
        (usage.InputTokens + usage.OutputTokens).ShouldBe(2 * Shop.TokensPerRequest);
        _shop.Effects.ShouldBe(["charge"]);
    }

    [Fact]
    public async Task The_team_sleeps_while_a_member_waits_for_approval_and_takes_other_messages()
    {
        await using var network = await TestNetwork.StartAsync(net => _shop.AddTeam(net, "approval"));
        using var tenant = Tenant.Use("acme");
        var earlier = await SayAsync(network, "Zero.");
        await network.AnswerAsync("no");
        await earlier.ResultAsync();

        var first = await SayUntilAsleepAsync(network, "One.");
        var second = await SayUntilAsleepAsync(network, "Two.");
        await network.AnswerAsync("yes");
        await network.AnswerAsync("yes");

        (await first.ResultAsync()).ShouldBe("manager(One.)");
        (await second.ResultAsync()).ShouldBe("manager(Two.)");
        _shop.Effects.ShouldBe(["refund", "refund"]);
        _shop.Requests.Count.ShouldBe(9);
        EachCallShouldHaveOneResult();
    }

    [Fact]
    public async Task A_members_failure_fails_the_exchange_and_the_next_one_is_valid_for_providers()
    {
        await using var network = await TestNetwork.StartAsync(net => _shop.AddTeam(net, "handoff"));
        await (await SayAsync(network, "One.")).ResultAsync();

        _shop.WhileWriting = _ => throw new PermanentTaskException("till-closed", "The till is closed.");
        (await Should.ThrowAsync<TestNetworkException>((await SayAsync(network, "Two.")).ResultAsync())).Problem!.Code.ShouldBe("till-closed");
        _shop.WhileWriting = _ => Task.CompletedTask;

        (await (await SayAsync(network, "Three.")).ResultAsync()).ShouldBe("cashier(Three.)");
        _shop.Effects.Count.ShouldBe(3);
        EachCallShouldHaveOneResult();
    }

    [Fact]
    public async Task A_message_that_is_stopped_while_the_team_sleeps_does_not_change_its_replay()
    {
        await using var network = await TestNetwork.StartAsync(net => _shop.AddTeam(net, "approval"));
        var first = await SayUntilAsleepAsync(network, "One.");
        await (await SayUntilAsleepAsync(network, "Two.")).CancelAsync();

        await network.AnswerAsync("yes");

        (await first.ResultAsync()).ShouldBe("manager(One.)");
        _shop.Effects.ShouldBe(["refund"]);
    }

    [Theory]
    [InlineData("")]
    [InlineData("manager")]
    public async Task A_member_gets_its_overtaken_answer_as_its_own(string local)
    {
        await using var network = await TestNetwork.StartAsync(net => _shop.AddTeam(net, "approval", local));
        var waiting = new[] { await SayUntilAsleepAsync(network, "One."), await SayUntilAsleepAsync(network, "Two.") };
        foreach (var _ in waiting) await network.AnswerAsync("yes");
        foreach (var task in waiting) await task.ResultAsync();

        await SayUntilAsleepAsync(network, "Three.");

        _shop.Requests.Last().ShouldContain("assistant: manager(One.)");
        _shop.Requests.Last().ShouldContain("assistant: manager(Two.)");
        _shop.Requests.Last().ShouldNotContain("user: manager(");
    }

    [Fact]
    public async Task Each_member_gets_its_part_of_an_overtaken_answer_as_its_own()
    {
        var writer = new ScriptedModel().Reply("Draft one.").Reply("Draft two.").Reply("Draft three.");
        var editor = new ScriptedModel().CallTool("print").CallTool("print").Reply("Printed one.").Reply("Printed two.").Reply("Not printed.");
        var print = AIFunctionFactory.Create(() => "Done.", "print").ApprovedBy(Addressee.Role("staff"));
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent(
            "press", _ => AgentWorkflowBuilder.BuildSequential(writer.AsAIAgent(name: "writer"), editor.AsAIAgent(name: "editor", tools: [print])).AsAIAgent()));
        await SayAsync("One.");
        await SayAsync("Two.");
        await network.AnswerAsync("yes");
        await network.AnswerAsync("yes");

        await SayAsync("Three.");

        writer.Requests[^1].Where(message => message.Text.Contains("Draft")).Select(message => $"{message.Role}: {message.Text}")
            .ShouldBe(["assistant: Draft one.", "assistant: Draft two."], ignoreOrder: true);

        async Task SayAsync(string message)
        {
            await network.SubmitAsync<string>("press", message, task => task.Agent = "press@ada");
            await network.AdvanceAsync(TimeSpan.FromMinutes(5));
        }
    }

    [Fact]
    public async Task Concurrent_members_repeat_nothing_when_one_waits_for_approval()
    {
        await using var network = await TestNetwork.StartAsync(net => _shop.AddTeam(net, "concurrent"));
        var task = await SayUntilAsleepAsync(network, "One.");

        await network.AnswerAsync("yes");

        (await task.ResultAsync()).Split("\n\n").ShouldBe(["cashier(One.)", "manager(One.)"], ignoreOrder: true);
        _shop.Effects.ShouldBe(["charge", "refund"]);
    }

    [Fact]
    public Task The_file_of_a_member_reaches_the_next_one() => TestNetwork.CrashEverywhereAsync(net => _shop.AddTeam(net, "printing"), async network =>
    {
        await (await SayAsync(network, "One.")).ResultAsync();

        _shop.Requests.Single(request => request.StartsWith("desk")).ShouldEndWith("user: printer(One.) + file label.png");
    });

    [Fact]
    public async Task A_retry_of_the_team_continues_the_member_that_has_failed()
    {
        await using var network = await TestNetwork.StartAsync(net => _shop.AddTeam(net, "sequence"));
        _shop.WhileWriting = name => name == "shipper" ? throw new PermanentTaskException("no-van", "There is no van.") : Task.CompletedTask;
        var failed = await SayAsync(network, "One.");
        await Should.ThrowAsync<TestNetworkException>(failed.ResultAsync());
        _shop.WhileWriting = _ => Task.CompletedTask;

        var retry = await network.Services.GetRequiredService<RetryClient>().RetryAsync(failed.Id);

        (await network.GetTask<string>(retry.RetryId).ResultAsync()).ShouldEndWith("shipper(cashier(One.))");
        _shop.Effects.ShouldBe(["charge", "ship"]);
    }

    [Fact]
    public async Task Cancelling_the_team_cancels_its_member()
    {
        await using var network = await TestNetwork.StartAsync(net => _shop.AddTeam(net, "approval"));
        var task = await SayAsync(network, "One.");

        await task.CancelAsync();

        var members = await network.Services.GetRequiredService<TaskClient>().FindAsync(new FindTasks { ParentId = task.Id, Limit = 10 });
        members.Select(member => member.State).ShouldBe([TaskState.Completed, TaskState.Cancelled], ignoreOrder: true);
    }

    [Fact]
    public async Task A_handoff_carries_files_and_the_person()
    {
        await using var network = await TestNetwork.StartAsync(net => _shop.AddTeam(net, "handoff"));
        var team = network.Services.GetRequiredKeyedService<AIAgent>("team");
        var message = new ChatMessage(ChatRole.User, [new TextContent("Look."), new DataContent(new byte[3], "image/png") { Name = "lamp.png" }]);

        using (Tenant.Use("acme"))
        using (CurrentPerson.Use("ada"))
        {
            var session = await team.CreateSessionAsync();
            await team.RunAsync(message, session);
            await team.RunAsync("Well?", session);
        }

        _shop.Requests.ShouldAllBe(request => request.Contains("user: Look. + file lamp.png"));
        var tasks = await network.Services.GetRequiredService<TaskClient>().FindAsync(new FindTasks { Limit = 10 });
        tasks.Select(task => task.Request.Person).ShouldBe(Enumerable.Repeat("ada", 6));
    }

    [Fact]
    public async Task A_handoff_works_outside_of_a_task()
    {
        await using var network = await TestNetwork.StartAsync(net => _shop.AddMembers(net));

        var answer = await Shop.CreateTeam("handoff", network.Services.GetRequiredKeyedService<AIAgent>).RunAsync("One.");

        answer.Text.ShouldBe("cashier(One.)");
    }

    private static Task<TestTask<string>> SayAsync(TestNetwork network, string text) =>
        network.SubmitAsync<string>("team", text, task => task.Agent = "team@ada");

    private static async Task<TestTask<string>> SayUntilAsleepAsync(TestNetwork network, string text)
    {
        var said = await SayAsync(network, text);
        await Wait.UntilAsync(GetLaterAsync, task => task.AsleepSince > 0);
        return said;

        async Task<TaskInfo> GetLaterAsync()
        {
            await network.AdvanceAsync(TimeSpan.FromSeconds(1));
            return await said.GetAsync();
        }
    }

    private void EachCallShouldHaveOneResult()
    {
        foreach (var request in _shop.Requests)
        {
            Regex.Replace(request, @"call (\w+-\d+) \| tool: result \1", "").ShouldNotMatch(@"(call|result) \w+-\d", request);
            Regex.Matches(request, @"call \w+-\d+").Select(call => call.Value).ShouldBeUnique(request);
        }
    }
}
