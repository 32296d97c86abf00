using AgentNet.Balancing;
using AgentNet.Messages;
using AgentNet.Tasks;
using Google.Protobuf;

namespace AgentNet.Rules.Tests.Tasks;

public sealed class CoordinatorLoopTests
{
    [Fact]
    public void Submissions_that_share_a_message_are_accepted_or_refused_on_their_own_once_they_are_written()
    {
        var loop = CreateLoop(new TaskOptions());
        ManySubmitted? answer = null;
        var wrong = new TaskRequest { Id = "2", Capability = "echo", Dependencies = { "unknown" } };
        loop.Receive(new SubmitMany { Submissions = { Submit(new TaskRequest { Id = "1", Capability = "echo" }), Submit(wrong), Submit(new TaskRequest { Id = "3", Capability = "echo" }) } }, reply => answer = (ManySubmitted)reply);

        var write = loop.NextWrite()!;
        answer.ShouldBeNull();
        loop.Finish(write);

        answer!.Answers.Select(one => one.Refusal?.Code ?? one.Accepted.Tasks.Single().Id).ShouldBe(["1", "dependency-unknown", "3"]);

        static SubmitTasks Submit(TaskRequest task) => new() { Tasks = { task } };
    }

    [Fact]
    public void Results_that_share_a_message_are_recorded_on_their_own_once_they_are_written()
    {
        var (runs, agent) = (new List<RunAttempt>(), new RegisteredAgent { Id = "echo-1", Name = "echo", Node = "node-a", Capabilities = { "echo" }, MaxConcurrency = 10 });
        var loop = CreateLoop(new TaskOptions(), new KnownAgents(agent), runs.Add);
        loop.CheckAttempts(["node-a"], []);
        loop.Receive(new SubmitTasks { Tasks = { new TaskRequest { Id = "1", Capability = "echo" }, new TaskRequest { Id = "2", Capability = "echo" } } }, _ => { });
        loop.Finish(loop.NextWrite()!);

        ResultsRecorded? answer = null;
        var results = runs.ConvertAll(run => new AttemptResult { Attempt = run.Attempt, Node = "node-a", Outcome = TaskState.Completed });
        loop.Receive(new AttemptResults { Results = { results, results[0] } }, reply => answer = (ResultsRecorded)reply);
        var write = loop.NextWrite()!;
        answer.ShouldBeNull();
        loop.Finish(write);

        write.Ended.Select(task => task.Request.Id).ShouldBe(["1", "2"]);
        answer!.Results.Select(recorded => (recorded.Attempt.TaskId, recorded.Late)).ShouldBe([("1", false), ("2", false), ("1", true)]);
    }

    [Fact]
    public void Steps_travel_with_other_requests_and_count_once()
    {
        var (loop, attempt) = StartTask();
        var first = Reserve("first");
        loop.Receive(new BeginCall { TaskId = "1", Steps = { first } }, _ => { });
        loop.Tasks.FindOpen("1")!.Info.Usage.OutputTokens.ShouldBe(7);

        var second = Reserve("second", first);
        var result = new AttemptResult { Attempt = attempt, Node = "node-a", Outcome = TaskState.Completed };
        loop.Receive(new AttemptResults { Results = { result }, EarlierSteps = { first, second } }, _ => { });

        var ended = loop.NextWrite()!.Ended.Single();
        (ended.Usage.InputTokens, ended.Usage.OutputTokens).ShouldBe((20, 14));

        RecordStep Reserve(string name, params RecordStep[] earlier)
        {
            var step = new TaskStep { Name = name, StartedAt = 1, Usage = new Usage { InputTokens = 10, OutputTokens = 100 } };
            loop.Receive(new ReserveBudget { Attempt = attempt, Step = step, EarlierSteps = { earlier } }, _ => { });
            var used = new TaskStep(step) { EndedAt = 2, Usage = new Usage { InputTokens = 10, OutputTokens = 7 } };
            return new RecordStep { Attempt = attempt, Step = used, IsReserved = true, CanWait = true };
        }
    }

    [Fact]
    public void No_call_begins_after_a_stop_although_that_is_not_written_yet()
    {
        var (loop, _) = StartTask();
        List<bool> answers = [];

        loop.Receive(new BeginCall { TaskId = "1" }, answer => answers.Add(((CallChecked)answer).IsRunning));
        loop.Receive(new CancelTasks { TaskId = "1" }, _ => { });
        loop.Receive(new BeginCall { TaskId = "1" }, answer => answers.Add(((CallChecked)answer).IsRunning));

        answers.ShouldBe([true, false]);
    }

    [Fact]
    public void When_many_sleeping_tasks_are_due_the_store_forgets_the_first_before_it_is_asked_for_more()
    {
        var loop = CreateLoop(new TaskOptions { MaxOpen = 2 });
        loop.LookForSleepers(always: true);

        var due = Enumerable.Range(1, loop.BeginLooking()!.MaxDue).Select(number => new TaskInfo { Number = number, Request = new TaskRequest { Id = $"{number}" }, AsleepSince = 1, RetryAt = 2 });
        loop.FinishLooking(new Sleepers([.. due], new HashSet<long>(), []));
        loop.BeginLooking().ShouldBeNull();

        loop.Finish(loop.NextWrite()!);
        loop.FinishStoring(loop.BeginStoring()!.Value.Turn);
        loop.BeginLooking().ShouldNotBeNull();
    }

    [Fact]
    public void A_new_wait_is_stored_at_once_and_then_looked_at_since_its_signal_may_have_arrived()
    {
        var loop = CreateLoop(new TaskOptions());
        loop.Unstored.Add(1, [new TaskInfo { Request = new TaskRequest { Id = "1" }, AsleepSince = 1, AwaitedSignals = { "paid/17" } }]);
        loop.Finish(loop.NextWrite()!);
        loop.Unstored.HasChangedWaits.ShouldBeTrue();

        loop.FinishStoring(loop.BeginStoring()!.Value.Turn);

        loop.Unstored.HasChangedWaits.ShouldBeFalse();
        loop.BeginLooking().ShouldNotBeNull();
    }

    [Fact]
    public void A_task_and_its_dependencies_are_in_use_until_the_store_has_the_task()
    {
        var loop = CreateLoop(new TaskOptions());
        var later = new TaskRequest { Id = "later", Capability = "echo", Dependencies = { "old" }, StartAt = loop.Tasks.Now + 60_000 };
        var open = new TaskRequest { Id = "open", Capability = "echo", Dependencies = { "older" } };
        var ended = ((string[])["old", "older"]).Select(id => new EndedTask { Id = id, State = TaskState.Completed });
        loop.Receive(new SubmitTasks { Tasks = { later, open }, EndedTasks = { ended } }, _ => { });
        FindInUse().ShouldBe("old older / later open");

        loop.Finish(loop.NextWrite()!);
        var turn = loop.BeginStoring()!.Value.Turn;
        FindInUse().ShouldBe("old older / later open");

        loop.FinishStoring(turn);
        FindInUse().ShouldBe("older / open");

        string FindInUse()
        {
            var inUse = loop.FindInUse(new HashSet<string> { "old", "older", "unused", "later", "open" });
            return $"{string.Join(' ', inUse.Needed.Order())} / {string.Join(' ', inUse.InMemory.Keys.Order())}";
        }
    }

    [Fact]
    public void Turns_of_any_size_are_written_as_Protobuf_does_it()
    {
        var loop = CreateLoop(new TaskOptions());
        for (var length = 1; length < 2_000_000; length *= 10)
            loop.Receive(new SubmitTasks { Tasks = { new TaskRequest { Id = $"{length}", Capability = "echo", Name = new string('ä', length) } } }, _ => { });

        var turns = loop.NextWrite()!.Turns;

        turns.Count.ShouldBe(2);
        foreach (var turn in turns) turn.Write().SequenceEqual(turn.ToByteArray()).ShouldBeTrue();
    }

    private static (CoordinatorLoop Loop, AttemptId Attempt) StartTask()
    {
        List<RunAttempt> runs = [];
        var agent = new RegisteredAgent { Id = "echo-1", Name = "echo", Node = "node-a", Capabilities = { "echo" }, MaxConcurrency = 10 };
        var loop = CreateLoop(new TaskOptions(), new KnownAgents(agent), runs.Add);
        loop.CheckAttempts(["node-a"], []);
        loop.Receive(new SubmitTasks { Tasks = { new TaskRequest { Id = "1", Capability = "echo" } } }, _ => { });
        loop.Finish(loop.NextWrite()!);
        return (loop, runs.Single().Attempt);
    }

    private static CoordinatorLoop CreateLoop(TaskOptions options, KnownAgents? agents = null, Action<RunAttempt>? sendToAgent = null)
    {
        agents ??= new KnownAgents();
        var queue = new TaskQueue(() => agents, options, new StrategyChoice(new BalancingOptions(), [], new Random(1)), new SettableClock(), new Random(1));
        var loop = new CoordinatorLoop(queue, new UnstoredTasks(0), sendToAgent ?? (_ => { }));
        loop.Start("node-a", lastTurn: 0, lastNumber: 0, clockDifference: null);
        return loop;
    }
}
