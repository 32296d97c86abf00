using System.Text.Json;
using AgentNet.Durable.Matching;
using AgentNet.Retries;

namespace AgentNet.Tests.History;

/// <summary>Steps, ids and calls that only their order tells apart, and the keys that replace this order.</summary>
public sealed class KeyTests(HoldingNode node, WarningNode warningNode, KeyTests.PatientNode patientNode)
    : IClassFixture<HoldingNode>, IClassFixture<WarningNode>, IClassFixture<KeyTests.PatientNode>
{
    private const string Ambiguous = "(uses-ambiguous)";
    private const string Shifted = "(order-shifted)";

    private static readonly string[] People = ["ann", "ben", "cy"];

    [Fact]
    public async Task Items_keep_their_order_if_the_replay_ends_between_them()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var first = task.Runs > 1 ? context.Steps.EachAsync("pay", () => task.DoAsync("ada")) : null;
            var other = context.Steps.OnceAsync("other", () => first is null ? new TaskCompletionSource().Task : Task.CompletedTask);

            // Only the other branch has begun before the crash.
            if (first is null && await context.TaskHistory.WriteAsync()) await Scenario.CrashAsync(context);
            var paid = await Task.WhenAll(first!, context.Steps.EachAsync("pay", () => task.DoAsync("bob")));
            await other;
            if (task.Runs == 2) await Scenario.CrashAsync(context);
            return string.Join(", ", paid);
        });

        (await task.ResultAsync()).ShouldBe("ada done, bob done");
        task.Effects.ShouldBe(["ada", "bob"], ignoreOrder: true);
        (await task.GetWarningsAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task Steps_and_ids_with_keys_may_come_in_any_order()
    {
        var ids = new HashSet<(string, Guid)>();
        var task = await node.StartAsync(async (context, task) =>
        {
            foreach (var person in task.Runs == 1 ? People : People.Reverse())
            {
                ids.Add((person, context.NewGuid(key: person)));
                (await context.Steps.EachAsync("pay", () => task.DoAsync(person), key: person)).ShouldBe($"{person} done");
            }

            await task.SleepAsync(context);
            return null;
        });
        await task.WakeAsync();

        await task.ShouldCompleteAsync(People);
        ids.Count.ShouldBe(People.Length);
        ids.Select(id => id.Item2).ShouldBeUnique();
    }

    [Fact]
    public async Task Equal_keys_are_counted_and_an_empty_one_is_refused()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            await Should.ThrowAsync<ArgumentException>(() => context.Steps.EachAsync("pay", () => task.DoAsync("never"), key: ""));
            Should.Throw<ArgumentException>(() => context.NewGuid(key: ""));
            foreach (var person in People) await context.Steps.EachAsync("pay", () => task.DoAsync(person), key: "same");
            await task.SleepAsync(context);
            return null;
        });
        await task.WakeAsync();

        await task.ShouldCompleteAsync(People);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_throttled_loop_that_fails_pays_each_item_once_or_is_held(bool hasKeys)
    {
        var task = await node.StartAsync((context, task) => PayThrottledAsync(context, task, hasKeys));

        if (hasKeys) await task.ResultAsync();
        else (await task.UntilHeldAsync()).ShouldEndWith(Ambiguous);
        task.Effects.ShouldBeUnique();
        task.Effects.Count.ShouldBe(hasKeys ? 40 : 36);
    }

    [Fact]
    public async Task A_use_that_came_first_only_because_its_await_was_over_at_once_is_in_doubt_too()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            // Ann is in a cache in the first run, and Ben in the second.
            var cached = People[task.Runs - 1];
            var loaded = new TaskCompletionSource();
            var all = Task.WhenAll(People.Select(async person =>
            {
                if (person != cached) await loaded.Task.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
                await context.Steps.EachAsync("pay", () => person == "ann" ? throw new IOException() : task.DoAsync(person));
            }).ToList());
            if (task.Runs == 1) loaded.SetResult();
            await all;
            return null;
        });

        (await task.UntilHeldAsync()).ShouldEndWith(Ambiguous);
        task.Effects.ShouldBe(["ben", "cy"], ignoreOrder: true);
    }

    [Fact]
    public async Task An_operator_can_let_it_go_on_by_the_order()
    {
        var task = await node.StartAsync((context, task) => PayThrottledAsync(context, task, hasKeys: false));
        await task.UntilHeldAsync();
        var plan = await node.Network.Get<RetryClient>().PlanAsync(task.TaskId, new RetryOptions { Reuse = true });
        (plan.NeedsConfirmation, plan.Again.ShouldHaveSingleItem().Name).ShouldBe((true, "pay"));
        await task.ReleaseAsync(reuse: true);

        await task.ResultAsync();
        task.Effects.Count.ShouldBe(40);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task It_only_gets_a_warning_without_hold_or_if_an_earlier_release_began_it(bool holds)
    {
        var task = await (holds ? (HistoryNode)node : warningNode).StartAsync((context, task) =>
        {
            if (holds && task.Runs == 1) context.TaskHistory.Replay.Build = ProgramBuild.Unknown;
            return PayThrottledAsync(context, task, hasKeys: false);
        });

        await task.ResultAsync();
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldStartWith("uses-ambiguous: 'pay' is used by parallel branches");
    }

    [Fact]
    public async Task A_finished_loop_without_results_goes_on_in_any_order()
    {
        var task = await patientNode.StartAsync(async (context, task) =>
        {
            await InOrderAsync(task.Runs == 1 ? People : [.. People.Reverse()], person => context.Steps.EachAsync("mail", () => (Task)task.DoAsync(person)));
            await task.SleepAsync(context);
            return await context.Steps.EachAsync("mail", () => task.DoAsync("boss"));
        });
        await task.WakeAsync();

        await task.ResultAsync();
        task.Effects.ShouldBe([.. People, "boss"]);
    }

    [Theory]
    [InlineData("step")]
    [InlineData("id")]
    [InlineData("call")]
    [InlineData("race")]
    public async Task Racing_uses_with_different_results_hold_the_task(string kind)
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            task.Worker = (_, subTask) => Task.FromResult(subTask.TaskId);
            await InOrderAsync(People, person => kind switch
            {
                "step" => context.Steps.EachAsync("seat", () => task.DoAsync(person)),
                "id" => Task.FromResult($"{context.NewGuid()}"),
                "call" => task.CallAsync(context, "seat"),
                _ => context.FirstAsync("seat", () => Task.FromResult(person)),
            });
            await task.SleepAsync(context);
            return await task.CallAsync(context, "print");
        });
        await task.WakeAsync();

        (await task.UntilHeldAsync()).ShouldEndWith(Ambiguous);
        task.Effects.ShouldNotContain("print");
    }

    [Fact]
    public async Task A_step_does_not_run_again_after_an_item_that_was_slower_has_taken_its_place()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            await InOrderAsync(task.Runs == 1 ? ["ann"] : ["ben", "ann"], person => context.Steps.EachAsync("pay", () => task.DoAsync(person)));
            await Scenario.CrashAsync(context);
            return null;
        });

        (await task.UntilHeldAsync()).ShouldEndWith(Ambiguous);
        task.Effects.ShouldBe(["ann"]);
    }

    [Fact]
    public async Task Nor_if_the_step_has_ended_after_its_attempt_and_stored_only_its_result()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            if (task.Runs == 1)
            {
                await context.Steps.SaveAsync("pay", JsonElement.Parse("\"ann done\""));
                await Scenario.CrashAsync(context);
            }

            await InOrderAsync(["ben", "ann"], person => context.Steps.EachAsync("pay", () => task.DoAsync(person)));
            return null;
        });

        (await task.UntilHeldAsync()).ShouldEndWith(Ambiguous);
        task.Effects.ShouldBeEmpty();
    }

    [Fact]
    public async Task Nor_if_that_item_comes_before_the_outcome_that_leads_to_the_step()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var ann = PayAfterCheckAsync();
            if (task.Runs > 1) await context.Steps.EachAsync("pay", () => task.DoAsync("ben"));
            await ann;
            await Scenario.CrashAsync(context);
            return null;

            async Task PayAfterCheckAsync()
            {
                await context.Steps.OnceAsync("check", () => Task.FromResult(0));
                await context.Steps.EachAsync("pay", () => task.DoAsync("ann"));
            }
        });

        (await task.UntilHeldAsync()).ShouldEndWith(Ambiguous);
        task.Effects.ShouldBe(["ann"]);
    }

    [Fact]
    public async Task Loops_whose_order_is_fixed_need_no_keys()
    {
        var seen = new HashSet<string>();
        var task = await patientNode.StartAsync(async (context, task) =>
        {
            foreach (var person in People)
            {
                await Task.Yield();
                await PayAndPauseAsync($"in turn {person}");
            }

            await Task.WhenAll(People.Select(async person =>
            {
                await PayAsync($"first {person}");
                await PayAsync($"second {person}");
            }));
            await Task.WhenAll(People.Select(person => context.Steps.EachAsync("order", () => PayAndSleepAsync(person), key: person)));
            return null;

            async Task PayAsync(string what)
            {
                var id = context.NewGuid();
                lock (seen) seen.Add($"{what} {id}");
                (await context.Steps.EachAsync("pay", () => task.DoAsync(what))).ShouldBe($"{what} done");
            }

            // If it paused first, it could end on another thread before its caller awaits it, which is a race.
            async Task PayAndPauseAsync(string what)
            {
                await PayAsync(what);
                await Task.Yield();
            }

            async Task PayAndSleepAsync(string person)
            {
                await Task.Yield();
                await PayAndPauseAsync($"inside {person}");
                await context.WaitForAsync(person, task.Id);
            }
        });
        foreach (var person in People)
        {
            await task.UntilAsync(info => info.AsleepSince > 0 && info.AwaitedSignals.Count == People.Length - People.IndexOf(person));
            await task.SignalAsync(person);
        }

        await task.ResultAsync();
        (task.Effects.Count, seen.Count).ShouldBe((12, 12));
        (await task.GetWarningsAsync()).ShouldBeEmpty();
    }

    [Fact]
    public async Task An_update_may_give_keys_to_steps_that_have_run()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            foreach (var person in People)
            {
                var pay = () => task.DoAsync(person);
                (await (task.IsUpdated ? context.Steps.EachAsync("pay", pay, key: person) : context.Steps.EachAsync("pay", pay))).ShouldBe($"{person} done");
                await context.WaitForAsync(person, task.Id);
            }

            return null;
        });
        foreach (var person in People)
        {
            await task.UntilAsync(info => info.AsleepSince > 0 && info.AwaitedSignals.Contains($"{person}/{task.Id}"));
            task.IsUpdated = person != People[0];
            await task.SignalAsync(person);
        }

        await task.ShouldCompleteAsync(People);
    }

    [Fact]
    public async Task An_update_that_uses_a_name_once_more_holds_the_task()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            if (task.IsUpdated) await context.Steps.EachAsync("mail", () => task.DoAsync("audit"));
            await context.Steps.EachAsync("mail", () => task.DoAsync("bill"));
            await task.SleepAsync(context);
            return null;
        });
        await task.WakeAsync(update: true);

        (await task.UntilHeldAsync()).ShouldEndWith(Shifted);
        task.Effects.ShouldBe(["bill"]);
    }

    /// <summary>"id" is an id without a name, "named" one with a name, and "pay" the id of the payment. The others are steps.</summary>
    [Theory]
    [InlineData("pay authorize", "id audit pay authorize", true)]
    [InlineData("check pay authorize", "id audit check pay authorize", true)]
    [InlineData("id pay authorize", "pay authorize", true)]
    [InlineData("id audit pay authorize", "audit pay authorize", true)]
    [InlineData("pay authorize", "named authorize", true)]
    [InlineData("pay authorize", "named audit pay authorize", false)]
    [InlineData("pay authorize", "pay authorize id audit", false)]
    [InlineData("pay authorize id audit", "pay authorize audit", false)]
    [InlineData("id audit pay authorize", "id audit pay authorize", false)]
    public async Task An_update_keeps_the_ids_or_holds_the_task(string before, string after, bool isHeld)
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var payment = Guid.Empty;
            foreach (var word in (task.IsUpdated ? after : before).Split(' '))
            {
                if (word is "id" or "named") context.NewGuid(word == "id" ? "" : word);
                else if (word == "pay") payment = context.NewGuid();
                else await context.Steps.OnceAsync(word, () => word == "authorize" ? task.DoAsync($"{payment}") : Task.FromResult(""));
            }

            await task.SleepAsync(context);
            return await context.Steps.OnceAsync("capture", () => task.DoAsync($"{payment}"));
        });
        await task.WakeAsync(update: true);

        if (isHeld) (await task.UntilHeldAsync()).ShouldEndWith(Shifted);
        else await task.ResultAsync();
        task.Effects.ShouldBe(Enumerable.Repeat(task.Effects.First(), isHeld ? 1 : 2));
    }

    [Fact]
    public async Task A_thread_that_blocks_before_WhenAny_gets_the_same_winner()
    {
        var decided = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var task = await patientNode.StartAsync(async (context, task) =>
        {
            var (slow, fast) = (context.Steps.OnceAsync("slow", () => decided.Task), context.Steps.OnceAsync("fast", () => Task.CompletedTask));
            if (task.Runs > 1)
            {
                fast.Wait();
                Thread.Sleep(30);
            }

            var way = await Task.WhenAny(slow, fast) == fast ? "fast" : "slow";
            decided.TrySetResult();
            await slow;
            await task.SleepAsync(context);
            return way;
        });
        await task.WakeAsync();

        (await task.ResultAsync()).ShouldBe("fast");
    }

    [Fact]
    public async Task A_thread_that_blocks_on_each_of_its_steps_is_not_kept_waiting()
    {
        var task = await patientNode.StartAsync((context, task) =>
            Task.FromResult<object?>(string.Join(", ", People.Select(person => context.Steps.EachAsync("pay", () => task.DoAsync(person)).Result))));

        await task.ShouldCompleteAsync(People);
    }

    [Fact]
    public void The_build_changes_with_the_version_of_the_program() => ProgramBuild.Identify("1.0").ShouldSatisfyAllConditions(
        build => build.ShouldBe(ProgramBuild.Identify("1.0")),
        build => build.ShouldNotBe(ProgramBuild.Identify("1.1")));

    /// <summary>Forty payments, eight at a time, of which four fail in the first run.</summary>
    private static async Task<object?> PayThrottledAsync(TaskContext context, Scenario task, bool hasKeys)
    {
        var room = new SemaphoreSlim(8);
        await Task.WhenAll(Enumerable.Range(0, 40).Select(async item =>
        {
            await room.WaitAsync();
            try
            {
                await (hasKeys ? context.Steps.EachAsync("pay", PayAsync, key: $"{item}") : context.Steps.EachAsync("pay", PayAsync));
            }
            finally
            {
                room.Release();
            }

            Task PayAsync() => item is >= 10 and < 14 && task.Runs == 1 ? throw new IOException("503") : task.DoAsync($"{item}");
        }));
        return null;
    }

    /// <summary>Runs parallel branches one after the other, in an order that the history cannot see.</summary>
    private static async Task InOrderAsync(string[] people, Func<string, Task> work)
    {
        var room = new SemaphoreSlim(0);
        var all = Task.WhenAll(people.Select(async person =>
        {
            await room.WaitAsync();
            await work(person);
            room.Release();
        }).ToList());
        room.Release();
        await all;
    }

    /// <summary>A node that holds tasks, and never gives up on a slow branch or a blocked thread.</summary>
    public sealed class PatientNode : HistoryNode
    {
        public PatientNode()
            : base(("AgentNet:Tasks:ChangedCalls", "hold"), ("AgentNet:Tasks:HoldChangedReplays", "true")) =>
            Times = Times with { ReplayTimeout = TimeSpan.FromHours(1), MaxExclusiveTime = TimeSpan.FromHours(1) };
    }
}
