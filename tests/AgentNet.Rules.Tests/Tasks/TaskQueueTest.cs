using AgentNet.Balancing;
using AgentNet.Caps;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Rules.Tests.Tasks;

/// <summary>
/// A queue between two nodes, driven by hand. After every test its events are replayed, which must give the same state.
/// </summary>
public abstract class TaskQueueTest : IDisposable
{
    private readonly List<TaskEvent> _journal = [];
    private readonly HashSet<string> _taken = [];
    private readonly Dictionary<string, TaskInfo> _sleepers = [];
    private readonly StrategyChoice _strategies = new(
        new BalancingOptions { Capabilities = { ["round-robin"] = "round-robin", ["capability-score"] = "capability-score" } }, [], new Random(1));

    private KnownAgents _registry = new();

    protected TaskQueueTest()
    {
        Queue = NewQueue();
        Queue.Start("node-a");
        Check();
    }

    protected TaskQueue Queue { get; private set; }

    protected TaskOptions Options { get; } = new() { KeepLimitsAfterCalls = true };

    protected virtual Dictionary<string, TenantOptions> Tenants => [];

    protected virtual Dictionary<string, CapOptions> Caps => [];

    protected virtual bool ConfinesSuspects => false;

    protected SettableClock Clock { get; } = new();

    protected long Now => Clock.GetUtcNow().ToUnixTimeMilliseconds();

    protected HashSet<string> Members { get; } = ["node-a", "node-b"];

    protected HashSet<string> Unreachable { get; } = [];

    /// <summary>Nodes that no longer renew their leases.</summary>
    protected HashSet<string> Frozen { get; } = [];

    /// <summary>All that was decided, as the journal has it.</summary>
    protected IReadOnlyList<TaskEvent> Journal
    {
        get
        {
            _journal.AddRange(Queue.TakeDecisions().Select(decision => decision.Clone()));
            return _journal;
        }
    }

    public void Dispose()
    {
        Replay().ToSnapshot().ShouldBe(Queue.ToSnapshot());
        GC.SuppressFinalize(this);
    }

    protected void Register(string id, string node, string capability = "greet", int maxConcurrency = 256, Action<RegisteredAgent>? configure = null)
    {
        var agent = new RegisteredAgent
        {
            Id = id, Name = id.Split('-')[0], Node = node, Version = "1.0.0", MaxConcurrency = maxConcurrency, Capabilities = { capability },
        };
        configure?.Invoke(agent);
        _registry = _registry.With(agent);
    }

    protected static TaskRequest Task(string id, string capability = "greet", Action<TaskRequest>? configure = null)
    {
        var request = new TaskRequest { Id = id, Capability = capability };
        configure?.Invoke(request);
        return request;
    }

    protected SubmittedTask Submit(string id, string capability = "greet", Action<TaskRequest>? configure = null) =>
        Submit(Task(id, capability, configure)).Single();

    protected IReadOnlyList<SubmittedTask> Submit(params TaskRequest[] tasks)
    {
        Queue.Submit(new SubmitTasks { Tasks = { tasks } }, out var answer).ShouldBeNull();
        return answer.Tasks;
    }

    /// <summary>Returns the code of the refusal, which must have changed nothing.</summary>
    protected string Refuse(params TaskRequest[] tasks)
    {
        var before = Journal.Count;
        var refusal = Queue.Submit(new SubmitTasks { Tasks = { tasks } }, out _).ShouldNotBeNull();
        Journal.Count.ShouldBe(before);
        return refusal.Code;
    }

    protected List<AttemptId> Check()
    {
        Queue.NoticePause();
        StoreSleepers();
        foreach (var due in _sleepers.Values.Where(task => task.RetryAt <= Now && Queue.IsElsewhere(task.Request.Id)).ToList()) Queue.Wake(due.Request.Id, due);
        return Queue.CheckAttempts([.. Members], [.. Unreachable]);
    }

    /// <summary>Keeps sleeping tasks, as the store does.</summary>
    private void StoreSleepers()
    {
        foreach (var changed in Queue.TakeSlept())
        {
            _sleepers.Remove(changed.Request.Id);
            if (!changed.IsInMemory) _sleepers.Add(changed.Request.Id, changed.Clone());
        }
    }

    /// <summary>Time passes as it does in a cluster: nodes renew their leases, and the coordinator looks twice a second.</summary>
    protected void Pass(double seconds)
    {
        for (var end = Now + (long)(seconds * 1000); Now < end;)
        {
            Clock.Advance(TimeSpan.FromMilliseconds(Math.Min(500, end - Now)));
            foreach (var node in Members.Except(Frozen)) Renew(node);
            Check();
        }
    }

    protected List<AttemptId> Renew(string node, bool leaving = false) =>
        Queue.Renew(new RenewLeases { Node = node, Leaving = leaving, Attempts = { Running().Where(attempt => NodeOf(attempt) == node) } });

    /// <summary>Attempts that began since the last call and still count.</summary>
    protected List<AttemptId> TakeAttempts() => [.. Running().Where(attempt => _taken.Add(attempt.ToString()))];

    protected AttemptId TakeAttempt() => TakeAttempts().ShouldHaveSingleItem();

    /// <summary>The tasks that were started since the last call, in this order.</summary>
    protected List<string> Started() => [.. TakeAttempts().Select(attempt => attempt.TaskId)];

    protected string AgentOf(AttemptId attempt) => Queue.Find(attempt)!.Attempt!.AgentId;

    protected void Complete(AttemptId attempt, string node = "node-a") =>
        Queue.Complete(new AttemptResult { Attempt = attempt, Node = node, StartedAt = Now, Outcome = TaskState.Completed });

    protected void Fail(AttemptId attempt, string code = "agent-error", bool permanent = false) => Queue.Complete(new AttemptResult
    {
        Attempt = attempt,
        Node = "node-a",
        StartedAt = Now,
        Outcome = TaskState.Failed,
        Problem = new Problem { Code = code },
        Permanent = permanent,
    });

    protected TaskState? StateOf(string id) => Queue.Find(id)?.State;

    protected TaskEnded? EndOf(string id) => Journal.SingleOrDefault(happened => happened.TaskId == id && happened.Ended is not null)?.Ended;

    /// <summary>Another coordinator goes on, from the journal or from a snapshot.</summary>
    protected void TakeOver(bool fromSnapshot, long? clockDifference = null)
    {
        StoreSleepers();
        var next = Replay();
        if (fromSnapshot)
        {
            next = NewQueue();
            next.Restore(Queue.ToSnapshot());
        }

        Queue = next;
        Queue.Start("node-b", lastNumber: 0, clockDifference);
        Check();
    }

    /// <summary>Another coordinator goes on without what the journal has lost.</summary>
    protected void TakeOverWithout(Range lost)
    {
        Queue = NewQueue();
        var (first, count) = lost.GetOffsetAndLength(Journal.Count);
        _journal.RemoveRange(first, count);
        _journal.RemoveAll(happened => !Queue.Replay(happened.Clone()));
        Queue.Start("node-b");
        Check();
    }

    private TaskQueue NewQueue() =>
        new(() => _registry, Options, _strategies, Clock, new Random(1), Tenants) { Caps = Caps, ConfinesSuspects = ConfinesSuspects };

    private TaskQueue Replay()
    {
        var replayed = NewQueue();
        foreach (var happened in Journal) replayed.Apply(happened.Clone());
        return replayed;
    }

    /// <summary>Conversations live on node-a here. The queue does not know until they answer.</summary>
    private string NodeOf(AttemptId attempt) => Queue.Find(attempt)!.Attempt!.Node is { Length: > 0 } node ? node : "node-a";

    private IEnumerable<AttemptId> Running() => Journal
        .Where(happened => happened.Assigned is not null)
        .Select(happened => new AttemptId { TaskId = happened.TaskId, Token = happened.Token })
        .Where(attempt => Queue.Find(attempt) is not null);
}
