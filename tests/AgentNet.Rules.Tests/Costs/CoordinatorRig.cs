using AgentNet.Balancing;
using AgentNet.Caps;
using AgentNet.Costs;
using AgentNet.Messages;
using AgentNet.Tasks;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Rules.Tests.Costs;

/// <summary>A coordinator with a journal and a store of costs, which can be replaced by its successor.</summary>
internal sealed class CoordinatorRig
{
    private readonly KnownAgents _agents =
        new(new RegisteredAgent { Id = "chat-1", Name = "chat", Node = "node-a", Capabilities = { "chat" }, MaxConcurrency = 1000 });
    private readonly List<byte[]> _journal = [];
    private readonly Dictionary<string, CapOptions> _caps;
    private readonly int _eventsPerSnapshot;
    private (byte[] Content, int Turn)? _snapshot;
    private long _storedTurn;

    public CoordinatorRig(int eventsPerSnapshot = int.MaxValue, params CapOptions[] caps)
    {
        _caps = caps.Index().ToDictionary(cap => $"cap{cap.Index}", cap => cap.Item);
        _eventsPerSnapshot = eventsPerSnapshot;
        FailOver();
    }

    public FakeTimeProvider Clock { get; } = new(new DateTimeOffset(2026, 12, 30, 12, 0, 0, TimeSpan.Zero));

    public CoordinatorLoop Loop { get; private set; } = null!;

    /// <summary>The latest attempt of each task that has started.</summary>
    public Dictionary<string, AttemptId> Started { get; } = [];

    public List<CostChange> Stored { get; } = [];

    public long UsedTokens => Sum(isReservation: false);

    public long UnconfirmedTokens => Sum(isReservation: true);

    public void FailOver()
    {
        var queue = new TaskQueue(() => _agents, new TaskOptions(), new StrategyChoice(new BalancingOptions(), [], new Random(1)), Clock, new Random(1))
        {
            Caps = _caps,
        };
        Loop = new CoordinatorLoop(queue, new UnstoredTasks(0), run => Started[run.Task.Id] = run.Attempt, _eventsPerSnapshot);
        if (_snapshot is { } snapshot) Loop.Restore(CoordinatorSnapshot.Parser.ParseFrom(snapshot.Content));
        foreach (var turn in _journal.Skip(_snapshot?.Turn ?? 0)) Loop.Replay(Turn.Read(turn)).ShouldBeEmpty();
        Loop.StartCosts(_storedTurn, (_, firstDay) => Stored.Where(change => change.Use.Day >= firstDay).Select(change =>
            new StoredUse(change.Use.Tenant, change.Use.Person, change.Use.Mark, (change.TakesBack ? -1 : 1) * change.Use.Step.Usage.Tokens, 0)));
        Loop.Start("node-a", _journal.Count, lastNumber: 0, clockDifference: 0);
        Check();
    }

    public void Check()
    {
        Loop.CheckAttempts(["node-a"], []);
        Write();
    }

    public IMessage Ask(IMessage command)
    {
        IMessage? answer = null;
        Loop.Receive(command, reply => answer = reply);
        Write();
        return answer!;
    }

    public IMessage Submit(string id, string person = "", Action<TaskRequest>? configure = null)
    {
        var request = new TaskRequest { Id = id, Capability = "chat", Person = person };
        configure?.Invoke(request);
        return Ask(new SubmitTasks { Tasks = { request } });
    }

    public BudgetReserved Reserve(string id, int input, int output, string name = "model 1") => Ask(new ReserveBudget
    {
        Attempt = Started[id], Step = new TaskStep { Name = name, Usage = new Usage { InputTokens = input, OutputTokens = output } },
    }).ShouldBeOfType<BudgetReserved>();

    public void Report(string id, int tokens, string name = "model 1") => Ask(new RecordStep
    {
        Attempt = Started[id], IsReserved = true, Step = new TaskStep { Name = name, EndedAt = 1, Usage = new Usage { InputTokens = tokens } },
    });

    public void Complete(string id) => Ask(new AttemptResult { Attempt = Started[id], Outcome = TaskState.Completed, Node = "node-a" });

    public void Store()
    {
        if (Loop.BeginStoringCosts() is not { } changes) return;

        Stored.AddRange(changes);
        Loop.FinishStoringCosts(_storedTurn = changes[^1].Turn);
    }

    private long Sum(bool isReservation) =>
        Stored.Where(change => change.Use.IsReservation == isReservation).Sum(change => (change.TakesBack ? -1 : 1) * change.Use.Step.Usage.Tokens);

    private void Write()
    {
        while (Loop.NextWrite() is { } write)
        {
            _journal.AddRange(write.Turns.Select(turn => turn.Write()));
            Loop.Finish(write);
            if (write.Snapshot is not null) _snapshot = (write.Snapshot.ToByteArray(), _journal.Count);
        }
    }
}
