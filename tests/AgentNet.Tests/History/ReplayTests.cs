using System.Text.Json.Serialization;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Values;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tenants;

namespace AgentNet.Tests.History;

/// <summary>A method that runs again gets the same outcomes, and repeats nothing.</summary>
[Trait("Suite", "Smoke")]
public sealed class ReplayTests(HistoryNode node, WarningNode warningNode) : IClassFixture<HistoryNode>, IClassFixture<WarningNode>
{
    [Theory]
    [InlineData("")]
    [InlineData("acme")]
    public async Task Calls_steps_times_and_ids_are_the_same_after_a_sleep(string tenant)
    {
        using var scope = Tenant.UseOrAll(tenant);
        var seen = new List<string>();
        var task = await node.StartAsync(async (context, task) =>
        {
            var bill = new { At = context.GetUtcNow(), Id = context.NewGuid() };
            seen.Add($"{bill.At:O} {bill.Id} {await task.CallAsync(context, "charge", bill)} {await context.Steps.OnceAsync("book", () => task.DoAsync("book"))}");
            await context.SignalAsync("booked", task.Id, bill);
            await task.SleepAsync(context);
            return await task.CallAsync(context, "mail");
        });
        await task.WakeAsync();

        await task.ShouldCompleteAsync("charge", "book", "mail");
        seen.ShouldBe([seen[0], seen[0]]);
        (await node.Signals.ListAsync()).Count(signal => signal.Signal == $"booked/{task.Id}").ShouldBe(1);
    }

    [Fact]
    public async Task A_call_with_a_key_may_have_another_input_in_each_run()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            await context.CallAsync<string>("work", task.Job("charge", Guid.NewGuid()), key: "order 17");
            if (task.Runs == 1) await Scenario.CrashAsync(context);
            await task.SleepAsync(context);
            return null;
        });
        await task.WakeAsync();

        await task.ShouldCompleteAsync("charge");
    }

    [Fact]
    public async Task A_call_whose_input_has_changed_runs_again_with_a_warning_that_names_the_field()
    {
        var task = await warningNode.StartAsync(async (context, task) =>
        {
            await task.CallAsync(context, "charge", new { Order = 17, At = DateTimeOffset.UtcNow });
            await task.SleepAsync(context);
            return null;
        });
        await task.WakeAsync();

        await task.ResultAsync();
        task.Effects.ShouldBe(["charge", "charge"]);
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldStartWith("call-changed: 'work' was called before, and is now called with another value in $.data.At.");
    }

    [Fact]
    public async Task So_does_one_that_was_not_in_the_history_yet_when_its_node_died()
    {
        var task = await warningNode.StartAsync(async (context, task) =>
        {
            await task.CallAsync(context, "charge", new { Id = Guid.NewGuid() });
            if (task.Runs == 1) await Scenario.CrashAsync(context);
            return null;
        });

        await task.ResultAsync();
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldContain("$.data.Id");
    }

    [Fact]
    public async Task A_call_in_a_step_that_has_stored_only_its_result_is_not_missed_after_further_crashes()
    {
        var arrivals = 0;
        var task = await warningNode.StartAsync(async (context, task) =>
        {
            await ReserveLateAsync(context, task);
            if (++arrivals == 1) await Scenario.CrashAsync(context);
            return await task.CallAsync(context, "charge");
        });

        await task.ShouldCompleteAsync("reserve", "pack", "charge");
    }

    [Fact]
    public async Task A_call_that_changes_after_such_a_step_still_gets_its_warning()
    {
        var arrivals = 0;
        var task = await warningNode.StartAsync(async (context, task) =>
        {
            await ReserveLateAsync(context, task);

            // A sub-task from the millisecond in which the step was skipped would count as one of its own.
            await Task.Delay(5);
            await task.CallAsync(context, "charge", new { Id = Guid.NewGuid() });
            if (++arrivals == 1) await Scenario.CrashAsync(context);
            return null;
        });

        await task.ResultAsync();
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldContain("$.data.Id");
    }

    [Fact]
    public async Task An_update_may_add_remove_and_reorder_calls()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            foreach (var what in task.IsUpdated ? ["b", "a"] : (string[])["a", "old", "b"]) (await task.CallAsync(context, what)).ShouldBe($"{what} done");
            if (task.IsUpdated) await context.CallAsync<string>("mail", task.Job("new"));
            await task.SleepAsync(context);
            await task.SleepAsync(context);
            return null;
        });
        await task.WakeAsync(update: true);
        await task.WakeAsync();

        await task.ResultAsync();
        task.Effects.ShouldBe(["a", "old", "b", "new"]);
        (await task.GetWarningsAsync()).ShouldAllBe(warning => warning.StartsWith("work-replaced"));
    }

    [Fact]
    public async Task The_fields_of_an_input_may_change_their_order()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            await task.CallAsync(context, "charge", task.IsUpdated ? new { Id = 1, Note = "a" } : (object)new { Note = "a", Id = 1 });
            await task.SleepAsync(context);
            return null;
        });
        await task.WakeAsync(update: true);

        await task.ShouldCompleteAsync("charge");
    }

    [Fact]
    public async Task A_method_that_takes_another_way_gets_a_warning()
    {
        var task = await warningNode.StartAsync(async (context, task) =>
        {
            var way = task.Runs == 1 ? "ship" : "cancel";
            await context.Steps.OnceAsync(way, () => task.DoAsync(way));
            await task.SleepAsync(context);
            return null;
        });
        await task.WakeAsync();

        await task.ResultAsync();
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldStartWith("work-replaced: The method has left out 'ship' of an earlier run, and has begun 'cancel' instead.");
    }

    [Fact]
    public async Task A_step_name_that_is_used_twice_runs_once_with_a_warning()
    {
        var task = await warningNode.StartAsync(async (context, task) =>
        {
            foreach (var person in (string[])["ann", "ben"]) await context.Steps.OnceAsync("mail", () => task.DoAsync(person));
            return string.Join(", ", await Task.WhenAll(Enumerable.Range(0, 2).Select(_ => context.Steps.OnceAsync("rate", () => task.DoAsync("rate")))));
        });

        (await task.ResultAsync()).ShouldBe("rate done, rate done");
        task.Effects.ShouldBe(["ann", "rate"]);
        (await task.GetWarningsAsync()).Count(warning => warning.StartsWith("step-name-reused", StringComparison.Ordinal)).ShouldBe(2);
    }

    [Fact]
    public async Task EachAsync_runs_at_each_use()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var results = new List<string>();
            foreach (var person in (string[])["ann", "ben", "cy"]) results.Add(await context.Steps.EachAsync("mail", () => task.DoAsync(person)));
            await task.SleepAsync(context);
            return string.Join(", ", results);
        });
        await task.WakeAsync();

        (await task.ShouldCompleteAsync("ann", "ben", "cy")).ShouldBe("ann done, ben done, cy done");
    }

    [Fact]
    public async Task Calls_inside_a_finished_step_are_left_out_and_equal_ones_after_it_are_new()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            foreach (var round in "12")
            {
                await context.Steps.OnceAsync($"{round}", async () =>
                {
                    await task.CallAsync(context, "a");
                    await task.SleepAsync(context);
                    return await context.Steps.OnceAsync($"{round}", () => Task.FromResult(0));
                });
            }

            await task.SleepAsync(context);
            return await task.CallAsync(context, "a");
        });
        for (var sleep = 0; sleep < 3; sleep++) await task.WakeAsync();

        await task.ShouldCompleteAsync("a", "a", "a");
    }

    [Fact]
    public async Task Large_results_are_read_again_from_where_they_are()
    {
        var text = new string('x', 100_000);
        var task = node.Add(async (context, task) =>
        {
            var length = (await task.CallAsync(context, "a")).Length + (await context.Steps.OnceAsync("b", () => Task.FromResult(text))).Length;
            await task.SleepAsync(context);
            return length + (await context.Steps.FindAsync("b"))!.Value.GetString()!.Length;
        });
        task.Worker = (_, _) => Task.FromResult(text);
        await node.Tasks.SubmitAsync(new TaskRequest { Id = task.Id, Capability = "run", Input = Payload.FromObject(new HistoryNode.Order(task.Id)) });
        await task.WakeAsync();

        (await task.ShouldCompleteAsync("a")).ShouldBe("300000");
    }

    [Fact]
    public async Task Code_may_block_on_its_calls()
    {
        var task = await node.StartAsync((context, task) =>
        {
            var both = task.CallAsync(context, "a").Result + context.Steps.OnceAsync("b", () => task.DoAsync("b")).Result;
            task.SleepAsync(context).GetAwaiter().GetResult();
            return Task.FromResult<object?>(both);
        });
        await task.WakeAsync();

        (await task.ShouldCompleteAsync("a", "b")).ShouldBe("a doneb done");
    }

    [Fact]
    public async Task A_result_keeps_its_private_setters_and_one_that_loses_a_field_gets_a_warning()
    {
        var task = await warningNode.StartAsync(async (context, task) =>
        {
            var charge = await context.Steps.OnceAsync("charge", () => Task.FromResult(Charge.Of("ch_1")));
            await context.Steps.OnceAsync("basket", () => Task.FromResult(new Basket { Items = { "tea" } }));
            await task.SleepAsync(context);
            return charge.Id;
        });
        await task.WakeAsync();

        (await task.ResultAsync()).ShouldBe("ch_1");
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldStartWith("result-unreadable: The result of 'basket' is not the same when it is read from JSON: $.items");
    }

    [Fact]
    public void A_public_field_beside_properties_counts_as_lost_unless_JSON_stores_or_ignores_it()
    {
        ResultJson.FindUnstored(new Receipt { Total = 80 }, typeof(Receipt)).ShouldBe("its field Total is not stored.");
        ResultJson.FindUnstored((17, "tea"), typeof((int, string))).ShouldBeNull();
    }

    [Fact]
    public async Task A_task_that_starts_over_has_a_new_input_and_an_empty_history()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            await task.CallAsync(context, "call");
            await context.Steps.OnceAsync("step", () => task.DoAsync("step"));
            if (task.Round == 1) await task.SleepAsync(context);
            if (task.Round < 2) await context.StartOverAsync(new HistoryNode.Order(task.Id, task.Round + 1));
            await task.SleepAsync(context);
            return task.Round;
        });
        await task.WakeAsync();
        await task.UntilAsync(info => task.Round == 2 && info.AwaitedSignals.Count > 0);

        var stored = await node.Network.Get<HistoryStore>().ReadAsync(TestProfile.Stored(task.Id), default);
        stored.Summarize().Select(operation => operation.Kind).ShouldBe(["call", "step", "signal"]);
        stored.Values.Keys.ShouldAllBe(name => name.StartsWith("round 2 "));
        await task.WakeAsync();
        (await task.ShouldCompleteAsync("call", "step", "call", "step", "call", "step")).ShouldBe("2");
    }

    [Fact]
    public async Task It_cannot_start_over_with_a_wrong_input_or_an_open_call()
    {
        var wrongInput = await node.StartAsync(async (context, _) =>
        {
            await context.StartOverAsync(new { Other = 1 });
            return null;
        });
        var openCall = await node.StartAsync(async (context, task) =>
        {
            _ = task.CallAsync(context, "a");
            await context.StartOverAsync(new HistoryNode.Order(task.Id));
            return null;
        });

        (await wrongInput.UntilAsync(task => task.State == TaskState.Failed)).Problem.Code.ShouldBe("schema-violation");
        (await openCall.UntilAsync(task => task.State == TaskState.Failed)).Problem.Message.ShouldContain("while 'work' has not ended");
    }

    private sealed class Charge
    {
        private Charge()
        {
        }

        public string? Id { get; private set; }

        public static Charge Of(string id) => new() { Id = id };
    }

    internal sealed class Receipt
    {
        [JsonInclude] public string Currency = "EUR";
        [JsonIgnore] public string Note = "";
        public int Total;

        public int Number { get; set; }
    }

    internal sealed class Basket
    {
        public List<string> Items { get; } = [];
    }

    /// <summary>An attempt is given up just before its step ends, so the history lacks the call in it. The next one stores all up to "pack".</summary>
    private static async Task ReserveLateAsync(TaskContext context, Scenario task)
    {
        await context.Steps.OnceAsync("reserve", async () =>
        {
            await task.CallAsync(context, "reserve");
            context.TaskHistory.Abandon();
            return true;
        });
        await context.Steps.OnceAsync("pack", () => task.DoAsync("pack"));
    }
}
