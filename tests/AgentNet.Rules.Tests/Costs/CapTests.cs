using AgentNet.Caps;
using AgentNet.Messages;

namespace AgentNet.Rules.Tests.Costs;

public sealed class CapTests
{
    [Fact]
    public void Concurrent_requests_stay_within_the_cap_of_each_day_over_failovers_and_lost_nodes()
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            var rig = new CoordinatorRig(random.Next(5, 200), new CapOptions { For = "person", Tokens = 3000, Per = "day" });
            var running = new List<(string Id, long Granted)>();
            for (var number = 0; number < 150; number++)
            {
                if (number == 75) rig.Clock.Advance(TimeSpan.FromHours(12));
                rig.Submit($"t{number}", "ada");
                if (rig.Reserve($"t{number}", input: 100, output: 400).OutputTokens is > 0 and var granted) running.Add(($"t{number}", granted));
                if (random.Next(5) == 0) rig.Store();
                if (random.Next(10) == 0) rig.FailOver();
                if (running.Count == 0 || random.Next(2) == 0) continue;

                var ending = running[random.Next(running.Count)];
                running.Remove(ending);
                if (random.Next(8) > 0) rig.Report(ending.Id, 100 + random.Next((int)ending.Granted + 1));
                rig.Complete(ending.Id);
            }

            running.ForEach(ending => rig.Complete(ending.Id));
            rig.Store();
            var days = rig.Stored.GroupBy(change => change.Use.Day).Select(day => day.Sum(change => change.Use.Step.Usage.Tokens)).ToList();
            days.Count.ShouldBe(2);
            days.ShouldAllBe(tokens => tokens > 2800 && tokens <= 3000, $"seed {seed}");
        }
    }

    [Fact]
    public void A_request_waits_for_running_ones_and_is_refused_only_by_what_is_used()
    {
        var rig = new CoordinatorRig(caps: new CapOptions { For = "tenant", Tokens = 1000, Per = "month", Except = ["big"] });
        foreach (var id in (string[])["acme~a", "acme~b", "acme~c", "other~a", "big~a", "a"]) rig.Submit(id);

        rig.Reserve("acme~a", 100, 800).OutputTokens.ShouldBe(800);
        rig.Reserve("acme~b", 100, 800).IsBusy.ShouldBeTrue();
        rig.Report("acme~a", 200);
        rig.Loop.Tasks.GetStatistics().Caps.ShouldBeEmpty();
        rig.Reserve("acme~b", 100, 800).OutputTokens.ShouldBe(700);
        rig.Report("acme~b", 700);

        rig.Loop.Tasks.Spending.TakeWarnings(rig.Loop.Tasks.Now).ShouldHaveSingleItem().Message.ShouldStartWith("Tenant 'acme' has used 90 %");
        rig.Loop.Tasks.Spending.TakeWarnings(rig.Loop.Tasks.Now).ShouldBeEmpty();
        rig.Reserve("acme~c", 100, 800).Refusal.Message.ShouldEndWith("Try again after 2027-01-01 00:00 UTC.");
        ((string[])["other~a", "big~a", "a"]).Select(id => rig.Reserve(id, 100, 5000).OutputTokens).ShouldBe([900, 5000, 5000]);
    }

    [Fact]
    public void A_node_that_dies_with_many_requests_takes_at_most_half_of_the_rest_along()
    {
        var rig = new CoordinatorRig(caps: new CapOptions { For = "person", Tokens = 10_000, Per = "day" });
        var ids = Enumerable.Range(0, 200).Select(number => $"t{number}").ToList();
        ids.ForEach(id => rig.Submit(id, "ada"));

        var running = ids.FindAll(id => !rig.Reserve(id, input: 20, output: 180).IsBusy);
        running.ForEach(rig.Complete);
        rig.Store();

        (running.Count, rig.UnconfirmedTokens).ShouldBe((25, 5000));
        rig.Reserve(ids[^1], input: 20, output: 180).OutputTokens.ShouldBe(180);
    }

    [Theory]
    [InlineData(44_001, "Try again in 45 s.", 45)]
    [InlineData(3_590_000, "Try again after 2026-12-30 13:00 UTC.", 3600)]
    public void A_refusal_says_when_to_try_again(long milliseconds, string advice, long seconds)
    {
        var now = new DateTimeOffset(2026, 12, 30, 12, 0, 0, TimeSpan.Zero);

        RetryAdvice.Write(now.ToUnixTimeMilliseconds() + milliseconds, now.ToUnixTimeMilliseconds()).ShouldBe(advice);
        RetryAdvice.ReadSeconds(new Problem("rate-limited", $"Too many. {advice}"), now).ShouldBe(seconds);
    }

    [Fact]
    public void The_next_coordinator_learns_an_extension_from_its_answered_question()
    {
        var rig = new CoordinatorRig(caps: new CapOptions { For = "tenant", Tokens = 1000, Per = "day", AtLimit = "ask" });
        rig.Submit("acme~a");
        rig.Reserve("acme~a", 100, 900);
        rig.Report("acme~a", 1000);
        var question = rig.Reserve("acme~a", 100, 900, "next").Question;

        rig.FailOver();

        question.Id.ShouldStartWith("cap-");
        rig.Reserve("acme~a", 100, 900, "next").Question.ShouldBe(question);
        Approve("next").OutputTokens.ShouldBe(900);
        rig.Report("acme~a", 1000, "next");
        Approve("last").Question.Id.ShouldEndWith("-2");

        BudgetReserved Approve(string name) => (BudgetReserved)rig.Ask(new ReserveBudget
        {
            Attempt = rig.Started["acme~a"], ApprovedQuestion = question.Id,
            Step = new TaskStep { Name = name, Usage = new Usage { InputTokens = 100, OutputTokens = 900 } },
        });
    }

    [Theory]
    [InlineData(1)]
    [InlineData(int.MaxValue)]
    public void A_rate_holds_in_any_minute_and_over_a_failover(int eventsPerSnapshot)
    {
        var rig = new CoordinatorRig(eventsPerSnapshot, new CapOptions { For = "person", Tasks = 2, Per = "minute" });
        rig.Clock.Advance(TimeSpan.FromSeconds(50));
        rig.Submit("a", "ada");
        rig.Clock.Advance(TimeSpan.FromSeconds(5));
        rig.Submit("b", "ada");
        rig.Clock.Advance(TimeSpan.FromSeconds(10));

        rig.FailOver();

        rig.Submit("c", "ada").ShouldBe(new Problem("rate-limited", "The limit 'cap0' allows 2 requests each minute. Try again in 45 s."));
        rig.Submit("b", "ada").ShouldBeOfType<TasksSubmitted>();
        rig.Submit("sub", "ada", request => request.ParentId = "a").ShouldBeOfType<TasksSubmitted>();
        rig.Submit("acme~c", "ada").ShouldBeOfType<TasksSubmitted>();
        rig.Clock.Advance(TimeSpan.FromSeconds(45));
        rig.Submit("c", "ada").ShouldBeOfType<TasksSubmitted>();
        rig.Submit("d", "ada").ShouldBeOfType<Problem>();
    }

    [Fact]
    public void Tasks_above_a_rate_wait_for_their_turn()
    {
        var rig = new CoordinatorRig(caps: new CapOptions { For = "label", Label = "site", Tasks = 2, Per = "minute", AtLimit = "wait" });
        foreach (var id in (string[])["a", "b", "c", "d", "e"]) rig.Submit(id, "", request => request.Labels.Add("site=example.com"));
        rig.Submit("other", "", request => request.Labels.Add("site=example.org"));

        rig.FailOver();

        rig.Started.Keys.ShouldBe(["a", "b", "other"]);
        rig.Loop.Tasks.ExplainWait("c")!.ShouldContain("AgentNet:Caps:cap0:Tasks");
        rig.Clock.Advance(TimeSpan.FromMinutes(1));
        rig.Check();
        rig.Started.Keys.ShouldBe(["a", "b", "other", "c", "d"]);
    }

    [Fact]
    public void Tasks_of_a_person_run_one_after_the_other_and_never_block_others()
    {
        var rig = new CoordinatorRig(caps: new CapOptions { For = "person", Running = 1, AtLimit = "wait" });
        foreach (var id in (string[])["a", "b", "c", "d"]) rig.Submit(id, "ada");
        rig.Submit("bob", "bob");
        rig.Submit("sub", "ada", request => request.ParentId = "a");

        rig.FailOver();

        rig.Started.Keys.ShouldBe(["a", "bob", "sub"]);
        rig.Ask(new CancelTasks { TaskId = "b" });
        rig.Complete("a");
        rig.Started.Keys.ShouldBe(["a", "bob", "sub", "c"]);
        rig.Loop.Tasks.ExplainWait("d")!.ShouldContain("AgentNet:Caps:cap0:Running");
        rig.Ask(new AttemptResult { Attempt = rig.Started["c"], Sleeps = true, RetryAfter = 60_000, Node = "node-a" });
        rig.Started.Keys.ShouldContain("d");
    }

    [Fact]
    public void A_second_task_is_refused_while_the_first_runs()
    {
        var rig = new CoordinatorRig(caps: new CapOptions { For = "person", Running = 1, Capability = "chat" });
        rig.Submit("a", "ada");

        rig.Submit("b", "ada").ShouldBeOfType<Problem>().Code.ShouldBe("rate-limited");
        rig.Submit("c", "ada", request => request.Capability = "other").ShouldBeOfType<TasksSubmitted>();
        rig.Complete("a");
        rig.Submit("b", "ada").ShouldBeOfType<TasksSubmitted>();
    }
}
