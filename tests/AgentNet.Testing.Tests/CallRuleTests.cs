using System.Collections.Concurrent;
using AgentNet.Audit;
using AgentNet.People;
using AgentNet.Retries;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

#pragma warning disable MAAI001 // UseToolApproval is experimental.

namespace AgentNet.Testing.Tests;

public sealed class CallRuleTests
{
    private const string Question = "That is much. Approve refund (amount: 500)?";
    private static readonly Addressee Staff = Addressee.Role("staff");

    private readonly ConcurrentQueue<int> _paid = [];
    private readonly ConcurrentQueue<PendingCall> _judged = [];

    [Theory]
    [InlineData("function")]
    [InlineData("capability")]
    [InlineData("wrapper")]
    [InlineData("member")]
    [InlineData("middleware")]
    public async Task One_rule_allows_refuses_and_asks_for_each_kind_of_tool(string kind)
    {
        await using var network = await TestNetwork.StartAsync(net => AddSupport(net, kind).AddCallRule(Limit));

        await RefundFourTimesAsync(network);

        _paid.ShouldBe([5, 500]);
        _judged.Select(call => call.Arguments.Get<int>("amount")).ShouldBe([5, 5000, .. Enumerable.Repeat(500, 1 + TestDefaults.Rechecks), 600]);
        _judged.Last().Earlier.Select(call => call.Arguments.Get<int>("amount")).ShouldBe([5, 500]);
        _judged.Select(call => (call.Agent, call.Member)).Distinct().ShouldBe([("support", kind == "member" ? "cashier" : null)]);
        (await AuditAsync(network)).ShouldBe(["asked", "asked", .. Enumerable.Repeat("done", 1 + TestDefaults.Rechecks), "not-allowed"]);
    }

    [Theory]
    [InlineData("yes", 1)]
    [InlineData("no", 0)]
    public async Task A_rule_adds_its_role_to_that_of_the_function(string ofStaff, int payments)
    {
        await using var network = await TestNetwork.StartAsync(net => AddSupport(net, "managed").AddCallRule(Limit));
        network.Model.CallTool("refund", new { amount = 500 }).Reply("Done.");
        var task = await network.SubmitAsync<string>("support", "Refund.");

        (await network.AnswerAsync("yes")).Addressee.ShouldBe(Addressee.Role("manager"));
        _paid.ShouldBeEmpty();
        (await network.AnswerAsync(ofStaff)).Addressee.ShouldBe(Staff);

        await task.ResultAsync();
        _paid.Count.ShouldBe(payments);
    }

    [Theory]
    [InlineData("function", "yes")]
    [InlineData("function", "no")]
    [InlineData("capability", "yes")]
    [InlineData("capability", "no")]
    [InlineData("wrapper", "yes")]
    [InlineData("member", "yes")]
    [InlineData("approved", "yes")]
    [InlineData("approved", "no")]
    public async Task Each_role_that_a_rule_asks_must_approve_whatever_crashes(string kind, string ofLegal) => await TestNetwork.CrashEverywhereAsync(
        net => AddSupport(net, kind)
            .AddCallRule("refund", _ => CallVerdict.Ask(Addressee.Person))
            .AddCallRule("refund", Limit)
            .AddCallRule("ref*", _ => CallVerdict.Ask(Addressee.Role("legal")))
            .AddCallRule("refund", _ => CallVerdict.Ask(Staff))
            .MarkToolsOptional("close")
            .AddCallRule("close", _ => CallVerdict.Refuse("This rule is for another tool.")),
        async network =>
        {
            _paid.Clear();
            network.Model.CallTool("refund", new { amount = 500 }).Reply("Done.");
            var task = await network.SubmitAsync<string>("support", "Refund.", task => task.Person = "ada");

            // With earlier defaults, a role stands in for the person.
            if (TestDefaults.Release == TestDefaults.Newest) (await network.AnswerAsync("yes")).Addressee.ShouldBe(Addressee.Person);
            (await network.AnswerAsync("yes")).Addressee.ShouldBe(Staff);
            _paid.ShouldBeEmpty();
            (await network.AnswerAsync(ofLegal)).Addressee.ShouldBe(Addressee.Role("legal"));

            (await task.ResultAsync()).ShouldBe("Done.");
            _paid.Distinct().ShouldBe(ofLegal == "yes" ? [500] : []);
        });

    [Theory]
    [InlineData("function", "refnd", true)]
    [InlineData("function", "RefundAsync", true)]
    [InlineData("capability", "issue_refund", true)]
    [InlineData("function", "refund", false)]
    [InlineData("function", "refund_later", false)]
    [InlineData("function", "refund.undo", false)]
    [InlineData("function", "close", false)]
    public async Task The_log_warns_once_of_a_rule_that_nearly_names_a_called_tool(string kind, string name, bool warns)
    {
        var log = new ReadyAgents.Tests.Models.LogLines();
        await using var network = await TestNetwork.StartAsync(net => AddSupport(net, kind)
            .AddAgent("undoer", "refund.undo", (int amount) => amount)
            .AddCallRule(name, _ => CallVerdict.Allow)
            .AskAfterUntrusted(Staff, name)
            .Services.AddSingleton<ILoggerProvider>(log), Networks.WithDefaults(TestDefaults.Oldest));
        network.Model.CallTool("refund", new { amount = 5 }).CallTool("refund", new { amount = 6 }).Reply("Done.");

        await (await network.SubmitAsync<string>("support", "Refund.")).ResultAsync();

        log.Text.Split('\n').Select(line => line.Trim()).Where(line => line.StartsWith("A call rule", StringComparison.Ordinal))
            .ShouldBe(warns ? [$"A call rule names the tool '{name}', which this node has not seen. Did you mean 'refund'?"] : []);
    }

    [Theory]
    [InlineData("function")]
    [InlineData("capability")]
    [InlineData("member")]
    public async Task A_crash_at_any_point_does_not_decide_anew(string kind)
    {
        var crashes = await TestNetwork.CrashEverywhereAsync(
            net => AddSupport(net, kind).AddCallRule(Limit),
            async network =>
            {
                _paid.Clear();
                _judged.Clear();
                await RefundFourTimesAsync(network);
                _paid.Distinct().ShouldBe([5, 500]);
                _judged.Count.ShouldBe(4 + TestDefaults.Rechecks);
            });

        crashes.ShouldBeGreaterThan(4);
    }

    [Theory]
    [InlineData("true")]
    [InlineData("false")]
    public async Task A_call_of_code_waits_for_its_approval_and_a_refusal_throws(string sleeps)
    {
        await using var network = await TestNetwork.StartAsync(
            net => AddBank(net).AddCallRule(Limit).AddAgent("runner", "run", async (TaskContext context) =>
            {
                // The input of a call with a key may change while it waits.
                await context.CallAsync<int>("refund", new Refund(_judged.IsEmpty ? 500 : 900), key: "first");
                var refused = await Should.ThrowAsync<AgentNetException>(context.CallAsync<int>("refund", new Refund(5000)));
                await context.DelayAsync(Networks.Day);
                return refused.Code;
            }),
            new TestNetworkOptions { Settings = new Dictionary<string, string?> { ["AgentNet:Tasks:SleepOnQuestions"] = sleeps } });
        var task = await network.SubmitAsync<string>("run");
        _paid.ShouldBeEmpty();

        (await network.AnswerAsync("yes")).Text.ShouldBe(Question);

        (await task.ResultAsync()).ShouldBe("not-allowed");
        _paid.ShouldBe([500]);
        _judged.Count.ShouldBe(2 + TestDefaults.Rechecks);
    }

    [Fact]
    public async Task Parallel_calls_see_each_other_and_the_person_and_tenant()
    {
        await using var network = await Networks.StartAsync(
            async context =>
            {
                var calls = Enumerable.Range(1, 10).Select(amount => context.CallAsync<int>("refund", new Refund(amount))).ToList<Task>();
                await Task.WhenAll(calls).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return calls.Count(call => call.IsFaulted);
            },
            net => AddBank(net).AddCallRule(async call =>
            {
                var count = call.Earlier.Count;
                await Task.Yield();
                call.Services.GetRequiredService<TimeProvider>().ShouldNotBeNull();
                return count < 3 && call is { Person: "ada", Tenant: "acme" } ? CallVerdict.Allow : CallVerdict.Refuse("Three are enough.");
            }));
        using var tenant = Tenant.Use("acme");

        (await (await network.SubmitAsync<int>("run", configure: task => task.Person = "ada")).ResultAsync()).ShouldBe(7);
        _paid.Count.ShouldBe(3);
    }

    [Fact]
    public async Task The_question_of_a_call_that_loses_its_race_is_withdrawn()
    {
        await using var network = await Networks.StartAsync(
            async context =>
            {
                var paid = await context.FirstAsync("pay", () => context.CallAsync<int>("refund", new Refund(500)), async () =>
                {
                    await context.DelayAsync(Networks.Day);
                    return 0;
                });
                await context.DelayAsync(Networks.Day * 5);
                return paid;
            },
            net => AddBank(net).AddCallRule(Limit));
        var task = await network.SubmitAsync<int>("run");
        var inbox = network.Services.GetRequiredService<InboxClient>();
        (await inbox.GetAsync()).Count.ShouldBe(1);

        await network.AdvanceAsync(Networks.Day * 2);

        (await inbox.GetAsync()).ShouldBeEmpty();
        (await task.ResultAsync()).ShouldBe(0);
        _paid.ShouldBeEmpty();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_keyed_agent_in_a_team_passes_the_rules(bool approves)
    {
        await using var network = await TestNetwork.StartAsync(net => net
            .AddAgent("mailer", "mail", (string text) => { _paid.Enqueue(1); return "Sent."; })
            .AddAgent("team", services => AgentWorkflowBuilder.BuildSequential(services.GetRequiredKeyedService<AIAgent>("mailer")).AsAIAgent(name: "team"))
            .AddCallRule(_ => CallVerdict.Ask(Staff)));
        var task = await network.SubmitAsync<string>("team", "Hello");

        (await network.AnswerAsync(approves ? "yes" : "no")).Text.ShouldBe("Approve mail (\"Hello\")?");

        if (approves) (await task.ResultAsync()).ShouldBe("Sent.");
        else (await Should.ThrowAsync<TestNetworkException>(task.ResultAsync())).Problem!.Code.ShouldBe("not-allowed");
        _paid.Count.ShouldBe(approves ? 1 : 0);
    }

    [Theory]
    [InlineData(5, "5")]
    [InlineData(500, "not-allowed")]
    public async Task A_method_without_a_context_is_checked_and_cannot_wait_for_an_approval(int amount, string outcome)
    {
        TestNetwork network = null!;
        await using var _ = network = await TestNetwork.StartAsync(net => AddBank(net).AddCallRule(Limit).AddAgent("runner", "run", async () =>
        {
            try
            {
                return (await network.Services.GetRequiredKeyedService<AIAgent>("bank").RunAsync($$"""{"amount":{{amount}}}""")).Text;
            }
            catch (AgentNetException refused)
            {
                return refused.Code;
            }
        }));

        (await network.RunAsync<string>()).ShouldBe(outcome);
    }

    [Fact]
    public async Task A_retry_decides_a_refused_call_anew_and_keeps_the_finished_one()
    {
        var limit = 100;
        await using var network = await Networks.StartAsync(
            async context => await context.CallAsync<int>("refund", new Refund(5)) + await context.CallAsync<int>("refund", new Refund(500)),
            net => AddBank(net).AddCallRule(call => call.Arguments.Get<int>("amount") > limit ? CallVerdict.Refuse("Too much.") : CallVerdict.Allow));
        var task = await network.SubmitAsync<int>("run");
        await Should.ThrowAsync<TestNetworkException>(task.ResultAsync());

        limit = 1000;
        var retry = await network.Services.GetRequiredService<RetryClient>().RetryAsync(task.Id);

        (await network.GetTask<int>(retry.RetryId).ResultAsync()).ShouldBe(505);
        _paid.ShouldBe([5, 500]);
    }

    [Fact]
    public async Task An_approved_call_is_undone_and_its_undo_passes_no_rule()
    {
        await using var network = await Networks.StartAsync<int>(
            async context =>
            {
                await context.CallAsync<int>("refund", new Refund(500), undo: paid => context.CallAsync<int>("refund", new Refund(-paid)));
                return await context.CallAsync<int>("refund", new Refund(5000));
            },
            net => AddBank(net).AddCallRule(Limit));
        var task = await network.SubmitAsync<int>("run");
        await network.AnswerAsync("yes");

        (await Should.ThrowAsync<TestNetworkException>(task.ResultAsync())).Problem!.Code.ShouldBe("not-allowed");

        _paid.ShouldBe([500, -500]);
        _judged.Count.ShouldBe(2 + TestDefaults.Rechecks);
    }

    [Theory]
    [InlineData("""{"amount":"many"}""")]
    [InlineData("""{"amount":5,"Amount":5000}""")]
    [InlineData("{}")]
    public async Task A_rule_that_throws_refuses_and_the_model_does_not_read_the_exception(string arguments)
    {
        await using var network = await TestNetwork.StartAsync(net => AddSupport(net, "function").AddCallRule(Limit));
        network.Model.CallTool("refund", System.Text.Json.JsonElement.Parse(arguments)).Reply("Sorry.");

        (await (await network.SubmitAsync<string>("support", "Refund it.")).ResultAsync()).ShouldBe("Sorry.");

        _paid.ShouldBeEmpty();
        ResultsOf(network).Single().ShouldEndWith("The call could not be checked. Its arguments may be missing or have the wrong type.");
    }

    [Fact]
    public async Task A_rule_can_ask_a_model_without_changing_the_replay()
    {
        await using var network = await TestNetwork.StartAsync(net => AddSupport(net, "capability").AddCallRule(async call =>
            CallVerdict.Ask(Staff, (await call.Services.GetRequiredService<IChatClient>().GetResponseAsync("Is it fraud?")).Text)));
        network.Model.CallTool("refund", new { amount = 500 }).Reply("That is much.");
        if (TestDefaults.Rechecks > 0) network.Model.Reply("That is still much.");
        network.Model.Reply("Done.");
        var task = await network.SubmitAsync<string>("support", "Refund it.");

        (await network.AnswerAsync("yes")).Text.ShouldBe(Question);

        (await task.ResultAsync()).ShouldBe("Done.");
    }

    [Theory]
    [InlineData("approved", "role:staff")]
    [InlineData("framework", null)]
    public async Task A_function_that_needs_an_approval_by_itself_is_asked_about_once_with_the_defaults_of_0_4(string kind, string? addressee)
    {
        await using var network = await TestNetwork.StartAsync(
            net => AddSupport(net, kind).AddCallRule(Limit), new() { Settings = { ["AgentNet:Defaults"] = "0.4" } });
        network.Model.CallTool("refund", new { amount = 500 }).Reply("Done.");
        var task = await network.SubmitAsync<string>("support", "Refund it.", task => task.Person = "ada");

        var question = await network.AnswerAsync("yes");

        await task.ResultAsync();
        _paid.ShouldBe([500]);
        (await network.Services.GetRequiredService<TaskClient>().GetAsync(question.Id)).Request.Addressee.ShouldBe(addressee ?? "");
    }

    [Theory]
    [InlineData(50, null, true)]
    [InlineData(500, "yes", true)]
    [InlineData(500, "no", false)]
    [InlineData(5000, null, false)]
    public async Task Edited_arguments_pass_the_rules_again(int amount, string? answerOfStaff, bool isPaid) => await TestNetwork.CrashEverywhereAsync(
        net => AddSupport(net, "approved").AddCallRule(Limit),
        async network =>
        {
            _paid.Clear();
            _judged.Clear();
            network.Model.CallTool("refund", new { amount = 5 }).Reply("Done.");
            var task = await network.SubmitAsync<string>("support", "Refund it.", task => task.Person = "ada");

            await network.AnswerAsync(new ApprovalAnswer(true) { Arguments = new { amount } });
            if (answerOfStaff is not null) (await network.AnswerAsync(answerOfStaff)).Text.ShouldBe(Question);

            await task.ResultAsync();
            _paid.Distinct().ShouldBe(isPaid ? [amount] : []);
            _judged.Select(call => call.Earlier.Count).ShouldBe(Enumerable.Repeat(0, isPaid ? 2 + TestDefaults.Rechecks : 2));
            ResultsOf(network).First().ShouldStartWith(isPaid ? "[A person has changed" : "Error: nothing was done.");
        });

    [Theory]
    [InlineData("function")]
    [InlineData("capability")]
    public async Task A_new_rule_changes_nothing_for_what_a_sleeping_task_has_begun(string kind)
    {
        var file = Path.GetTempFileName();
        await using (var network = await TestNetwork.StartAsync(Add))
        {
            network.Model.CallTool("refund", new { amount = 500 }).CallTool("wait");
            await File.WriteAllTextAsync(file, await (await network.SubmitAsync<string>("support", "Refund it.")).ExportAsync());
        }

        await TestNetwork.ReplayAsync(net => Add(net.AddCallRule(Limit)), file);

        File.Delete(file);
        _judged.ShouldBeEmpty();
        _paid.ShouldBe([500]);

        void Add(AgentNetBuilder net) => AddSupport(net, kind);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_agent_from_settings_asks_and_refuses_by_name_or_only_reports(bool reportOnly)
    {
        await using var network = await StartFromSettingsAsync(("Ask:0", "ref*"), ("Refuse:0", "close"), ("ReportOnly", $"{reportOnly}"));
        network.Model.CallTool("close", new { amount = 1 }).CallTool("refund", new { amount = 5 }).Reply("Done.");
        var task = await network.SubmitAsync<string>("support", "Refund it.");

        if (!reportOnly) (await network.AnswerAsync("yes")).Text.ShouldBe("Approve refund (amount: 5)?");

        await task.ResultAsync();
        _paid.ShouldBe(reportOnly ? [1, 5] : [5]);
        (await AuditAsync(network)).ShouldBe(reportOnly
            ? ["done", "done", "would-ask", "would-refuse"]
            : ["asked", .. Enumerable.Repeat("done", TestDefaults.Rechecks), "not-allowed"]);
    }

    [Theory]
    [InlineData("Ask:0", "refunt", "none of its Tools")]
    [InlineData("Approver", "staff", "role:staff")]
    public async Task A_misspelled_setting_stops_the_start(string key, string value, string advice) =>
        (await Should.ThrowAsync<AgentNetException>(StartFromSettingsAsync((key, value)))).Message.ShouldContain(advice);

    private static IEnumerable<string> ResultsOf(TestNetwork network) => network.Model.Requests[^1]
        .SelectMany(message => message.Contents).OfType<FunctionResultContent>().Select(returned => $"{returned.Result}");

    private static async Task<IEnumerable<string>> AuditAsync(TestNetwork network) =>
        (await network.Services.GetRequiredService<AuditLog>().FindAsync(new FindAudit()))
            .Where(row => row.Entry.Action.StartsWith("tasks.use.", StringComparison.Ordinal))
            .SelectMany(row => Enumerable.Repeat(row.Entry.Outcome, (int)row.Count)).Order();

    private static async Task RefundFourTimesAsync(TestNetwork network)
    {
        foreach (var amount in (int[])[5, 5000, 500, 600]) network.Model.CallTool("refund", new { amount });
        network.Model.Reply("Done.");
        var task = await network.SubmitAsync<string>("support", "Refund it.", task => task.Agent = "support@ada");

        (await network.AnswerAsync("yes")).Text.ShouldBe(Question);
        await network.AnswerAsync("No: once is enough.");

        (await task.ResultAsync()).ShouldBe("Done.");
        ResultsOf(network).ShouldBe(
            ["5", "Error: A rule has refused this call of refund. That is too much.", "500", "A person has refused this call. Their reason: once is enough."]);
    }

    private CallVerdict Limit(PendingCall call)
    {
        _judged.Enqueue(call);
        return call.Arguments.Get<int>("amount") switch
        {
            > 1000 => CallVerdict.Refuse("That is too much."),
            > 100 => CallVerdict.Ask(Staff, "That is much."),
            _ => CallVerdict.Allow,
        };
    }

    private Task<TestNetwork> StartFromSettingsAsync(params (string Key, string Value)[] settings) => TestNetwork.StartAsync(
        net =>
        {
            net.Services.AddScriptedModel();
            AddBank(net).AddAgent("closer", "close", (Refund refund) => Pay(refund.Amount)).AddConfiguredAgents();
        },
        new TestNetworkOptions
        {
            Settings = settings.Concat([("Tools:0", "refund"), ("Tools:1", "close")])
                .ToDictionary(one => $"Agents:support:{one.Item1}", string? (one) => one.Item2),
        });

    private AgentNetBuilder AddBank(AgentNetBuilder net) => net.AddAgent("bank", "refund", (Refund refund) => Pay(refund.Amount));

    private AgentNetBuilder AddSupport(AgentNetBuilder net, string kind)
    {
        net.Services.AddScriptedModel();
        return AddBank(net).AddAgent("support", Create, tools: kind == "capability" ? ["refund"] : []);

        AIAgent Create(IServiceProvider services)
        {
            var refund = AIFunctionFactory.Create(Pay, "refund");
            var wait = AIFunctionFactory.Create((TaskContext context) => context.DelayAsync(Networks.Day), "wait");
            var later = AIFunctionFactory.Create(() => "Noted.", "refund_later");
            AITool[] tools = kind switch
            {
                "capability" => [],
                "wrapper" => [AIFunctionFactory.Create((int amount, TaskContext context) => context.CallAsync<int>("refund", new Refund(amount)), "refund")],
                "approved" => [refund.ApprovedBy(Addressee.Person, editable: "amount")],
                "managed" => [refund.ApprovedBy(Addressee.Role("manager"))],
                "framework" => [new ApprovalRequiredAIFunction(refund)],
                _ => [refund],
            };
            var cashier = services.GetRequiredService<IChatClient>()
                .AsAIAgent(new ChatClientAgentOptions { Id = "cashier", Name = "cashier", ChatOptions = new() { Tools = [.. tools, wait, later] } });
            return kind switch
            {
                "member" => AgentWorkflowBuilder.BuildSequential(cashier).AsAIAgent(name: "team"),
                "middleware" => cashier.AsBuilder().Use((_, call, next, stop) => next(call, stop)).Build(),
                "framework" => cashier.AsBuilder().UseToolApproval().Build(),
                _ => cashier,
            };
        }
    }

    private int Pay(int amount)
    {
        _paid.Enqueue(amount);
        return amount;
    }

    private sealed record Refund(int Amount);
}
