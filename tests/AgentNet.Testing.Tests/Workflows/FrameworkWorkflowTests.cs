using System.Net;
using System.Text.Json;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Agents.AI.Workflows.Checkpointing;
using Microsoft.Extensions.AI;

#pragma warning disable MAAIW001 // Magentic is experimental.

namespace AgentNet.Testing.Tests.Workflows;

public sealed class FrameworkWorkflowTests
{
    private readonly Flows _flows = new();
    private ScriptedModel? _model;

    [Theory]
    [MemberData(nameof(Flows.Names), MemberType = typeof(Flows))]
    public async Task A_crash_at_any_executor_changes_neither_work_nor_outputs(string name)
    {
        var (outputs, work) = await RunAloneAsync(name);

        var crashes = await TestNetwork.CrashEverywhereAsync(
            net => net.AddAgent("runner", "run", (TaskContext context) => RunAsync(context, name)),
            async network =>
            {
                _flows.Done.Clear();
                (await network.RunAsync<string>()).ShouldBe(outputs);
                _flows.Done.ShouldBe(work, ignoreOrder: true);
            });

        crashes.ShouldBe(work.Length + 1);
    }

    [Theory]
    [MemberData(nameof(Flows.Names), MemberType = typeof(Flows))]
    public async Task A_failure_or_a_sleep_at_any_executor_changes_neither_work_nor_outputs(string name)
    {
        var (outputs, work) = await RunAloneAsync(name);
        TaskContext task = null!;
        await using var network = await Networks.StartAsync(context => RunAsync(task = context, name));
        Func<Task>[] troubles = [() => task.Attempt == 1 ? throw new IOException("Busy.") : Task.CompletedTask, () => task.DelayAsync(Networks.Day)];

        foreach (var (place, trouble) in work.SelectMany(_ => troubles, (place, trouble) => (place, trouble)))
        {
            _flows.Done.Clear();
            _flows.Before = next => next == place ? trouble() : Task.CompletedTask;

            (await network.RunAsync<string>()).ShouldBe(outputs, place);
            _flows.Done.ShouldBe(work, ignoreOrder: true, place);
            task.Attempt.ShouldBe(2, place);
        }
    }

    [Theory]
    [InlineData("sequential")]
    [InlineData("concurrent")]
    [InlineData("group-chat")]
    [InlineData("magentic")]
    public async Task A_team_with_random_ids_repeats_no_request_and_no_function(string pattern)
    {
        ScriptedModel[] models = [];
        WriteScripts();
        var alone = Describe(await InProcessExecution.Lockstep.RunAsync(CreateTeam(), Input()));
        _flows.Done.ShouldContain("cashier");

        await TestNetwork.CrashEverywhereAsync(
            net => net.AddAgent("runner", "run", async (TaskContext context) => Describe(await context.RunWorkflowAsync(CreateTeam(), Input()))),
            async network =>
            {
                WriteScripts();
                (await network.RunAsync<string>()).ShouldBe(alone);
            });

        void WriteScripts()
        {
            _flows.Done.Clear();
            var manager = new ScriptedModel().Reply("Facts.").Reply("Plan.").Reply(Ledger(isDone: false)).Reply(Ledger(isDone: true)).Reply("Done.");
            models = [new ScriptedModel().CallTool("work").Reply("Paid."), new ScriptedModel().CallTool("work").Reply("Sent."), manager];
        }

        Workflow CreateTeam()
        {
            AIAgent[] team = [Member(models[0], "cashier"), Member(models[1], "shipper")];
            return pattern switch
            {
                "sequential" => AgentWorkflowBuilder.BuildSequential(team),
                "concurrent" => AgentWorkflowBuilder.BuildConcurrent(team),
                "group-chat" => AgentWorkflowBuilder.CreateGroupChatBuilderWith(all => new RoundRobinGroupChatManager(all) { MaximumIterationCount = 2 })
                    .AddParticipants(team).Build(),
                _ => AgentWorkflowBuilder.CreateMagenticBuilderWith(Member(models[2], "manager")).AddParticipants(team).RequirePlanSignoff(false).Build(),
            };
        }

        AIAgent Member(ScriptedModel model, string name) =>
            model.AsAIAgent(name, name, name, [AIFunctionFactory.Create(() => _flows.DoAsync(name), "work")]);

        string Describe(Run run) => JsonSerializer.Serialize(new
        {
            Answer = run.OutgoingEvents.OfType<WorkflowOutputEvent>().Last().As<List<ChatMessage>>()!.Select(message => message.Text).Order(),
            Requests = models.Select(model => model.Requests.Select(request => request.Select(message => message.Text))),
            Work = _flows.Done.Order(),
        });

        static List<ChatMessage> Input() => [new(ChatRole.User, "Order 17.")];

        static string Ledger(bool isDone) => JsonSerializer.Serialize(new Dictionary<string, object>
        {
            ["is_request_satisfied"] = isDone,
            ["is_in_loop"] = false,
            ["is_progress_being_made"] = true,
            ["next_speaker"] = "cashier",
            ["instruction_or_question"] = "Charge.",
        }.ToDictionary(entry => entry.Key, entry => new { answer = entry.Value, reason = "" }));
    }

    [Fact]
    public async Task Parallel_runs_keep_their_results_when_they_begin_in_another_order()
    {
        await using var network = await Networks.StartAsync(async context =>
        {
            string[] orders = context.Attempt == 1 ? ["a", "b", "a"] : ["b", "a", "a"];
            var outputs = await Task.WhenAll(orders.Select(order => ShipAsync(context, order)));
            await context.DelayAsync(Networks.Day);
            return $"{string.Join(' ', outputs)} {await ShipAsync(context, "c")}";
        });

        (await network.RunAsync<string>()).ShouldBe("ship(b) ship(a) ship(a) ship(c)");
        _flows.Done.Count.ShouldBe(4);
    }

    [Fact]
    public async Task Each_call_of_a_function_has_its_own_run() => await TestNetwork.CrashEverywhereAsync(
        net => net.AddAgent("runner", "run", async (TaskContext context) =>
        {
            var model = _model!.AsDurable();
            return (await model.AsAIAgent(tools: [AIFunctionFactory.Create((string order) => ShipAsync(context, order), "ship")]).RunAsync("Ship.")).Text;
        }),
        async network =>
        {
            _flows.Done.Clear();
            _model = new ScriptedModel().CallTool("ship", new { order = "a" }).CallTool("ship", new { order = "b" }).Reply("Done.");
            await network.RunAsync<string>();
            _flows.Done.ShouldBe(["ship(a)", "ship(b)"]);
        });

    [Fact]
    public async Task Messages_that_arrive_in_another_order_are_each_handled_once()
    {
        await using var network = await Networks.StartAsync(async context =>
        {
            _flows.Before = _ => _flows.Done.Count == 2 && context.Attempt == 1 ? throw new IOException("Busy.") : Task.CompletedTask;
            var split = new Splitter(context.Attempt == 1 ? "abc" : "cba");
            return await Flows.FinishAsync(await context.RunWorkflowAsync(Flows.Chain(split, _flows.Work("ship")), "go"));
        });

        (await network.RunAsync<string>()).ShouldBe("ship(a); ship(b); ship(c)");
        _flows.Done.Count.ShouldBe(3);
    }

    [Fact]
    public async Task A_request_keeps_its_id_and_a_shared_workflow_is_free_again_after_a_sleep()
    {
        var workflow = _flows.Create("port");
        List<string> ids = [];
        await using var network = await Networks.StartAsync(async context =>
        {
            var run = await context.RunWorkflowAsync(workflow, "a");
            ids.Add(run.OutgoingEvents.OfType<RequestInfoEvent>().Single().Request.RequestId);
            await context.DelayAsync(Networks.Day);
            return await Flows.FinishAsync(run);
        });

        (await network.RunAsync<string>()).ShouldEndWith("mail(refund(yes))");
        ids.ShouldBe([ids[0], ids[0]]);
    }

    [Fact]
    public async Task A_step_inside_an_executor_belongs_to_its_invocation()
    {
        var count = 0;
        await using var network = await Networks.StartAsync(context =>
        {
            _flows.Before = _ => context.Steps.OnceAsync("mail", () => Task.FromResult(++count));
            return RunAsync(context, "checkpoint");
        });

        await network.RunAsync<string>();
        count.ShouldBe(3);
    }

    [Theory]
    [InlineData("nested", "ship", "sold-out")]
    [InlineData("port", "refund", "sold-out")]
    [InlineData("agents", "model", "model-refused")]
    public async Task A_permanent_failure_stays_permanent(string name, string place, string code)
    {
        Exception error = place == "model" ? new HttpRequestException("No.", null, HttpStatusCode.Unauthorized) : new PermanentTaskException(code, "No.");
        _flows.Before = work => work.StartsWith(place, StringComparison.Ordinal) ? throw error : Task.CompletedTask;
        await using var network = await Networks.StartAsync(context => RunAsync(context, name));

        (await Should.ThrowAsync<TestNetworkException>(network.RunAsync<string>)).Problem!.Code.ShouldBe(code);
        network.Passed().ShouldBe(TimeSpan.Zero);
    }

    [Fact]
    public async Task A_member_can_postpone_the_task()
    {
        await using var network = await Networks.StartAsync(context =>
        {
            _flows.Before = work => work[0] == 'm' && context.Attempt == 1 ? throw new TaskPostponedException(TimeSpan.FromMinutes(5), "") : Task.CompletedTask;
            return RunAsync(context, "agents");
        });

        await network.RunAsync<string>();
        network.Passed().ShouldBeGreaterThanOrEqualTo(TimeSpan.FromMinutes(5));
    }

    [Theory]
    [InlineData("not-durable")]
    [InlineData("workflow-input-changed")]
    [InlineData("workflow-failure-ignored")]
    public async Task What_cannot_be_kept_is_named(string code)
    {
        await using var network = await Networks.StartAsync(async context =>
        {
            if (code == "not-durable")
            {
                await context.RunWorkflowAsync(Flows.Chain(new FunctionExecutor<string, Stream>("open", (_, _, _) => new MemoryStream())), "a");
            }
            else if (code == "workflow-input-changed")
            {
                await ShipAsync(context, $"{context.Attempt}");
                await context.DelayAsync(Networks.Day);
            }
            else
            {
                var run = await context.RunWorkflowAsync(_flows.Create("port"), "a");
                _flows.Before = _ => throw new IOException("Busy.");
                await Record.ExceptionAsync(() => Flows.FinishAsync(run));
            }

            return _flows.Done.Count;
        });

        (await network.RunAsync<int>()).ShouldBeLessThan(2);
        network.Timeline.ShouldContain(code);
    }

    [Fact]
    public async Task Several_runs_with_changed_inputs_are_held_before_they_repeat_anything()
    {
        var holds = new TestNetworkOptions { Settings = { ["AgentNet:Tasks:HoldChangedReplays"] = "true" } };
        await using var network = await TestNetwork.StartAsync(net => net.AddAgent("runner", "run", RunAsync), holds);

        (await Should.ThrowAsync<TestNetworkException>(network.RunAsync<object>)).Problem!.Message.ShouldContain("workflow-input-changed");
        _flows.Done.Count.ShouldBe(2);

        async Task RunAsync(TaskContext context)
        {
            foreach (var order in "ab") await ShipAsync(context, $"{order}{context.Attempt}");
            await context.DelayAsync(Networks.Day);
        }
    }

    [Fact]
    public async Task A_task_with_the_checkpoints_of_an_earlier_release_goes_on()
    {
        await using var network = await Networks.StartAsync(async context =>
        {
            if (context.Attempt == 1)
                await InProcessExecution.RunAsync(_flows.Create("port"), "a", CheckpointManager.CreateJson(new EarlierStore(context)), context.TaskId);
            await context.DelayAsync(Networks.Day);
            return await RunAsync(context, "port");
        });

        await network.RunAsync<string>();
        _flows.Done.ShouldBe(["find(a)", "refund(yes)", "mail(refund(yes))"]);
    }

    private static async Task<(string Outputs, string[] Work)> RunAloneAsync(string name)
    {
        var flows = new Flows();
        return (await Flows.FinishAsync(await InProcessExecution.Lockstep.RunAsync(flows.Create(name), "a")), [.. flows.Done]);
    }

    private async Task<string> RunAsync(TaskContext context, string name) => await Flows.FinishAsync(await context.RunWorkflowAsync(_flows.Create(name), "a"));

    private async Task<string> ShipAsync(TaskContext context, string order) =>
        await Flows.FinishAsync(await context.RunWorkflowAsync(Flows.Chain(_flows.Work("ship")), order));

    /// <summary>Sends from a hook that runs in each attempt, so its messages can change their order as those of parallel agents do.</summary>
    [SendsMessage(typeof(string))]
    private sealed class Splitter(string items) : Executor<string>("split")
    {
        private int _checkpoints;

        public override ValueTask HandleAsync(string message, IWorkflowContext context, CancellationToken cancellationToken = default) => default;

        protected override async ValueTask OnCheckpointingAsync(IWorkflowContext context, CancellationToken cancellationToken = default)
        {
            if (context.GetType().Assembly != typeof(Workflow).Assembly || _checkpoints++ > 0) return;
            foreach (var item in items) await context.SendMessageAsync($"{item}", cancellationToken);
        }
    }

    private sealed class EarlierStore(TaskContext context) : JsonCheckpointStore
    {
        private int _count;

        public override async ValueTask<CheckpointInfo> CreateCheckpointAsync(string sessionId, JsonElement value, CheckpointInfo? parent = null)
        {
            await context.Steps.SaveAsync($"checkpoint {++_count}", value);
            return new CheckpointInfo(sessionId, $"{_count}");
        }

        public override ValueTask<JsonElement> RetrieveCheckpointAsync(string sessionId, CheckpointInfo key) => throw new NotSupportedException();

        public override ValueTask<IEnumerable<CheckpointInfo>> RetrieveIndexAsync(string sessionId, CheckpointInfo? withParent = null) => new([]);
    }
}
