using AgentNet.Durable.Recording;
using AgentNet.Node.Updates;
using AgentNet.People;
using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Retries;
using AgentNet.Tenants;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Logging;

namespace AgentNet.Testing.Tests.Updates;

/// <summary>What the random updates do not judge. The agent is created for each attempt, so another factory is an update.</summary>
public sealed class UpdateTests
{
    private readonly ScriptedModel _triage = new();
    private readonly ScriptedModel _cashier = new();
    private readonly List<string> _done = [];
    private readonly LogLines _log = new();
    private Func<IServiceProvider, AIAgent> _create = null!;

    [Theory]
    [InlineData("cashier", "Found.")]
    [InlineData("teller", "Found.")]
    [InlineData("stranger", "Triage again.")]
    public async Task A_rebuilt_thread_goes_on_with_its_active_member_if_that_still_exists(string name, string answer)
    {
        await using var network = await StartAsync(_ => Team(Cashier()));
        _triage.CallTool("handoff_to_1").Reply("Triage again.");
        _cashier.Reply("Which order?").Reply("Found.");
        await AskAsync(network, "Refund it.");

        _create = _ => Team(Lawyer(), name == "teller" ? Cashier(name).FormerlyNamed("cashier") : Cashier(name));

        (await AskAsync(network, "17")).ShouldBe(answer);
        (name == "stranger" ? _triage : _cashier).Requests[^1].Select(message => message.Text).ShouldBe(["Refund it.", "Which order?", "17"]);
        (name == "stranger" ? _triage : _cashier).Requests[^1][1].Role.ShouldBe(name == "stranger" ? ChatRole.User : ChatRole.Assistant);
        _log.Text.Contains("that 'cashier' has answered last").ShouldBe(name == "stranger");
    }

    [Fact]
    public async Task The_answers_of_an_agent_that_becomes_a_team_belong_to_the_member_with_its_name()
    {
        await using var network = await StartAsync(_ => Cashier());
        _cashier.Reply("Which order?").Reply("Found.");
        await AskAsync(network, "Refund it.");

        _create = _ => Team(Cashier().FormerlyNamed("desk"));
        _triage.CallTool("handoff_to_1");

        (await AskAsync(network, "17")).ShouldBe("Found.");
        _cashier.Requests[^1].Single(message => message.Text == "Which order?").Role.ShouldBe(ChatRole.Assistant);
    }

    [Fact]
    public async Task The_log_says_once_what_is_lost()
    {
        await using var network = await StartAsync(_ => Cashier());
        _cashier.Reply("Hello.").Reply("Hello.");
        _triage.Reply("Bye.").Reply("Bye.");
        foreach (var thread in (string[])["ada", "bob"]) await AskAsync(network, "Hi.", thread);

        _create = _ => Team(Cashier());
        foreach (var thread in (string[])["ada", "bob"]) await AskAsync(network, "Bye.", thread);

        _log.Text.Split('\n').Count(line => line.Contains("session-rebuilt")).ShouldBe(1);
    }

    [Fact]
    public async Task A_checkpoint_that_the_framework_refuses_for_another_reason_is_rebuilt_too()
    {
        await using var network = await StartAsync(_ => Flow(hasOutput: false));
        _cashier.Reply("Hello.").Reply("Bye.").Reply("Bye again.");
        await AskAsync(network, "Hi.");

        _create = _ => Flow(hasOutput: true);
        await AskAsync(network, "Bye.");
        await AskAsync(network, "Bye again.");

        _log.Text.ShouldContain("session-rebuilt");
        _cashier.Requests[^1].Select(message => message.Text).ShouldBe(["Hi.", "Hello.", "Bye.", "Bye.", "Bye again."]);

        AIAgent Flow(bool hasOutput)
        {
            ExecutorBinding cashier = Cashier();
            var flow = new WorkflowBuilder(cashier);
            return (hasOutput ? flow.WithOutputFrom(cashier) : flow).Build().AsAIAgent();
        }
    }

    [Fact]
    public async Task An_approved_call_passes_the_middleware_of_its_new_member_and_keeps_its_idempotency_key()
    {
        var pay = AIFunctionFactory.Create(
            async (TaskContext context) =>
            {
                _done.Add(context.IdempotencyKey);
                await context.DelayAsync(Networks.Day);
            },
            "pay");
        await using var network = await StartAsync(_ => Cashier(tools: pay));
        _cashier.CallTool("pay").Reply("Paid.");
        var answer = await SubmitAsync(network, "Pay.");

        _create = _ => Team(Cashier(tools: pay).AsBuilder().Use((_, call, next, stop) =>
        {
            _done.Add("middleware");
            return next(call, stop);
        }).Build());
        _triage.Reply("It is paid.");

        (await answer.ResultAsync()).ShouldBe("It is paid.");
        _done.ShouldBe([_done[0], "middleware", _done[0]]);
    }

    [Fact]
    public async Task An_edit_of_the_approver_counts_although_the_update_has_removed_the_approval()
    {
        await using var network = await StartAsync(_ => Cashier(tools: Refund().ApprovedBy(Addressee.Role("manager"), null, "amount")));
        _cashier.CallTool("refund", new { amount = 500 }).Reply("Refunded.");
        var answer = await SubmitAsync(network, "Refund it.");

        _create = _ => Cashier(tools: Refund());
        await network.AnswerAsync(new ApprovalAnswer(true) { Arguments = new { amount = 50 } });

        await answer.ResultAsync();
        _done.ShouldBe(["refund 50"]);
    }

    [Fact]
    public async Task A_rule_judges_a_call_of_a_former_name_by_the_present_one()
    {
        await using var network = await StartAsync(
            _ => Cashier(tools: Refund("pay_back").FormerlyNamed("refund")), net => net.AddCallRule("pay_back", _ => CallVerdict.Refuse("Never.")));
        _cashier.CallTool("refund", new { amount = 5 }).Reply("Sorry.");

        await AskAsync(network, "Refund it.");

        _done.ShouldBeEmpty();
        _cashier.Requests[^1][^1].Contents.OfType<FunctionResultContent>().Single().Result!.ToString()!.ShouldContain("Never.");
    }

    [Fact]
    public async Task A_held_call_runs_as_approved_once_its_function_is_back()
    {
        await using var network = await StartAsync(_ => Cashier(tools: Approved(Refund())));
        _cashier.CallTool("refund", new { amount = 5 }).Reply("Refunded.");
        var answer = await SubmitAsync(network, "Refund it.");

        _create = _ => Cashier(tools: Approved(Refund("pay_back")));
        var question = await network.AnswerAsync("yes");
        (await network.Services.GetRequiredService<InboxClient>().IsHeldAsync(question.Id, TimeSpan.Zero)).ShouldBeTrue();
        (await answer.GetAsync()).Problem.Message.ShouldContain("agentnet retry ID --again");

        _create = _ => Cashier(tools: Approved(Refund("pay_back").FormerlyNamed("refund")));
        await network.Services.GetRequiredService<RetryClient>().RetryAsync(answer.Id);

        (await answer.ResultAsync()).ShouldBe("Refunded.");
        _done.ShouldBe(["refund 5"]);
    }

    [Fact]
    public async Task An_approved_call_is_held_if_its_argument_no_longer_fits_the_type()
    {
        await using var network = await StartAsync(_ => Cashier(tools: Approved(Refund())), defaults: TestDefaults.Newest);
        _cashier.CallTool("refund", new { amount = 5 }).Reply("Refunded.");
        var answer = await SubmitAsync(network, "Refund it.");
        var changed = Cashier(tools: Approved(AIFunctionFactory.Create((string amount) => Note(amount), "refund")));

        var report = await UpdateCheck.RunAsync(
            network.Services, program => program.AddAgentNet(defaults: TestDefaults.Newest, net => net.AddAgent("desk", _ => changed)));
        report.Verdicts.ShouldContain(verdict => verdict.Code != null);
        _create = _ => changed;
        await network.AnswerAsync("yes");
        (await answer.GetAsync()).Problem.Message.ShouldContain("the type of the parameter 'amount'");

        _create = _ => Cashier(tools: Approved(AIFunctionFactory.Create((decimal amount) => Note($"refund {amount}"), "refund")));
        await network.Services.GetRequiredService<RetryClient>().RetryAsync(answer.Id);
        (await answer.ResultAsync()).ShouldBe("Refunded.");
        _done.ShouldBe(["refund 5"]);
    }

    [Fact]
    public async Task An_argument_that_has_never_fitted_is_explained_to_the_model_also_beside_a_context()
    {
        var refund = AIFunctionFactory.Create((string order, TaskContext context) => Note(order), "refund");
        var model = new TestModel((messages, _) => messages[^1].Contents is [FunctionResultContent result]
            ? new TextContent($"{result.Result}")
            : new FunctionCallContent("call-1", "refund", new Dictionary<string, object?> { ["order"] = 17 }));
        await using var network = await StartAsync(_ => model.AsAIAgent(tools: [Approved(refund)]), defaults: TestDefaults.Newest);
        var answer = await SubmitAsync(network, "Refund it.");
        await network.AnswerAsync("yes");

        (await answer.ResultAsync()).ShouldContain("do not fit its schema: /order");
    }

    [Fact]
    public async Task The_store_knows_of_a_call_before_its_effect_so_that_a_crash_cannot_hide_it_from_a_handover()
    {
        await using var network = await StartAsync(services => Cashier(tools: AIFunctionFactory.Create(
            async (TaskContext context) =>
            {
                var stored = await services.GetRequiredService<HistoryStore>().ReadAsync(Tenant.Current.Enter(context.TaskId), default);
                _done.AddRange(stored.Operations.Select(operation => operation.Begun.Name));
            },
            "pay")));
        _cashier.CallTool("pay").Reply("Paid.");

        await AskAsync(network, "Pay.");

        _done.ShouldContain("function 0.0");
    }

    [Fact]
    public async Task An_operator_drops_one_call_and_not_all_of_its_function()
    {
        await using var network = await StartAsync(_ => Cashier(tools: Approved(Refund())));
        _cashier.CallTool("refund", new { amount = 5 }).CallTool("refund", new { cents = 500 });
        var answer = await SubmitAsync(network, "Refund it.");
        _create = _ => Cashier(tools: Approved(AIFunctionFactory.Create((int cents) => Note("cents"), "refund")));
        await network.AnswerAsync("yes");
        await network.Services.GetRequiredService<RetryClient>().RetryAsync(answer.Id, new RetryOptions { Again = true });
        await network.AdvanceAsync(Networks.Day);

        _create = _ => Cashier(tools: Approved(Refund()));
        await network.AnswerAsync("yes");

        (await answer.GetAsync()).IsHeld.ShouldBeTrue();
    }

    [Fact]
    public async Task A_call_under_a_new_name_runs_after_a_rollback()
    {
        await using var network = await StartAsync(_ => Cashier(tools: Approved(Refund("pay_back").FormerlyNamed("refund"))));
        _cashier.CallTool("pay_back", new { amount = 5 }).Reply("Refunded.");
        var answer = await SubmitAsync(network, "Refund it.");

        _create = _ => Cashier(tools: Approved(Refund()));
        await network.AnswerAsync("yes");

        (await answer.ResultAsync()).ShouldBe("Refunded.");
        _done.ShouldBe(["refund 5"]);
    }

    [Fact]
    public async Task A_call_from_before_the_update_is_undone_if_the_answer_fails_afterwards()
    {
        await using var network = await StartAsync(_ => Cashier(tools: [Book("book"), Approved(Refund())]));
        _cashier.CallTool("book").CallTool("refund", new { amount = 5 });
        var answer = await SubmitAsync(network, "Book it.");

        // The script of the triage is empty, so it fails.
        _create = _ => Team(Cashier(tools: [Book("reserve").FormerlyNamed("book"), Approved(Refund())]));
        await network.AnswerAsync("yes");

        await Should.ThrowAsync<TestNetworkException>(answer.ResultAsync());
        _done.ShouldBe(["book", "refund 5", "cancel"]);

        AIFunction Book(string name) => AIFunctionFactory.Create(() => Note("book"), name).WithUndo((string _) => Task.FromResult(Note("cancel")));
    }

    [Theory]
    [InlineData("reserve", true)]
    [InlineData("book", false)]
    [InlineData("book", true)]
    public async Task The_check_warns_of_an_undo_that_the_update_removes(string name, bool hasUndo)
    {
        await using var network = await StartAsync(_ => Create("book", hasUndo: true));
        _cashier.CallTool("book").CallTool("refund", new { amount = 5 });
        await SubmitAsync(network, "Book it.");

        var report = await UpdateCheck.RunAsync(
            network.Services, program => program.AddAgentNet(net => net.AddAgent("desk", _ => Create(name, hasUndo))));

        report.Verdicts.Select(verdict => verdict.Code).OfType<string>().ShouldBe(name == "book" && hasUndo ? [] : ["undo-lost"]);

        AIAgent Create(string name, bool hasUndo)
        {
            var book = AIFunctionFactory.Create(() => Note("book"), name);
            return Cashier(tools: [hasUndo ? book.WithUndo((string _) => Task.CompletedTask) : book, Approved(Refund())]);
        }
    }

    [Fact]
    public async Task A_finished_call_of_a_capability_is_not_repeated_by_the_new_team()
    {
        await using var network = await TestNetwork.StartAsync(net => net
            .AddAgent("shipper", "ship", (string parcel) => Note($"ship {parcel}"))
            .AddAgent("desk", services => _create(services), tools: "ship"));
        _create = _ => Cashier(tools: Approved(Refund()));
        _cashier.CallTool("ship", new { input = "box" }).CallTool("refund", new { amount = 5 });
        var answer = await SubmitAsync(network, "Ship it.");

        _create = _ => Team(Cashier(tools: Approved(Refund())));
        _triage.Reply("Done.");
        await network.AnswerAsync("yes");

        await answer.ResultAsync();
        _done.ShouldBe(["ship box", "refund 5"]);
        _triage.Requests[^1][^2].Text.ShouldMatch("Call: ship .*box.*\nResult: .*\nCall: refund ");
    }

    [Fact]
    public async Task The_new_team_learns_that_an_approver_has_edited_a_call()
    {
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent("desk", services => _create(services)));
        AIFunction Editable() => Refund().ApprovedBy(Addressee.Role("staff"), editable: "amount");
        _create = _ => Cashier(tools: Editable());
        _cashier.CallTool("refund", new { amount = 5 });
        var answer = await SubmitAsync(network, "Refund it.");

        _create = _ => Team(Cashier(tools: Editable()));
        _triage.Reply("Done.");
        await network.AnswerAsync(new ApprovalAnswer(true) { Arguments = new { amount = 3 } });

        await answer.ResultAsync();
        _done.ShouldBe(["refund 3"]);
        _triage.Requests[^1][^2].Text.ShouldContain("Call: refund {\"amount\":3}\nResult: \"[A person has changed arguments");
    }

    [Fact]
    public async Task A_member_without_a_model_does_its_work_once()
    {
        await using var network = await StartAsync(services => Sequence(services), net => net.AddAgent("shipper", "ship", (string _) => Note("ship")));
        _cashier.CallTool("refund", new { amount = 5 }).Reply("Refunded.");
        _triage.Reply("Thanks.");
        var answer = await SubmitAsync(network, "Ship it.");

        _create = services => Sequence(services, _triage.AsAIAgent(name: "greeter"));
        await network.AnswerAsync("yes");

        (await answer.ResultAsync()).ShouldEndWith("Thanks.");
        _done.ShouldBe(["ship", "refund 5"]);

        AIAgent Sequence(IServiceProvider services, params AIAgent[] more) => AgentWorkflowBuilder
            .BuildSequential([services.GetRequiredKeyedService<AIAgent>("shipper"), Cashier(tools: Approved(Refund())), .. more]).AsAIAgent();
    }

    [Fact]
    public async Task A_replay_in_a_test_finds_a_waiting_call_without_its_function()
    {
        using var folder = new TemporaryFolder();
        await using (var network = await StartAsync(_ => Cashier(tools: Approved(Refund()))))
        {
            _cashier.CallTool("refund", new { amount = 5 });
            folder.Write("task.json", await (await SubmitAsync(network, "Refund it.")).ExportAsync());
        }

        (await ReplayAsync(Team(Cashier(tools: Approved(Refund("pay_back").FormerlyNamed("refund")))))).ShouldBe(1);
        (await Should.ThrowAsync<TestNetworkException>(ReplayAsync(Cashier(tools: Refund("pay_back"))))).Message.ShouldContain("no function of this name");

        Task<int> ReplayAsync(AIAgent agent) => TestNetwork.ReplayAsync(net => net.AddAgent("desk", _ => agent), folder.Path);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_renamed_agent_inside_a_function_repeats_nothing(bool namesFormer)
    {
        var first = AIFunctionFactory.Create(() => Note("first"), "first");
        await using var network = await StartAsync(_ => Outer(Cashier(tools: [first, Approved(Refund())])));
        _triage.CallTool("specialist", new { query = "Refund it." }).Reply("Done.");
        _cashier.CallTool("first").CallTool("refund", new { amount = 5 }).Reply("Refunded.");
        var answer = await SubmitAsync(network, "Refund it.");

        var renamed = Cashier("teller", first, Approved(Refund()));
        _create = _ => Outer(namesFormer ? renamed.FormerlyNamed("cashier") : renamed);
        await network.AnswerAsync("yes");

        (await answer.GetAsync()).IsHeld.ShouldBe(!namesFormer);
        _done.ShouldBe(namesFormer ? ["first", "refund 5"] : ["first"]);

        AIAgent Outer(AIAgent inner) => _triage.AsAIAgent(tools: [inner.AsAIFunction(new() { Name = "specialist" })]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_successor_of_a_dropped_agent_repeats_none_of_its_calls_and_needs_a_new_approval(bool isKeyed)
    {
        AITool[] tools = [AIFunctionFactory.Create(() => Note("first"), "first"), Approved(Refund())];
        await using var network = await StartAsync(
            services => Outer(isKeyed ? services.GetRequiredKeyedService<AIAgent>("cashier") : Cashier(tools: tools)),
            net => net.AddAgent("cashier", _ => Cashier(tools: tools)));
        _triage.CallTool("cashier", new { query = "Refund it." }).CallTool("teller", new { query = "Refund it." }).Reply("Done.");
        _cashier.CallTool("first").CallTool("refund", new { amount = 5 });
        var answer = await SubmitAsync(network, "Refund it.");
        _create = _ => Outer(Cashier("teller", tools));
        if (isKeyed) _cashier.Reply("Refunded.");
        await network.AnswerAsync("yes");

        _cashier.CallTool("first").CallTool("refund", new { amount = 5 }).Reply("Refunded.");
        await network.Services.GetRequiredService<RetryClient>().RetryAsync(answer.Id, new RetryOptions { Again = true });
        if (!isKeyed) await network.AnswerAsync("no");

        (await answer.ResultAsync()).ShouldBe("Done.");
        _done.ShouldBe(isKeyed ? ["first", "refund 5"] : ["first"]);
        _triage.Requests[1][^1].Contents.OfType<FunctionResultContent>().Single().Result!.ToString()!.ShouldContain("stay in effect: first");

        AIAgent Outer(AIAgent inner) => _triage.AsAIAgent(tools: [inner.AsAIFunction()]);
    }

    [Theory]
    [InlineData("pay_back")]
    [InlineData("refund")]
    public async Task Regenerate_repeats_no_call_whose_function_has_another_name_or_more_parameters(string name)
    {
        await using var network = await StartAsync(_ => Cashier(tools: Refund()));
        _cashier.CallTool("refund", new { amount = 5 }).Reply("Refunded.");
        var first = await (await network.SendAsync("desk", new TextContent("Refund it."))).GetAsync();
        await network.ExpireTasksAsync();

        _create = _ => Cashier(tools: AIFunctionFactory.Create((int amount, string reason) => Note($"refund {amount} {reason}"), name));
        _cashier.CallTool(name, new { amount = 5, reason = "asked" }).CallTool(name, new { amount = 6, reason = "asked" }).Reply("Refunded.");
        await (await network.SendAsync("desk", new TextContent("Refund it."), replaces: first.Number)).ResultAsync();

        _done.ShouldBe(["refund 5", "refund 6 asked"]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_middleware_that_drops_the_options_can_come_and_go(bool isAdded)
    {
        await using var network = await StartAsync(_ => Create(dropsOptions: !isAdded));
        _cashier.CallTool("refund", new { amount = 5 }).Reply("Refunded.");
        var answer = await SubmitAsync(network, "Refund it.");

        _create = _ => Create(dropsOptions: isAdded);
        await network.AnswerAsync("yes");

        (await answer.ResultAsync()).ShouldBe("Refunded.");
        _done.ShouldBe(["refund 5"]);

        AIAgent Create(bool dropsOptions) => Cashier(tools: new ApprovalRequiredAIFunction(Refund())).AsBuilder()
            .Use((messages, session, options, next, stop) => next(messages, session, dropsOptions ? null : options, stop)).Build();
    }

    [Fact]
    public async Task A_team_can_become_a_single_agent_with_memory()
    {
        var team = new Design(Pattern.Handoff, [new("member0", [new("pay", Guard.Role)]), new("member1", [])]);
        var assistant = new Assistant(team);
        await using var network = await TestNetwork.StartAsync(net => assistant.AddTo(net, addsAllKeyed: false));
        TestTask<string> answer;
        using (CurrentPerson.Use("ada")) answer = await SubmitAsync(network, "word1 pay:1001");

        assistant.Deploy(team with { Pattern = Pattern.Single, HasMemory = true });
        await network.AnswerAsync("yes");

        (await answer.ResultAsync()).ShouldContain("word1");
        assistant.Effects.ShouldHaveSingleItem();
    }

    [Fact]
    public async Task A_handover_survives_a_crash_at_every_point()
    {
        Assistant assistant = null!;
        var single = new Design(Pattern.Single, [new("member0", []), new("member1", [new("find", Guard.None), new("pay", Guard.Role)]) { IsForgetful = true }]);

        var crashes = await TestNetwork.CrashEverywhereAsync(
            net => (assistant = new Assistant(single)).AddTo(net, addsAllKeyed: false),
            async network =>
            {
                var answer = await SubmitAsync(network, "word1 find:1001 pay:1002 find:1003");
                await network.AdvanceAsync(Networks.Day);
                assistant.Deploy(single with { Pattern = Pattern.Handoff });
                await network.AnswerAsync("yes");
                await answer.ResultAsync();
                assistant.Effects.Select(effect => effect.Job).ShouldBe([1001, 1002, 1003]);
            });

        crashes.ShouldBeGreaterThan(8);
    }

    [Fact]
    public void A_former_name_must_not_be_empty() => Should.Throw<ArgumentException>(() => Refund().FormerlyNamed(" ")).Message.ShouldContain("former name");

    private static Task<TestTask<string>> SubmitAsync(TestNetwork network, string message, string thread = "ada") =>
        network.SubmitAsync<string>("desk", message, task => task.Agent = $"desk@{thread}");

    private static async Task<string> AskAsync(TestNetwork network, string message, string thread = "ada") =>
        await (await SubmitAsync(network, message, thread)).ResultAsync();

    private static AIFunction Approved(AIFunction function) => function.ApprovedBy(Addressee.Role("manager"));

    private Task<TestNetwork> StartAsync(Func<IServiceProvider, AIAgent> first, Action<AgentNetBuilder>? more = null, string? defaults = null)
    {
        _create = first;
        return TestNetwork.StartAsync(
            net =>
            {
                net.Services.AddLogging(logging => logging.AddProvider(_log));
                net.AddAgent("desk", services => _create(services));
                more?.Invoke(net);
            },
            defaults is null ? null : new TestNetworkOptions { Settings = { ["AgentNet:Defaults"] = defaults } });
    }

    private string Note(string effect)
    {
        _done.Add(effect);
        return "done";
    }

    private AIFunction Refund(string name = "refund") => AIFunctionFactory.Create((int amount) => Note($"refund {amount}"), name);

    private AIAgent Cashier(string name = "cashier", params AITool[] tools) => _cashier.AsAIAgent(name: name, description: "Refunds.", tools: tools);

    private AIAgent Lawyer() => new ScriptedModel().AsAIAgent(name: "lawyer", description: "Advises.");

    private AIAgent Team(params AIAgent[] specialists)
    {
        var triage = _triage.AsAIAgent(name: "triage");
        return AgentWorkflowBuilder.CreateHandoffBuilderWith(triage).WithHandoffs(triage, specialists).EnableReturnToPrevious().Build().AsAIAgent();
    }
}
