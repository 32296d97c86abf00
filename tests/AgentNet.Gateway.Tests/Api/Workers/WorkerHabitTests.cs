namespace AgentNet.Gateway.Tests.Workers;

/// <summary>What people write with the modules for Python and JavaScript, mistakes included. The code of each case is in habits.py and habits.mjs.</summary>
[Trait("Speed", "Slow")]
[NotUnder(Profile.SecondTenant, "Workers belong to the whole network.")]
public sealed class WorkerHabitTests(WorkerHabitTests.Node node) : IClassFixture<WorkerHabitTests.Node>
{
    private const Has Needs = Has.Unix | Has.Python | Has.Node;

    public static TheoryData<string> Languages => ["python", "javascript"];

    [TheoryIf(Needs)]
    [MemberData(nameof(Languages))]
    public async Task Eight_steps_that_each_fail_once_do_not_fail_the_task(string language)
    {
        using var worker = await BeginAsync(language, "stumble");

        (await worker.WaitAsync()).ShouldBe("sent");
        worker.Effects.Length.ShouldBe(16);
    }

    [TheoryIf(Needs)]
    [MemberData(nameof(Languages))]
    public async Task The_retries_of_a_step_replace_those_of_its_task_and_begin_again_in_a_retry(string language)
    {
        using var worker = await BeginAsync(language, "persist");
        (await worker.WaitAsync()).ShouldEndWith("charge is busy.");
        worker.Effects.Length.ShouldBe(3);

        await node.SendAsync($"/v1/tasks/{worker.Id}/retry", new { });

        (await worker.WaitAsync(".retry-1")).ShouldBe("charge");
        worker.Effects.Length.ShouldBe(5);
    }

    [TheoryIf(Needs)]
    [MemberData(nameof(Languages))]
    public async Task Ids_and_questions_are_recognized_by_their_keys(string language)
    {
        using var worker = await BeginAsync(language, "identify");
        await node.UntilAsleepAsync(worker.Id);

        await node.SendAsync($"/v1/inbox/{(await node.GetSubTasksAsync(worker.Id)).Single()["id"]}", new { answer = "yes" });

        (await worker.WaitAsync()).ShouldBe("yes");
        worker.Effects.Length.ShouldBe(2);
        worker.Effects.Distinct().Single().Split(' ').Distinct().Count().ShouldBe(2);
    }

    [TheoryIf(Needs)]
    [InlineData("python", "a dict with keys of the type int")]
    [InlineData("javascript", "a value of the type Map")]
    public async Task The_first_run_sees_the_values_and_errors_of_the_replay_and_the_task_says_what_is_lost(string language, string loss)
    {
        using var worker = await BeginAsync(language, "compare");
        await worker.WakeAsync();

        (await worker.WaitAsync()).ShouldBe("same");
        var seen = worker.Effects[^1];
        worker.Effects.ShouldBe(["fail", "deep", seen, seen]);
        seen.ShouldContain("invalid-json");
        (await node.GetWarningsAsync(worker.Id)).ShouldHaveSingleItem().ShouldContain(loss);
    }

    [TheoryIf(Needs)]
    [MemberData(nameof(Languages))]
    public async Task A_failure_to_which_the_code_has_reacted_stays_when_a_replay_fails_right_after_it(string language)
    {
        using var worker = await BeginAsync(language, "react");
        await worker.WakeAsync();

        (await worker.WaitAsync()).ShouldBe("invoice");
        worker.Effects.ShouldBe(["card", "invoice", "database", "database"]);
    }

    [TheoryIf(Needs)]
    [MemberData(nameof(Languages))]
    public async Task A_call_that_nothing_awaits_holds_the_task_until_an_operator_accepts_it(string language)
    {
        using var worker = await BeginAsync(language, "forget");
        (await worker.WaitAsync()).ShouldStartWith("held: The function has returned without waiting for the call 'wait'");

        await node.SendAsync($"/v1/tasks/{worker.Id}/retry", new { reuse = true });

        $"{(await node.WaitAsync(worker.Id))["result"]}".ShouldBe("done");
    }

    [TheoryIf(Needs)]
    [MemberData(nameof(Languages))]
    public async Task A_failure_that_nothing_awaits_fails_the_task(string language)
    {
        using var worker = await BeginAsync(language, "ignore");
        await Wait.UntilAsync(() => node.GetSubTasksAsync(worker.Id), calls => calls.Exists(call => $"{call["state"]}" == "failed"));
        await node.SendAsync($"/v1/signals/go/{worker.Id}", "null");

        (await worker.WaitAsync()).ShouldStartWith("sub-task-failed");
    }

    [TheoryIf(Needs)]
    [InlineData("python", "threads", "invalid-request: Another thread has begun a step")]
    [InlineData("javascript", "each", "held: The function has returned without waiting for the step 'charge'")]
    [InlineData("javascript", "stray", "stray: Nobody awaits this.")]
    [InlineData("javascript", "later", "caught")]
    public async Task Work_beside_the_function_neither_ends_the_worker_nor_passes_as_success(string language, string name, string outcome)
    {
        using var worker = await BeginAsync(language, name);

        (await worker.WaitAsync()).ShouldStartWith(outcome);
        worker.Process.HasExited.ShouldBeFalse();
    }

    [FactIf(Needs)]
    public async Task A_failing_attempt_waits_for_its_running_steps()
    {
        using var worker = await BeginAsync("javascript", "siblings");

        (await worker.WaitAsync()).ShouldBe("done");
        worker.Effects.ShouldBe(["charge", "stock", "stock"]);
    }

    [TheoryIf(Needs)]
    [InlineData("race")]
    [InlineData("overtake")]
    public async Task A_race_of_promises_has_the_same_winner_in_a_replay(string name)
    {
        using var worker = await BeginAsync("javascript", name);
        await worker.WakeAsync();

        (await worker.WaitAsync()).ShouldBe("fast");
    }

    [FactIf(Needs)]
    public async Task A_step_that_has_lost_to_a_timeout_does_not_delay_the_result_and_the_task_says_so()
    {
        using var worker = await BeginAsync("javascript", "expire");

        (await worker.WaitAsync()).ShouldBe("too slow");
        (await node.GetWarningsAsync(worker.Id)).ShouldHaveSingleItem().ShouldContain("before it had the outcome of the step 'hang'");
    }

    [FactIf(Needs)]
    public async Task Equal_questions_in_no_fixed_order_hold_the_task_before_the_second_one_and_lose_no_running_step()
    {
        using var worker = await BeginAsync("javascript", "draw");
        (await worker.WaitAsync()).ShouldStartWith("held: Parallel branches use the same question 'ask-person'");
        (await node.GetSubTasksAsync(worker.Id)).Count.ShouldBeLessThan(2);

        // In this run, the branches may arrive one after the other, so the node has to remember the doubt.
        var attempt = await node.UntilAsleepAsync(worker.Id);
        await node.SendAsync($"/v1/tasks/{worker.Id}/retry", new { });
        await node.UntilAsleepAsync(worker.Id, after: attempt);
        (await worker.WaitAsync()).ShouldEndWith("(uses-ambiguous)");

        await node.SendAsync($"/v1/tasks/{worker.Id}/retry", new { reuse = true, confirm = true });

        await Wait.UntilAsync(() => node.GetSubTasksAsync(worker.Id), questions => questions.Count == 2);
        worker.Effects.ShouldBe(["pack"]);
    }

    [FactIf(Needs)]
    public async Task Equal_uses_in_a_fixed_order_need_no_keys()
    {
        using var worker = await BeginAsync("javascript", "remind");

        (await worker.WaitAsync()).ShouldBe("done");
        (await node.GetWarningsAsync(worker.Id)).ShouldBeEmpty();
    }

    private async Task<HabitWorker> BeginAsync(string language, string name)
    {
        var worker = new HabitWorker(node, language);
        await worker.BeginAsync(name);
        return worker;
    }

    public sealed class Node : WorkerNode
    {
        protected override (string Key, string Value)[] MoreSettings => [("AgentNet:Tasks:ChangedCalls", "hold")];
    }
}
