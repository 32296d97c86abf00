using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Rules.Tests.Tasks;

public sealed class WarningTests : TaskQueueTest
{
    public WarningTests()
    {
        Register("greeter-1", "node-a");
        Check();
    }

    private IList<WarningCount> Warnings => Queue.GetStatistics().Totals.Warnings;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Warnings_are_counted_by_their_code_and_outlive_the_coordinator(bool fromSnapshot)
    {
        Warn("1", "call-changed");
        Warn("2", "step-name-reused");
        Warn("3", "call-changed");

        TakeOver(fromSnapshot);

        Warnings.Select(warning => $"{warning.Count} {warning.Code} {warning.TaskId}: {warning.Message}")
            .ShouldBe(["1 step-name-reused 2: Correct 2.", "2 call-changed 3: Correct 3."]);
    }

    [Fact]
    public void Each_capability_has_its_own_count()
    {
        var statistics = new TaskStatistics();
        foreach (var capability in (string[])["order", "refund", "order"])
            statistics.Count(new TaskEvent { Step = StepOf("1", "call-changed") }, new OpenTask(new TaskInfo { Request = Task("1", capability) }));

        statistics.Totals.Warnings.Select(warning => $"{warning.Count} {warning.Capability}").ShouldBe(["1 refund", "2 order"]);
    }

    [Fact]
    public void A_warning_is_forgotten_a_day_after_its_last_time()
    {
        Complete(Warn("1", "call-changed"));
        Clock.Advance(TimeSpan.FromHours(23));
        Complete(Warn("2", "step-name-reused"));
        Clock.Advance(TimeSpan.FromHours(1));
        Submit("3");

        Warnings.ShouldHaveSingleItem().Code.ShouldBe("step-name-reused");
    }

    [Fact]
    public void Only_the_most_recent_warnings_are_kept()
    {
        for (var number = 1; number <= 60; number++) Warn($"{number}", $"code-{number}");

        (Warnings.Count, Warnings[0].Code).ShouldBe((50, "code-11"));
    }

    [Fact]
    public void A_warning_notes_that_its_task_was_held()
    {
        var statistics = new TaskStatistics();
        statistics.Count(new TaskEvent { TaskId = "1", Step = StepOf("1", "call-changed") });
        statistics.Count(new TaskEvent { TaskId = "2", Step = StepOf("1", "history-long") });
        statistics.Count(new TaskEvent { TaskId = "1", Step = StepOf("another step", "step-name-reused") });
        var hold = new Problem(Problem.Held, "Other words.") { Attached = new ProblemReason { HeldFor = "call-changed" } };
        statistics.Count(new TaskEvent { TaskId = "1", AttemptEnded = new AttemptEnded { Problem = hold } });

        statistics.Totals.Warnings.Select(warning => warning.WasHeld).ShouldBe([true, false, false]);
    }

    [Fact]
    public void A_warning_is_no_use_of_a_language_model()
    {
        Warn("1", "call-changed");

        Queue.OpenTasks.Single().Info.Usage.ShouldBeNull();
    }

    [Fact]
    public void Failed_functions_are_counted_for_a_day_although_their_tasks_complete()
    {
        foreach (var id in (string[])["1", "2"])
        {
            Submit(id);
            var attempt = TakeAttempt();
            Queue.Record(new RecordStep { Attempt = attempt, Step = new TaskStep { Name = "function 0.0", What = "pay", EndedAt = Now, Failed = true } });
            Complete(attempt);
        }

        TakeOver(fromSnapshot: true);

        Queue.GetStatistics().FailedFunctions.Select(function => $"{function.Count} {function.Code} {function.TaskId}").ShouldBe(["2 pay 2"]);
        Clock.Advance(TimeSpan.FromHours(25));
        Queue.GetStatistics().FailedFunctions.ShouldBeEmpty();
    }

    private AttemptId Warn(string id, string code)
    {
        Submit(id);
        var attempt = TakeAttempt();
        Queue.Record(new RecordStep { Attempt = attempt, Step = StepOf(id, code) });
        return attempt;
    }

    private TaskStep StepOf(string id, string code) => TaskStep.OfWarning(new Problem(code, $"Correct {id}."), "charge", Now);
}
