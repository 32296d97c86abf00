using AgentNet.Messages;

namespace AgentNet.Rules.Tests.Tasks;

public sealed class BudgetTests : TaskQueueTest
{
    public BudgetTests()
    {
        Register("greeter-1", "node-a");
        Check();
    }

    [Fact]
    public void All_who_work_for_a_task_share_its_budget()
    {
        Submit("1", configure: task => task.Budget = new Budget { Tokens = 1000 });
        Submit("1.a", configure: task => task.ParentId = "1");
        Submit("1.b", configure: task => task.ParentId = "1");
        var attempts = TakeAttempts();

        Reserve(attempts[1], input: 100, output: 500).OutputTokens.ShouldBe(500);
        Reserve(attempts[2], input: 100, output: 500).ShouldBe(new BudgetReserved { OutputTokens = 300, NearlyUsed = true });
        Reserve(attempts[0], input: 100, output: 500).TaskId.ShouldBe("1");

        // It has taken less than was reserved.
        Record(attempts[1], input: 100, output: 100);
        TakeOver(fromSnapshot: true);
        Reserve(attempts[0], input: 100, output: 500).OutputTokens.ShouldBe(300);
    }

    [Fact]
    public void The_first_reservation_tells_readers_where_the_attempt_runs()
    {
        Submit("1");
        var attempt = TakeAttempt();

        foreach (var step in (string[])["model 1", "model 2"])
            Queue.Reserve(new ReserveBudget { Attempt = attempt, Node = "node-b", Step = new TaskStep { Name = step, Usage = new Usage() } });

        Journal.Single(happened => happened.Started is not null).Started.Node.ShouldBe("node-b");
    }

    [Fact]
    public void A_repeated_request_counts_once()
    {
        Submit("1", configure: task => task.Budget = new Budget { Tokens = 1000 });
        var attempt = TakeAttempt();

        for (var time = 0; time < 2; time++) Reserve(attempt, input: 100, output: 500).OutputTokens.ShouldBe(500);
        for (var time = 0; time < 2; time++) Record(attempt, input: 100, output: 400);
        for (var time = 0; time < 2; time++) Queue.Extend(new ExtendBudget { TaskId = "1", Extensions = 1 });

        var info = Queue.FindOpen("1")!.Info;
        (info.Usage.Tokens, info.BudgetExtensions).ShouldBe((500, 1));
    }

    [Fact]
    public void Time_and_money_may_be_limited_too()
    {
        Submit("1", configure: task => task.Budget = new Budget { Time = 10_000, Cost = 1 });
        var attempt = TakeAttempt();

        Reserve(attempt, input: 100, output: 500, price: 0.01).OutputTokens.ShouldBe(100);
        Record(attempt, input: 100, output: 10);
        Pass(seconds: 11);

        Reserve(attempt, input: 100, output: 500, step: "model 2").OutputTokens.ShouldBe(0);
    }

    [Fact]
    public void Tasks_stand_no_deeper_than_they_may()
    {
        Submit("1", configure: task => task.Budget = new Budget { Depth = 1 });
        Submit("1.a", configure: task => task.ParentId = "1");

        Refuse(Task("1.a.b", configure: task => task.ParentId = "1.a")).ShouldBe("budget-exceeded");
    }

    [Fact]
    public void An_answer_of_any_length_leaves_something_for_others()
    {
        Submit("1", configure: task => task.Budget = new Budget { Tokens = 40_100 });
        Submit("1.a", configure: task => task.ParentId = "1");
        var attempts = TakeAttempts();

        Reserve(attempts[0], input: 100, output: 4096, anyLength: true).OutputTokens.ShouldBe(20_000);
        Reserve(attempts[1], input: 0, output: 4096, anyLength: true).OutputTokens.ShouldBe(10_000);
        Reserve(attempts[1], input: 0, output: 4096, anyLength: true, step: "model 2").OutputTokens.ShouldBe(5_000);
        Reserve(attempts[1], input: 0, output: 4096, anyLength: true, step: "model 3").OutputTokens.ShouldBe(4096);
    }

    [Fact]
    public void A_budget_without_tokens_does_not_limit_an_answer()
    {
        Submit("1", configure: task => task.Budget = new Budget { Time = 10_000 });
        var attempt = TakeAttempt();

        for (var time = 0; time < 2; time++) Reserve(attempt, input: 100, output: 4096, anyLength: true).OutputTokens.ShouldBe(int.MaxValue);

        // If its node dies now.
        Queue.FindOpen("1")!.Info.Usage.Tokens.ShouldBe(4196);
    }

    [Theory]
    [InlineData(0, 4)]
    [InlineData(6, 6)]
    public void Agents_that_hand_work_to_each_other_come_to_an_end(int budget, int deepest)
    {
        Options.MaxDepth = 4;
        Submit("0", configure: task => task.Budget = budget == 0 ? null : new Budget { Depth = budget });
        for (var depth = 1; depth <= deepest; depth++) Submit($"{depth}", configure: task => task.ParentId = $"{depth - 1}");

        Refuse(Task("more", configure: task => task.ParentId = $"{deepest}")).ShouldBe(budget == 0 ? "too-deep" : "budget-exceeded");
    }

    private BudgetReserved Reserve(AttemptId attempt, long input, long output, double price = 0, string step = "model 1", bool anyLength = false) => (BudgetReserved)Queue.Reserve(new ReserveBudget
    {
        Attempt = attempt,
        AnyLength = anyLength,
        OutputPrice = price,
        Step = new TaskStep { Name = step, Usage = new Usage { InputTokens = input, OutputTokens = output } },
    });

    private void Record(AttemptId attempt, long input, long output) => Queue.Record(new RecordStep
    {
        Attempt = attempt,
        Step = new TaskStep { Name = "model 1", EndedAt = 1, Usage = new Usage { InputTokens = input, OutputTokens = output } },
    });
}
