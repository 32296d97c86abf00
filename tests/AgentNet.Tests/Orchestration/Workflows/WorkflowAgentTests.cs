using System.Text.Json.Nodes;
using AgentNet.Messages;
using AgentNet.Workflows;

namespace AgentNet.Tests.Workflows;

public sealed class WorkflowAgentTests(WorkflowAgentTests.Node shared) : IClassFixture<WorkflowAgentTests.Node>
{
    private readonly WorkflowNode _node = shared.Value;

    [Fact]
    public async Task A_list_is_worked_on_item_by_item_and_its_results_are_put_together()
    {
        var run = await _node.Tasks.RunAsync(WorkflowNode.ToTask("sum", """
              - { id: numbers, capability: count, input: 1200 }
              - { id: doubled, capability: double, map: "${stages.numbers.result}", input: "${item}" }
              - { id: sum, capability: add, input: "${stages.doubled.result}" }
            """));

        run.State.ShouldBe(TaskState.Completed, run.Problem?.Message);
        (await _node.ReadAsync(run.Result)).ShouldBe("1441200");

        var task = await _node.Tasks.GetAsync("sum.doubled.7");
        task.Request.ParentId.ShouldBe("sum");
        task.Request.Labels.ShouldBe(["stage=doubled"]);
        (await _node.GetStagesAsync("sum"))[1].ShouldBe(
            new StageStatus("doubled", "doubled", StageState.Completed, IsMap: true, Total: 1200, Completed: 1200, Failed: 0, Running: 0, Problem: null));
    }

    [Fact]
    public async Task A_failed_item_is_missing_where_the_next_stage_may_proceed_without_it()
    {
        var run = await _node.Tasks.RunAsync(WorkflowNode.ToTask("proceed", """
              - { id: doubled, capability: double, map: "${stages.numbers.result}", input: "${item}" }
              - { id: numbers, capability: echo, input: [1, -2, "three", 4] }
              - id: report
                capability: echo
                on-dependency-failure: proceed
                input: { results: "${stages.doubled.result}", failures: "${stages.doubled.failures}" }
            """));

        run.State.ShouldBe(TaskState.Completed, run.Problem?.Message);
        var report = await _node.ReadAsync(run.Result);
        report.ShouldStartWith("""{"results":[2,null,null,8],""");
        report.ShouldContain($$"""{"index":1,"task":"{{TestProfile.Stored("proceed.doubled.1")}}","code":"negative","message":"-2 is negative."}""");
        report.ShouldContain("schema-violation");
    }

    [Fact]
    public async Task A_run_that_cannot_do_without_a_failed_task_fails_with_its_reason()
    {
        var run = await _node.Tasks.RunAsync(WorkflowNode.ToTask("failed", """
              - { id: doubled, capability: double, map: "${stages.numbers.result}", input: "${item}" }
              - { id: numbers, capability: echo, input: [1, -2] }
              - { id: extra, capability: echo, after: [doubled], on-dependency-failure: skip }
              - { id: sum, capability: add, input: "${stages.doubled.result}" }
            """));

        run.State.ShouldBe(TaskState.Failed);
        run.Problem.ShouldBe(new Problem { Code = "negative", Message = "The stage 'doubled' failed in 1 of 2 tasks: -2 is negative.", Permanent = true });
        (await _node.GetStagesAsync("failed")).Select(stage => $"{stage.Id} {stage.State}: {stage.Problem?.Message}").ShouldBe(
        [
            "doubled Failed: -2 is negative.",
            "numbers Completed: ",
            "extra Skipped: The stage 'doubled' failed in 1 of 2 tasks: -2 is negative.",
            "sum Failed: The stage 'doubled' failed in 1 of 2 tasks: -2 is negative.",
        ]);
    }

    [Theory]
    [InlineData("{ id: a, capability: double, map: '${stages.b.result}' }", "map-source-invalid", "The stage 'a' failed: ${stages.b.result} is not a list.")]
    [InlineData("{ id: a, capability: double, input: '${stages.b.result.x}' }", "template-unresolved", "The stage 'a' failed: ${stages.b.result.x}: there is no 'x', only y.")]
    public async Task What_a_stage_reads_and_does_not_find_is_named(string stage, string code, string message)
    {
        var run = await _node.Tasks.RunAsync(WorkflowNode.ToTask(code, $"  - {{ id: b, capability: echo, input: {{ y: 1 }} }}\n  - {stage}"));

        run.Problem.Code.ShouldBe(code);
        run.Problem.Message.ShouldStartWith(message);
    }

    [Fact]
    public async Task A_run_ends_before_it_begins_when_nobody_can_do_one_of_its_stages()
    {
        var run = await _node.Tasks.RunAsync(WorkflowNode.ToTask("unknown", """
              - { id: a, capability: echo }
              - { id: b, capability: duoble }
            """));

        run.Problem.Code.ShouldBe("unknown-capability");
        run.Problem.Message.ShouldBe("No agent offers 'duoble', which the stage 'b' needs; did you mean 'double'?");
        (await _node.Tasks.FindAsync(new FindTasks { ParentId = "unknown", Limit = 10 })).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_stage_begins_after_another_one_has_waited_while_others_run()
    {
        var time = DateTimeOffset.UtcNow.AddMilliseconds(300);
        var run = await _node.Tasks.RunAsync(WorkflowNode.ToTask("pause", $$$"""
              - { id: when, capability: echo, input: "{{{time:O}}}" }
              - { id: pause, wait: "${stages.when.result}" }
              - { id: wrong, wait: "${stages.numbers.result}" }
              - { id: numbers, capability: count, input: 3 }
              - { id: last, capability: echo, after: [pause], input: "${stages.numbers.result}" }
            """));

        (await _node.ReadAsync(run.Result)).ShouldBe("[1,2,3]");
        (await _node.Tasks.GetAsync("pause.last")).Attempts[0].StartedAt.ShouldBeGreaterThanOrEqualTo(time.ToUnixTimeMilliseconds());
        var stages = await _node.GetStagesAsync("pause");
        stages[1].Until.ShouldBe(time);
        stages[2].Problem!.Message.ShouldStartWith("${stages.numbers.result} is '[1,2,3]', and must be a duration");
    }

    [Fact]
    public async Task A_stage_returns_the_signal_it_waits_for_or_what_it_has_for_this_case()
    {
        await _node.Signals.SendAsync("payment", "17", new { amount = 80 });

        var run = await _node.Tasks.RunAsync(WorkflowNode.ToTask("paid", """
              - { id: paid, wait-for: payment/17 }
              - { id: unpaid, wait-for: payment/18, timeout: 0s, otherwise: { amount: 0 } }
              - { id: failed, wait-for: payment/18, timeout: 0s }
              - id: all
                capability: echo
                on-dependency-failure: proceed
                input: ["${stages.paid.result.amount}", "${stages.unpaid.result.amount}", "${stages.failed.failures[0].code}"]
            """));

        (await _node.ReadAsync(run.Result)).ShouldBe("""[80,0,"signal-missing"]""");
    }

    [Fact]
    public async Task A_run_sleeps_while_it_only_waits_and_its_stages_can_still_be_seen()
    {
        await _node.Tasks.SubmitAsync(WorkflowNode.ToTask("asleep", """
              - { id: first, capability: echo, input: 1 }
              - { id: pause, wait: 3d, after: [first] }
            """));
        var run = await Wait.UntilAsync(() => _node.Tasks.GetAsync("asleep"), run => run.AsleepSince > 0);

        run.State.ShouldBe(TaskState.Pending);
        run.Attempts[0].IsLost.ShouldBeFalse();
        var stages = await _node.GetStagesAsync("asleep");
        stages.Select(stage => stage.State).ShouldBe([StageState.Completed, StageState.Running]);
        stages[1].Until!.Value.ToUnixTimeMilliseconds().ShouldBeInRange(run.RetryAt - 10_000, run.RetryAt + 10_000);
        await _node.Tasks.CancelAsync(new CancelTasks { TaskId = "asleep" });
    }

    [Fact]
    public async Task However_many_stages_there_are_those_who_watch_see_the_failed_ones()
    {
        var stages = Enumerable.Range(0, 300).Select(number => $"  - {{ id: stage-{number}, capability: double, input: {(number == 299 ? -1 : 1)} }}");
        await _node.Tasks.RunAsync(WorkflowNode.ToTask("many", string.Join('\n', stages)));

        (await _node.Tasks.GetAsync("many")).Progress.CalculateSize().ShouldBeLessThan(16 << 10);
        (await _node.GetStagesAsync("many"))[^1].Problem!.Message.ShouldBe("-1 is negative.");
    }

    [Fact]
    [NotUnder(Profile.SecondTenant, "The agent reports only its first task.")]
    public async Task Cancelling_a_run_cancels_its_tasks()
    {
        await _node.Tasks.SubmitAsync(WorkflowNode.ToTask("cancelled", "  - { id: endless, capability: wait }"));
        await shared.Waiting.Task;

        await _node.Tasks.CancelAsync(new CancelTasks { TaskId = "cancelled" });

        (await _node.Tasks.WaitAsync("cancelled")).State.ShouldBe(TaskState.Cancelled);
        (await _node.Tasks.WaitAsync("cancelled.endless")).State.ShouldBe(TaskState.Cancelled);
        await shared.Cancelled.Task;
    }

    public sealed class Node : IAsyncLifetime
    {
        private readonly TemporaryFolder _folder = new();

        internal WorkflowNode Value { get; private set; } = null!;

        public TaskCompletionSource Waiting { get; } = new();

        public TaskCompletionSource Cancelled { get; } = new();

        public async Task InitializeAsync() => Value = await WorkflowNode.StartAsync(_folder.Path, net => net
            .AddAgent("counter", "count", (int last) => Enumerable.Range(1, last))
            .AddAgent("doubler", "double", (int number) => number > 0 ? number * 2 : throw new PermanentTaskException("negative", $"{number} is negative."))
            .AddAgent("adder", "add", (int[] numbers) => numbers.Sum())
            .AddAgent("echo", "echo", (JsonNode input) => input)
            .AddAgent("waiter", "wait", async (TaskContext context) =>
            {
                Waiting.SetResult();
                context.CancellationToken.Register(Cancelled.SetResult);
                await Cancelled.Task;
            }));

        public async Task DisposeAsync()
        {
            await Value.DisposeAsync();
            _folder.Dispose();
        }
    }
}
