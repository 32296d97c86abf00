using AgentNet.Messages;
using AgentNet.Rules.Tests.Tasks;
using static AgentNet.Messages.ModelOutcome.Types;

namespace AgentNet.Rules.Tests.Outages;

/// <summary>Each attempt sends one request of 1,000 tokens, which the model answers or fails at once.</summary>
public sealed class ModelWaitTests : TaskQueueTest
{
    private readonly ModelRoute _model = new() { Key = "large", Name = "default" };
    private readonly List<(double Second, string Task)> _requests = [];
    private readonly long _start;
    private Func<string, ModelResult> _answer = _ => ModelResult.Answered;
    private long _retryAfter;

    public ModelWaitTests()
    {
        Register("greeter-1", "node-a");
        Check();
        _start = Now;
    }

    private double Second => (Now - _start) / 1000.0;

    [Theory]
    [InlineData(ModelResult.Unavailable, 1)]
    [InlineData(ModelResult.Unavailable, 200)]
    [InlineData(ModelResult.Limited, 200)]
    [InlineData(ModelResult.Failed, 200)]
    public void Tasks_without_retries_outlast_ten_minutes_of_failures(ModelResult failure, int count)
    {
        _answer = _ => failure;
        var ids = SubmitMany(count);
        Work(600);
        _requests.Count.ShouldBeInRange(20, 70);
        Queue.ExplainWait(ids[^1]).ShouldNotBeNull().ShouldContain("'default'");
        Queue.GetStatistics().Models.ShouldHaveSingleItem().Waiting.ShouldBe(count);

        _answer = _ => ModelResult.Answered;
        Work(60);

        ids.ShouldAllBe(id => StateOf(id) == TaskState.Completed);
        Queue.GetStatistics().Models.Single().ShouldBe(new ModelState { Name = "default" });
    }

    [Fact]
    public void One_probe_runs_at_a_time_and_the_rate_grows_after_it()
    {
        Open(200);
        Pass(10);
        var probe = TakeAttempt();
        Reserve(probe).IsProbe.ShouldBeTrue();
        Pass(60);
        Started().ShouldBeEmpty();

        Queue.Reserve(new ReserveBudget { Attempt = probe, Model = _model, IsAnswering = true });
        var closedAt = Second;
        Work(20);

        CountBetween(closedAt, closedAt + 5).ShouldBeInRange(8, 15);
        CountBetween(closedAt + 15, closedAt + 20).ShouldBeGreaterThan(40);
    }

    [Fact]
    public void A_probe_that_is_cancelled_makes_room_for_the_next()
    {
        Open(5);
        Pass(10);
        var probe = TakeAttempt();
        Reserve(probe);

        Queue.Cancel(new CancelTasks { TaskId = probe.TaskId });
        Pass(0.5);

        Reserve(TakeAttempt()).IsProbe.ShouldBeTrue();
    }

    [Theory]
    [InlineData(null)]
    [InlineData(true)]
    [InlineData(false)]
    public void One_Retry_After_holds_all_tasks_also_after_a_failover(bool? fromSnapshot)
    {
        (_answer, _retryAfter) = (_ => ModelResult.Limited, 30_000);
        var ids = SubmitMany(50);
        Work(1);
        _answer = _ => ModelResult.Answered;
        if (fromSnapshot is not null) TakeOver(fromSnapshot.Value);

        Work(60);

        CountBetween(0, 30).ShouldBe(1);
        CountBetween(30, 32).ShouldBeInRange(1, 7);
        ids.ShouldAllBe(id => StateOf(id) == TaskState.Completed);
    }

    [Fact]
    public void A_request_that_always_gets_a_500_fails_by_its_retries_and_holds_no_other()
    {
        _answer = id => id == "poison" ? ModelResult.Failed : ModelResult.Answered;
        Submit("poison");
        Work(30);
        (StateOf("poison"), _requests.Count).ShouldBe((TaskState.Failed, 5));

        var ids = SubmitMany(100);
        Work(0.5);

        ids.ShouldAllBe(id => StateOf(id) == TaskState.Completed);
    }

    [Fact]
    public void Many_such_requests_cannot_keep_the_breaker_open()
    {
        _answer = id => id == "healthy" ? ModelResult.Answered : ModelResult.Failed;
        SubmitMany(10);
        Work(300);

        Submit("healthy");
        Work(11);

        StateOf("healthy").ShouldBe(TaskState.Completed);
    }

    [Fact]
    public void A_request_that_always_gets_a_429_holds_the_others_only_once_and_ends()
    {
        Options.MaxModelWait = TimeSpan.FromMinutes(10);
        (_answer, _retryAfter) = (id => id == "huge" ? ModelResult.Limited : ModelResult.Answered, 60_000);
        Submit("huge");
        Work(70);

        Submit("small");
        Work(1);
        StateOf("small").ShouldBe(TaskState.Completed);

        Work(600);
        EndOf("huge")!.Problem.Code.ShouldBe("model-failed");
    }

    [Fact]
    public void A_wrong_key_is_no_outage()
    {
        _answer = _ => ModelResult.Refused;
        var ids = SubmitMany(20);

        Work(0.5);

        ids.ShouldAllBe(id => StateOf(id) == TaskState.Failed);
    }

    [Fact]
    public void A_wait_ends_at_a_deadline_a_cancel_or_the_longest_wait()
    {
        Options.MaxModelWait = TimeSpan.FromMinutes(10);
        var ids = Open(20);
        _answer = _ => ModelResult.Unavailable;
        Submit("late", configure: task => task.Deadline = Now + 5_000);
        Work(6);
        Queue.Cancel(new CancelTasks { TaskId = ids[0] });
        (StateOf("late"), StateOf(ids[0])).ShouldBe((TaskState.TimedOut, TaskState.Cancelled));
        EndOf("late")!.Problem.Message.ShouldContain("is down");

        Work(590);
        StateOf(ids[1]).ShouldBe(TaskState.Pending);
        Work(10);

        ids.Skip(1).ShouldAllBe(id => EndOf(id)!.Problem.Code == "model-failed");
    }

    [Fact]
    public void A_quota_is_used_but_never_exceeded_and_a_chat_passes_the_backlog()
    {
        _model.TokensPerMinute = 60_000;
        var ids = SubmitMany(250);
        Work(100);
        Queue.ExplainWait(ids[^1]).ShouldNotBeNull().ShouldContain("60,000 tokens a minute");

        Submit(Message("chat"));
        Queue.ChangePriority(new ChangePriority { TaskId = ids[^1], Priority = 9 });
        Work(0.5);
        StateOf("chat").ShouldBe(TaskState.Completed);
        Work(12);
        StateOf(ids[^1]).ShouldBe(TaskState.Completed);

        Work(200);
        ids.ShouldAllBe(id => StateOf(id) == TaskState.Completed);
        _requests.Max(first => CountBetween(first.Second, first.Second + 60)).ShouldBeInRange(50, 60);
    }

    [Fact]
    public void Tokens_from_the_cache_leave_room_in_the_quota_if_the_provider_does_not_count_them()
    {
        (_model.TokensPerMinute, _model.HasFreeCacheReads) = (60_000, true);
        SubmitMany(250);

        Work(120);

        CountBetween(60, 120).ShouldBeInRange(95, 120);
    }

    [Fact]
    public void A_request_above_the_whole_quota_gets_an_empty_minute()
    {
        _model.TokensPerMinute = 800;
        SubmitMany(2);

        Work(70);

        _requests.Select(request => request.Second).ShouldBe([0, 61], tolerance: 1);
    }

    [Fact]
    public void Tenants_take_turns_in_the_line()
    {
        Open(100);
        Submit("acme~1");
        Work(0.5);

        Work(12);

        StateOf("acme~1").ShouldBe(TaskState.Completed);
        StateOf("100").ShouldBe(TaskState.Pending);
    }

    [Fact]
    public void Chats_that_wait_keep_their_order_hold_no_place_and_are_limited_by_their_callers()
    {
        Options.MaxExchangesPerNode = 2;
        Open(20);
        _answer = _ => ModelResult.Unavailable;
        var accepted = new List<string>();
        for (var number = 0; number < 20; number++)
        {
            var message = Message($"chat-{number}", $"greeter@{number / 2}");
            if (Queue.Admit(new AdmitExchange { Task = message }) is Problem) continue;

            Queue.Submit(new SubmitTasks { Tasks = { message }, IsAdmitted = true }, out _);
            accepted.Add(message.Id);
            Work(3);
        }

        accepted.Count.ShouldBe(8);
        _answer = _ => ModelResult.Answered;
        _requests.Clear();
        Work(30);

        var order = _requests.ConvertAll(request => request.Task);
        order.Take(9).Intersect(accepted).Count().ShouldBe(8);
        accepted.Chunk(2).ShouldAllBe(turns => order.IndexOf(turns[0]) < order.IndexOf(turns[1]));
    }

    private static TaskRequest Message(string id, string agent = "greeter@ada") =>
        Task(id, configure: task => (task.Agent, task.Input) = (agent, new Payload { ContentType = Payload.MessagesType }));

    private List<string> SubmitMany(int count) =>
        [.. Enumerable.Range(1, count).Select(number => Submit($"{number}", configure: task => task.MaxRetries = 0).Id)];

    /// <summary>Opens the breaker with a backlog. The next probe succeeds.</summary>
    private List<string> Open(int count)
    {
        _answer = _ => ModelResult.Unavailable;
        var ids = SubmitMany(count);
        Work(0.5);
        _answer = _ => ModelResult.Answered;
        return ids;
    }

    private int CountBetween(double from, double until) => _requests.Count(request => request.Second >= from && request.Second < until);

    private void Work(double seconds)
    {
        for (var end = Second + seconds; Second < end; Pass(0.5))
            while (TakeAttempts() is { Count: > 0 } attempts) attempts.ForEach(Run);
    }

    private BudgetReserved Reserve(AttemptId attempt) => (BudgetReserved)Queue.Reserve(new ReserveBudget
    {
        Attempt = attempt, Model = _model, AnyLength = true, Step = new TaskStep { Name = "model 1", Usage = new Usage { InputTokens = 500 } },
    });

    private void Run(AttemptId attempt)
    {
        var reserved = Reserve(attempt);
        var (result, delay) = (ModelResult.Unknown, reserved.Delay);
        if (delay is null)
        {
            _requests.Add((Second, attempt.TaskId));
            result = _answer(attempt.TaskId);
            var usage = result == ModelResult.Answered ? new Usage { InputTokens = 500, CachedTokens = 500, OutputTokens = 500 } : new Usage();
            delay = Queue.Record(new RecordStep
            {
                Attempt = attempt,
                IsReserved = true,
                Step = new TaskStep { Name = "model 1", StartedAt = Now, EndedAt = Now, Usage = usage },
                Outcome = new ModelOutcome { Model = _model, Result = result, RetryAfter = _retryAfter, CountedTokens = reserved.CountedTokens },
            }).Delay;
        }

        var wait = new ModelWait { Models = { _model }, InputTokens = 500 };
        if (delay is not null) Queue.Complete(new AttemptResult { Attempt = attempt, Node = "node-a", RetryAfter = 1, ModelWait = wait });
        else if (result == ModelResult.Answered) Complete(attempt);
        else Fail(attempt, permanent: result == ModelResult.Refused);
    }
}
