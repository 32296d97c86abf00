using System.Text.Json;

namespace AgentNet.Tests.History;

/// <summary>A method that leaves out earlier work and begins other work, although its program is the same.</summary>
public sealed class ReplacedWorkTests(HoldingNode node) : IClassFixture<HoldingNode>
{
    [Theory]
    [InlineData("step")]
    [InlineData("call")]
    public async Task The_task_is_held_before_the_other_work_until_an_operator_decides(string kind)
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var way = task.Runs == 1 ? "ship" : "cancel";
            if (kind == "step") await context.Steps.OnceAsync(way, () => task.DoAsync(way));
            else await context.CallAsync<string>(way == "ship" ? "work" : "mail", task.Job(way));
            await task.SleepAsync(context);
            return null;
        });
        await task.WakeAsync();
        (await task.UntilHeldAsync()).ShouldEndWith("(work-replaced)");

        task.IsUpdated = true;
        await task.ReleaseAsync();
        await task.UntilHeldAsync();
        task.Effects.ShouldBe(["ship"]);

        await task.ReleaseAsync(reuse: true);
        await task.ResultAsync();
        task.Effects.ShouldBe(["ship", "cancel"]);
    }

    [Fact]
    public async Task So_it_is_if_the_other_work_comes_after_further_sleeps()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            if (task.Runs == 1) await context.Steps.OnceAsync("ship", () => task.DoAsync("ship"));
            await task.SleepAsync(context);
            await task.SleepAsync(context);
            return await context.Steps.OnceAsync("refund", () => task.DoAsync("refund"));
        });
        await task.WakeAsync();
        await task.WakeAsync();

        (await task.UntilHeldAsync()).ShouldContain("left out 'ship' of an earlier run and is about to begin 'refund'");
        task.Effects.ShouldBe(["ship"]);
    }

    [Fact]
    public async Task After_an_update_it_goes_on_with_a_warning()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var way = task.IsUpdated ? "deliver" : "ship";
            await context.Steps.OnceAsync(way, () => task.DoAsync(way));
            await task.SleepAsync(context);
            await task.SleepAsync(context);
            return await task.CallAsync(context, "mail");
        });
        await task.WakeAsync(update: true);
        await task.WakeAsync();

        await task.ResultAsync();
        task.Effects.ShouldBe(["ship", "deliver", "mail"]);
        (await task.GetWarningsAsync()).ShouldHaveSingleItem().ShouldStartWith("work-replaced");
    }

    [Theory]
    [InlineData("keys")]
    [InlineData("progress")]
    [InlineData("wait")]
    public async Task Code_may_leave_out_items_with_keys_what_it_has_saved_and_waits(string kind)
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            if (kind == "keys" && task.Runs == 1) await context.Steps.EachAsync("pay", () => task.DoAsync("pay"), key: "17");
            if (kind == "wait" && task.Runs == 1) await Task.WhenAny(context.WaitForAsync("paid", task.Id), task.SleepAsync(context));
            if (kind == "progress" && await context.Steps.FindAsync("paid") is null)
            {
                await task.CallAsync(context, "pay");
                await context.Steps.SaveAsync("paid", JsonElement.Parse("true"));
            }

            await task.SleepAsync(context);
            return await context.Steps.OnceAsync("report", () => task.DoAsync("report"));
        });
        await task.WakeAsync();

        await task.ResultAsync();
        task.Effects.ShouldBe(kind == "wait" ? ["report"] : ["pay", "report"]);
    }

    [Fact]
    public async Task Steps_with_names_of_their_own_may_pass_a_semaphore_in_another_order()
    {
        var task = await node.StartAsync(async (context, task) =>
        {
            var room = new SemaphoreSlim(0);
            var all = Task.WhenAll((task.Runs == 1 ? "abc" : "cab").Select(async item =>
            {
                await room.WaitAsync();
                if (task.Runs == 1 && item == 'c') await Scenario.CrashAsync(context);
                await context.Steps.OnceAsync($"pay {item}", () => task.DoAsync($"{item}"));
                room.Release();
            }).ToList());
            room.Release();
            await all;
            return null;
        });

        await task.ShouldCompleteAsync("a", "b", "c");
    }
}
