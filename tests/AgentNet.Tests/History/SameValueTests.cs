using System.Text.Json;
using AgentNet.Common.Schemas;
using AgentNet.Messages;
using static AgentNet.Tests.History.ExceptionCopyTests;
using static AgentNet.Tests.History.ValueComparerTests;

namespace AgentNet.Tests.History;

/// <summary>The first run and a replay see the same values, or the task says so.</summary>
public sealed class SameValueTests(SameValueTests.LenientNode node, StrictNode strict)
    : IClassFixture<SameValueTests.LenientNode>, IClassFixture<StrictNode>
{
    [Fact]
    public async Task A_nested_derived_result_gets_a_warning_and_the_first_run_keeps_its_object()
    {
        var task = await node.StartAsync(BillAsync);
        await task.WakeAsync();

        await task.ResultAsync();
        task.Effects.ShouldBe(["card", "invoice"]);
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldContain("$.Value has the type Card, and comes back as Payment.");
    }

    [Fact]
    public async Task With_the_new_defaults_its_replay_is_held_until_an_operator_decides()
    {
        var task = await strict.StartAsync(BillAsync);
        await task.WakeAsync();

        (await task.UntilHeldAsync()).ShouldEndWith("(result-unreadable)");
        task.Effects.ShouldBe(["card"]);

        await task.ReleaseAsync(reuse: true);
        await task.ResultAsync();
    }

    [Fact]
    public async Task A_filter_on_the_data_of_a_failure_matches_again()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            try
            {
                await context.Steps.OnceAsync("card", () => task.Runs == 1 ? throw new IOException { Data = { ["code"] = "declined" } } : task.DoAsync("card"));
            }
            catch (IOException error) when (error.Data["code"] is "declined")
            {
                await task.CallAsync(context, "invoice");
            }

            await task.SleepAsync(context);
            return null;
        });
        await task.WakeAsync();

        await task.ShouldCompleteAsync("invoice");
    }

    [Fact]
    public async Task A_failure_that_has_lost_a_field_gets_a_warning_and_holds_the_task_if_it_escapes()
    {
        var caught = await strict.StartAsync((context, task) => PayAsync(context, task, _ => true));
        var escaped = await strict.StartAsync((context, task) => PayAsync(context, task, error => error.Detail is Stream));
        await Task.WhenAll(caught.WakeAsync(), escaped.WakeAsync());

        await caught.ResultAsync();
        (await caught.GetWarningsAsync()).ShouldHaveSingleItem().ShouldStartWith("failure-unreadable");
        (await escaped.UntilHeldAsync()).ShouldContain("BankException.Detail is not stored.");
        escaped.Effects.ShouldBe(["invoice"]);

        static async Task<object?> PayAsync(TaskContext context, Scenario task, Func<BankException, bool> isDeclined)
        {
            try
            {
                await context.Steps.OnceAsync("card", () => task.Runs == 1 ? throw new BankException { Detail = Stream.Null } : task.DoAsync("card"));
            }
            catch (BankException error) when (isDeclined(error))
            {
                await task.CallAsync(context, "invoice");
            }

            await task.SleepAsync(context);
            return null;
        }
    }

    [Fact]
    public async Task Added_fields_of_signals_and_results_are_ignored_in_each_run()
    {
        var other = await node.StartAsync((_, _) => Task.FromResult<object?>(new { amount = 2, currency = "EUR" }));
        var task = await node.StartAsync(async (context, task) =>
        {
            var paid = await context.WaitForAsync<Box<Payment[]>>("paid", task.Id);
            var called = await context.CallAsync<Payment>("run", new HistoryNode.Order(other.Id));
            var read = await context.ResultOfAsync<Payment>(other.Id);
            await task.SleepAsync(context);
            return paid!.Value[0].Amount + called.Amount + read!.Amount;
        });
        await task.SignalAsync("paid", JsonElement.Parse("""{"Value":[{"amount":80.0,"fee":1}],"type":"payment.done"}"""));
        await task.WakeAsync();

        (await task.ShouldCompleteAsync()).ShouldBe("84");
        (await node.Tasks.CallAsync<Payment>("run", new HistoryNode.Order(other.Id))).ShouldBe(new Payment(2));
        TolerantJson.Default.ReadAndList("""{"other":1}"""u8.ToArray(), typeof(Named)).Ignored.ShouldBe(["$.other"]);
    }

    [Theory]
    [InlineData("""{"amount":80}""")]
    [InlineData("""{"amount":80,"type":"payment.done"}""")]
    public async Task A_field_that_an_earlier_run_has_read_is_not_ignored_after_an_update(string content)
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var amount = task.IsUpdated
                ? (await context.WaitForAsync<Renamed>("paid", task.Id))!.Total
                : (await context.WaitForAsync<Payment>("paid", task.Id))!.Amount;
            await task.SleepAsync(context);
            return amount;
        });
        await task.SignalAsync("paid", JsonElement.Parse(content));
        await task.WakeAsync(update: true);

        var reason = await task.UntilHeldAsync();
        reason.ShouldContain("$.amount");
        reason.ShouldEndWith("(stored-data-mismatch)");
    }

    [Fact]
    public async Task A_signal_that_lacks_a_field_still_fails_and_its_added_fields_are_not_blamed()
    {
        var task = await node.StartAsync(async (context, task) => await context.WaitForAsync<Payment>("paid", task.Id));
        await task.SignalAsync("paid", new { total = 80 });

        var problem = (await task.UntilAsync(info => info.State == TaskState.Failed)).Problem;
        problem.Message.ShouldContain("amount");
        problem.Message.ShouldNotContain("total");
    }

    [Theory]
    [InlineData(TaskState.Failed)]
    [InlineData(TaskState.Cancelled)]
    [InlineData(TaskState.TimedOut)]
    public async Task The_result_of_a_task_that_has_not_completed_is_an_exception_in_each_run(TaskState state)
    {
        var check = await node.StartAsync(
            (_, _) => state == TaskState.Failed ? throw new PermanentTaskException("down", "The service is down.") : new TaskCompletionSource<object?>().Task,
            request => request.Deadline = state == TaskState.TimedOut ? 1 : 0);
        if (state == TaskState.Cancelled) await node.Tasks.CancelAsync(new CancelTasks { TaskId = check.Id });
        var task = await node.StartAsync(async (context, task) =>
        {
            var failed = await Should.ThrowAsync<SubTaskException>(() => context.ResultOfAsync<string?>(check.Id));
            await task.SleepAsync(context);
            return $"{failed.TaskId} {failed.Outcome.State}";
        });
        await task.WakeAsync();

        (await task.ShouldCompleteAsync()).ShouldBe($"{check.Id} {state}");
    }

    private static async Task<object?> BillAsync(TaskContext context, Scenario task)
    {
        var bill = await context.Steps.OnceAsync("load", () => Task.FromResult(new Box<Payment>(new Card(80, "4242"))));
        await task.DoAsync(bill.Value is Card ? "card" : "invoice");
        await task.SleepAsync(context);
        return null;
    }

    private sealed record Renamed(int Total = 0);

    private sealed class Named
    {
        public string Name { get; set; } = null!;
    }

    public sealed class LenientNode() : HistoryNode(("AgentNet:Tasks:ChangedCalls", "hold"), ("AgentNet:Tasks:HoldChangedValues", "false"));
}

/// <summary>A node with the defaults of 0.3.</summary>
public sealed class StrictNode() : HistoryNode(("AgentNet:Defaults", TestDefaults.Newest));
