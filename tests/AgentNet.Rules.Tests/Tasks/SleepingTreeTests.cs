using AgentNet.Balancing;
using AgentNet.Messages;
using AgentNet.Tasks;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Rules.Tests.Tasks;

/// <summary>A coordinator with a journal and a store. An order waits for a payment, which sleeps, and for a question.</summary>
public sealed class SleepingTreeTests
{
    private const long Day = 24 * 60 * 60 * 1000;

    private readonly FakeTimeProvider _clock = new();
    private readonly TaskOptions _options = new();
    private readonly List<byte[]> _journal = [];
    private readonly Dictionary<string, AttemptId> _started = [];
    private readonly Dictionary<long, TaskInfo> _rows = [];
    private readonly HashSet<long> _signalled = [];
    private KnownAgents _agents = new(new RegisteredAgent { Id = "shop-1", Name = "shop", Node = "a", Capabilities = { "work" }, MaxConcurrency = 1000 });
    private CoordinatorLoop _loop = null!;
    private long _storedTurn;
    private bool _knowsAgents = true;

    public SleepingTreeTests() => FailOver();

    private long Now => _clock.GetUtcNow().ToUnixTimeMilliseconds();

    private IEnumerable<string> InMemory => _loop.Tasks.OpenTasks.Select(task => task.Id).Order();

    [Fact]
    public void A_tree_that_sleeps_leaves_memory_and_makes_room_and_its_question_is_still_counted()
    {
        _options.MaxOpen = 3;
        PutToSleep();
        FailOver();

        InMemory.ShouldBeEmpty();
        var statistics = _loop.Tasks.GetStatistics();
        (statistics.Sleeping, statistics.Pending, statistics.Capabilities.Single(work => work.Name == "ask-person").Queued).ShouldBe((3, 0, 1));
        Submit("other");
    }

    [Fact]
    public void A_tree_stays_in_memory_until_the_store_has_the_format_for_it()
    {
        PutToSleep(mayLeave: false);

        InMemory.ShouldBe(["order", "payment", "question"]);
    }

    [Theory]
    [InlineData("time", "payment", false)]
    [InlineData("time", "payment", true)]
    [InlineData("signal", "payment", false)]
    [InlineData("signal", "payment", true)]
    [InlineData("answer", "order", false)]
    [InlineData("answer", "order", true)]
    [InlineData("deadline", "order", false)]
    [InlineData("deadline", "order", true)]
    [InlineData("cancel", "order", false)]
    [InlineData("cancel", "order", true)]
    public void What_happens_to_a_sub_task_brings_its_tree_back(string cause, string runs, bool failsOver)
    {
        PutToSleep(deadline: cause == "deadline" ? Now + 1000 : 0);
        if (failsOver) FailOver();

        if (cause == "signal") _signalled.Add(Row("payment").Number);
        if (cause == "answer") Ask(new AnswerQuestion { TaskId = "question" }).ShouldBeOfType<QuestionAnswered>();
        if (cause == "cancel") Ask(new CancelTasks { TaskId = "payment" });
        Pass(cause == "time" ? Day : 1000);

        _loop.Tasks.OpenTasks.Where(task => task.Attempt is not null).ShouldHaveSingleItem().Id.ShouldBe(runs);
        _loop.Tasks.FindOpen("order")!.SubTasks.Count.ShouldBe(runs == "order" ? 1 : 2);
        _rows.Values.ShouldAllBe(row => row.EndedAt > 0);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_cancel_ends_the_whole_tree_also_before_that_is_stored(bool isStored, bool byBatch)
    {
        PutToSleep(stores: isStored);
        FailOver(stores: isStored);

        var cancel = byBatch ? new CancelTasks { BatchId = "orders" } : new CancelTasks { TaskId = "order" };
        Ask(cancel).ShouldBeOfType<TasksCancelled>().Count.ShouldBe(3);

        _loop.Tasks.SleeperCount.ShouldBe(0);
        _rows.Values.Select(row => row.State).ShouldBe([TaskState.Cancelled, TaskState.Cancelled, TaskState.Cancelled]);
    }

    [Fact]
    public void A_command_is_not_lost_when_its_tree_leaves_again_while_the_store_is_read()
    {
        PutToSleep();
        _loop.Receive(new ChangePriority { TaskId = "order", Priority = 9 }, _ => { });
        var first = _loop.BeginLooking()!;
        IMessage? answer = null;
        _loop.Receive(new AnswerQuestion { TaskId = "question" }, reply => answer = reply);
        _loop.FinishLooking(Look(first));

        var second = _loop.BeginLooking()!;
        Write();
        InMemory.ShouldBeEmpty();
        _loop.FinishLooking(Look(second));
        Settle();

        answer.ShouldBeOfType<QuestionAnswered>();
        _loop.Tasks.FindOpen("payment")!.Priority.ShouldBe(9);
    }

    [Fact]
    public void A_task_that_depends_on_a_sub_task_keeps_its_tree_in_memory_until_it_ends()
    {
        PutToSleep();

        Submit("later", task => task.Dependencies.Add("question"));
        InMemory.ShouldBe(["later", "order", "payment", "question"]);

        Ask(new CancelTasks { TaskId = "later" });
        InMemory.ShouldBeEmpty();
    }

    [Fact]
    public void A_held_sub_task_of_a_stored_tree_can_be_released()
    {
        Submit("order");
        Submit("payment", task => task.ParentId = "order");
        Ask(new AttemptResult { Attempt = _started["payment"], Node = "a", Sleeps = true, RetryAfter = Day, Problem = new Problem(Problem.Held, "Why.") });
        Sleep("order", awaits: "payment");
        Row("payment").IsHeld.ShouldBeTrue();

        Ask(new StartTask { TaskId = "payment" }).ShouldBeOfType<TaskStarting>();

        _loop.Tasks.FindOpen("order")!.SubTasks.ShouldHaveSingleItem().Attempt.ShouldNotBeNull();
    }

    [Fact]
    public void A_tree_with_a_turn_of_a_conversation_stays_in_memory()
    {
        Submit("order", task => task.Agent = "shop@ada");
        Submit("question", task => (task.ParentId, task.Capability) = ("order", "ask-person"));
        Sleep("order", awaits: "question");

        InMemory.ShouldBe(["order", "question"]);
    }

    [Fact]
    public void The_time_of_a_parent_stands_still_only_while_its_sub_task_sleeps()
    {
        Submit("order");
        Submit("payment", task => task.ParentId = "order");
        Sleep("payment", time: Day);
        Sleep("order", awaits: "payment");

        Pass(Day);
        _clock.Advance(TimeSpan.FromSeconds(1));

        _loop.Tasks.FindOpen("order")!.Info.WaitedForPersonUntil(Now).ShouldBe(Day);
    }

    [Fact]
    public void A_large_tree_leaves_only_after_it_has_been_unchanged_for_a_while()
    {
        Submit("order");
        var questions = Enumerable.Range(0, 250).Select(number => new TaskRequest { Id = $"q{number}", ParentId = "order", Capability = "ask-person" });
        Ask(new SubmitTasks { Tasks = { questions } });
        Sleep("order", awaits: "q1");

        Pass(1000);
        InMemory.Count().ShouldBe(251);
        Pass(1000);
        InMemory.ShouldBeEmpty();
    }

    [Fact]
    public void A_parent_whose_sub_task_the_database_has_lost_runs_again()
    {
        PutToSleep();
        _rows.Remove(Row("payment").Number);
        _rows.Remove(Row("question").Number);

        Ask(new ChangePriority { TaskId = "order", Priority = 9 });

        _loop.Tasks.FindOpen("order")!.Attempt.ShouldNotBeNull();
    }

    [Fact]
    public void Sub_tasks_are_found_once_in_every_state_before_they_are_stored()
    {
        PutToSleep(stores: false);
        Find(new FindTasks { ParentId = "order" }).ShouldBe(["question Pending", "payment Pending"]);

        _loop.Receive(new AnswerQuestion { TaskId = "question" }, _ => { });
        _loop.FinishLooking(Look(_loop.BeginLooking()!));
        Find(new FindTasks { ParentId = "order" }).ShouldBe(["question Completed", "payment Pending"]);
        Find(new FindTasks { BelowIds = { "order" } }).ShouldBe(["question Completed", "payment Pending"]);
        Find(new FindTasks { Ids = { "question" } }).ShouldBe(["question Completed"]);

        IEnumerable<string> Find(FindTasks query) =>
            ((TasksFound)Ask(new FindTasks(query) { Limit = 10 }, stores: false)).Tasks.Select(task => $"{task.Request.Id} {task.State}");
    }

    [Fact]
    public void A_query_by_state_names_the_rows_that_are_outdated()
    {
        PutToSleep();
        Ask(new AnswerQuestion { TaskId = "question" }, stores: false);

        var found = (TasksFound)Ask(new FindTasks { States = { TaskState.Pending }, Capability = "ask-person", Limit = 10 }, stores: false);

        found.Tasks.ShouldBeEmpty();
        found.OutdatedNumbers.ShouldContain(Row("question").Number);
    }

    [Theory]
    [InlineData("answer")]
    [InlineData("deadline")]
    [InlineData("cancel")]
    public void A_tree_with_a_reported_question_leaves_memory_and_its_end_is_reported_after_a_failover(string cause)
    {
        AddHandler();
        PutToSleep(deadline: cause == "deadline" ? Now + 1000 : 0);
        var asked = _loop.Tasks.OpenTasks.ShouldHaveSingleItem();
        Ask(new AttemptResult { Attempt = _started[asked.Id], Node = "a", Outcome = TaskState.Completed });
        FailOver();
        InMemory.ShouldBeEmpty();

        if (cause == "answer") Ask(new AnswerQuestion { TaskId = "question" });
        if (cause == "cancel") ((TasksCancelled)Ask(new CancelTasks { TaskId = "order" })).Count.ShouldBe(3);
        Pass(1000);
        FailOver();

        _loop.Tasks.OpenTasks.Count(task => task is { Request.Capability: QuestionEvents.Ended, Attempt: not null }).ShouldBe(1);
    }

    [Fact]
    public void The_end_of_a_question_is_written_only_when_the_handlers_are_known()
    {
        PutToSleep(deadline: Now + 1000);
        _knowsAgents = false;
        FailOver();
        var written = _journal.Count;

        Pass(1000);
        _journal.Skip(written).SelectMany(turn => Turn.Read(turn).Events).ShouldNotContain(happened => happened.Ended != null);
        AddHandler();
        _knowsAgents = true;
        Pass(0);

        _loop.Tasks.OpenTasks.Count(task => task.Request.Capability == QuestionEvents.Ended).ShouldBe(1);
    }

    private void AddHandler()
    {
        string[] events = [QuestionEvents.Asked, QuestionEvents.Ended];
        _agents = _agents.With(new RegisteredAgent { Id = "mail-1", Name = "mail", Node = "a", Capabilities = { events }, MaxConcurrency = 9 });
        Pass(0);
    }

    private void PutToSleep(bool mayLeave = true, bool stores = true, long deadline = 0)
    {
        Submit("order", task => task.BatchId = "orders");
        Submit("payment", task => task.ParentId = "order");
        Submit("question", task => (task.ParentId, task.Capability, task.Deadline) = ("order", "ask-person", deadline));
        Sleep("payment", time: Day, mayLeave: mayLeave);
        Sleep("order", awaits: "payment", mayLeave: mayLeave, stores: stores);
    }

    private void Submit(string id, Action<TaskRequest>? configure = null)
    {
        var request = new TaskRequest { Id = id, Capability = "work" };
        configure?.Invoke(request);
        Ask(new SubmitTasks { Tasks = { request }, EndedTasks = { _rows.Values.Select(EndedTask.Of) } }).ShouldBeOfType<TasksSubmitted>();
    }

    private void Sleep(string id, long time = 100 * Day, string? awaits = null, bool mayLeave = true, bool stores = true)
    {
        var result = new AttemptResult { Attempt = _started[id], Node = "a", Sleeps = true, RetryAfter = time, MayLeaveMemory = mayLeave };
        if (awaits is not null) result.AwaitedQuestions.Add(awaits);
        Ask(result, stores);
    }

    private TaskInfo Row(string id) => _rows.Values.Single(row => row.Request.Id == id);

    private IMessage Ask(IMessage command, bool stores = true)
    {
        IMessage? answer = null;
        _loop.Receive(command, reply => answer = reply);
        Settle(stores);
        return answer!;
    }

    private void Pass(long milliseconds, bool stores = true)
    {
        _clock.Advance(TimeSpan.FromMilliseconds(milliseconds));
        _loop.CheckAttempts(["a"], []);
        _loop.LookForSleepers();
        Settle(stores);
    }

    private void FailOver(bool stores = true)
    {
        var queue = new TaskQueue(() => _agents, _options, new StrategyChoice(new BalancingOptions(), [], new Random(1)), _clock, new Random(1))
        {
            KnowsAgents = () => _knowsAgents,
        };
        _loop = new CoordinatorLoop(queue, new UnstoredTasks(_storedTurn), run => _started[run.Task.Id] = run.Attempt);
        foreach (var turn in _journal) _loop.Replay(Turn.Read(turn)).ShouldBeEmpty();
        _loop.Start("a", _journal.Count, lastNumber: 0, clockDifference: 0);
        Pass(0, stores);
    }

    private void Settle(bool stores = true)
    {
        if (_loop.BeginLooking() is { } query) _loop.FinishLooking(Look(query));
        Write();
        if (!stores || _loop.BeginStoring() is not var (turn, tasks)) return;

        foreach (var task in tasks)
        {
            _rows.Remove(task.Number);
            if (!task.IsInMemory) _rows.Add(task.Number, task.Clone());
        }

        _loop.FinishStoring(_storedTurn = turn);
    }

    private void Write()
    {
        while (_loop.NextWrite() is { } write)
        {
            _journal.AddRange(write.Turns.Select(turn => turn.Write()));
            _loop.Finish(write);
        }
    }

    private Sleepers Look(SleeperQuery query)
    {
        var asleep = _rows.Values.Where(row => row.WakeTime > 0).Select(row => row.Clone()).ToList();
        var due = asleep.FindAll(row => row.WakeTime <= query.DueAt || _signalled.Contains(row.Number));
        var named = asleep.FindAll(row => query.Ids.Contains(row.Request.Id) || query.BatchIds.Contains(row.Request.BatchId));
        return new Sleepers(due, _signalled, named) { Relatives = asleep };
    }
}
