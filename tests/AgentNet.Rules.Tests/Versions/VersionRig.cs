using AgentNet.Balancing;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Versions;
using Google.Protobuf;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Rules.Tests.Versions;

/// <summary>A coordinator of the program "shop", which has one node for each version. The agent lives on the first node.</summary>
internal sealed class VersionRig
{
    private readonly TaskOptions _options = new() { KeepVersion = ["order"], MaxAttemptsPerNode = 10_000 };
    private readonly Dictionary<string, TaskInfo> _sleepers = [];
    private readonly List<byte[]> _journal = [];
    private readonly int _eventsPerSnapshot;
    private KnownAgents _agents = new();
    private (byte[] Content, int Turn)? _snapshot;
    private string[] _versions = [];

    public VersionRig(bool takesSnapshots = false)
    {
        _eventsPerSnapshot = takesSnapshots ? 0 : int.MaxValue;
        FailOver();
        Run("1.0.0");
    }

    public FakeTimeProvider Clock { get; } = new(new DateTimeOffset(2026, 12, 30, 12, 0, 0, TimeSpan.Zero));

    public CoordinatorLoop Loop { get; private set; } = null!;

    /// <summary>The attempts that agents have got, and not yet ended.</summary>
    public Dictionary<string, RunAttempt> Running { get; } = [];

    public VersionReport Report => Ask(new GetVersions()).ShouldBeOfType<VersionReport>();

    public VersionStatus StatusOf(string version) => Report.Versions.Single(status => status.Version == version);

    /// <param name="versions">The oldest first.</param>
    public void Run(params string[] versions)
    {
        _versions = versions;
        _agents = new(new RegisteredAgent
        {
            Id = "clerk-1", Name = "clerk", Service = "shop", Node = $"node {versions[0]}", Capabilities = { "order", "greet" }, Tags = { "eu" },
            MaxConcurrency = 10_000,
        });
        SeeVersions();
        Pass(0);
    }

    public void FailOver()
    {
        var queue = new TaskQueue(() => _agents, _options, new StrategyChoice(new BalancingOptions(), [], new Random(1)), Clock, new Random(1));
        Loop = new CoordinatorLoop(queue, new UnstoredTasks(0), run => Running[run.Task.Id] = run, _eventsPerSnapshot);
        if (_snapshot is { } snapshot) Loop.Restore(CoordinatorSnapshot.Parser.ParseFrom(snapshot.Content));
        foreach (var turn in _journal.Skip(_snapshot?.Turn ?? 0)) Loop.Replay(Turn.Read(turn)).ShouldBeEmpty();
        SeeVersions();
        Loop.Start("coordinator", _journal.Count, lastNumber: 0, clockDifference: 0);
        Pass(0);
    }

    public void Pass(double seconds)
    {
        Clock.Advance(TimeSpan.FromSeconds(seconds));
        Loop.CheckAttempts([.. _versions.Select(version => $"node {version}")], []);
        Write();
    }

    public IMessage Ask(IMessage command)
    {
        IMessage? answer = null;
        Loop.Receive(command, reply => answer = reply);
        Write();
        return answer!;
    }

    public IMessage Change(string version, RolloutState state, int share = 0) =>
        Ask(new ChangeRollout { Service = "shop", Version = version, State = state, Share = share });

    public void Share(string version, int percent) => Change(version, RolloutState.Sharing, percent).ShouldBeOfType<VersionReport>();

    /// <summary>Returns the route of the first attempt.</summary>
    public VersionRoute Submit(string id, string capability = "greet", string agent = "", string parent = "")
    {
        Ask(new SubmitTasks { Tasks = { new TaskRequest { Id = id, Capability = capability, Agent = agent, ParentId = parent, MaxRetries = 1 } } });
        return Running[id].Route;
    }

    public void Complete(string id, double cost = 0)
    {
        var step = new TaskStep { Name = "model", EndedAt = 1, Usage = new Usage { Cost = cost } };
        if (cost > 0) Ask(new RecordStep { Attempt = Running[id].Attempt, Step = step });
        End(id, new AttemptResult { Outcome = TaskState.Completed });
    }

    public void Fail(string id, bool isPermanent = true) =>
        End(id, new AttemptResult { Outcome = TaskState.Failed, Problem = new Problem("agent-error", "Broken."), Permanent = isPermanent });

    public void Sleep(string id)
    {
        _sleepers[id] = Loop.Tasks.FindOpen(id)!.Info;
        End(id, new AttemptResult { Sleeps = true, RetryAfter = 1_000_000 });
    }

    public void Wake(string id)
    {
        Loop.Tasks.Wake(id, _sleepers[id]);
        Write();
    }

    private void End(string id, AttemptResult result)
    {
        Running.Remove(id, out var run).ShouldBeTrue();
        result.Attempt = run!.Attempt;
        result.Route = run.Route;
        result.Version = run.Route?.Version ?? _versions[0];
        result.Node = $"node {result.Version}";
        Ask(result);
    }

    private void SeeVersions() => Loop.Tasks.Versions.See(_versions.Reverse().Select(version => new RunningVersion("shop", version, [$"node {version}"])));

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
