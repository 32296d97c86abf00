using System.Diagnostics;
using AgentNet;
using AgentNet.Balancing;
using AgentNet.Caps;
using AgentNet.People;
using AgentNet.Registry;
using AgentNet.Replication;
using AgentNet.Tenants;

namespace Simulation;

/// <summary>
/// Simulates a cluster in virtual time. The seed determines everything. For a minute clients send requests and faults happen.
/// Then the faults stop, and every accepted task must end. A large network also gets tasks for each node, and loses a tenth of its nodes at once.
/// </summary>
internal sealed class World : TimeProvider
{
    public const int StepCount = 64;
    public const int FewNodes = 3;
    private const int TasksPerNode = 10;
    private const long EndOfFaults = 60_000;
    private static readonly string[] Tenants = ["", "a", "b"];

    private readonly int _seed;
    private readonly PriorityQueue<(Node? On, Action Action), (long Time, long Number)> _events = new();
    private readonly List<Node> _nodes = [];
    private readonly RegisteredAgent[] _agents;
    private readonly Dictionary<string, TaskRequest> _requests = [];
    private readonly HashSet<string> _unanswered = [];
    private Coordinator? _coordinator;
    private Coordinator? _lastCoordinator;
    private long _clockError;
    private long _eventCount;

    public World(int seed, int nodes, IReadOnlySet<int> skippedSteps, TextWriter? trace = null)
    {
        _seed = seed;
        NodeCount = nodes;
        _agents = [.. Enumerable.Range(1, nodes).Select(Agent), Worker()];
        Trace = trace is null ? null : line => trace.WriteLine($"{Now / 1000.0,8:f3}  {line}");
        var strategy = (seed % 5) switch { 0 => "least-loaded", 1 => "round-robin", 2 => "weighted-round-robin", 3 => "fastest", _ => "capability-score" };
        Strategies = new BalancingStrategies(new AgentNetOptions { Balancing = { Default = strategy } }, [], Chance("strategy"));
        if (seed % 3 == 0) Caps["parallel"] = new() { For = Cap.ForTenant, Only = ["b"], Running = 2, AtLimit = Cap.Wait };
        if (IsLarge) AddLoad();
        Journal = new Journal(this);
        foreach (var name in Enumerable.Range(1, nodes).Select(number => $"n{number}").Append(NodeId.Outside)) StartNode(name);
        Every(null, 500, WatchNodes);
        foreach (var step in Enumerable.Range(0, StepCount).Except(skippedSteps))
            At(null, Chance($"time of {step}").Next((int)EndOfFaults), () => Take(step, Chance($"{step}")));
    }

    public long Now { get; private set; }
    public int NodeCount { get; }
    public bool IsLarge => NodeCount > FewNodes;
    public Stopwatch CoordinatorTime { get; } = new();
    public Journal Journal { get; }
    public TaskOptions Options { get; } = new() { KeepLimitsAfterCalls = true, MaxOpen = 20, MaxAttemptsPerNode = 3, Timeout = TimeSpan.FromSeconds(15), Limits = { ["greet"] = 5 } };
    public Dictionary<string, TenantOptions> TenantOptions { get; } = new() { ["a"] = new() { MaxRunning = 2 } };
    public Dictionary<string, CapOptions> Caps { get; } = [];
    public BalancingStrategies Strategies { get; }
    public RegistryView Registry { get; private set; } = RegistryView.Empty;
    public HashSet<string> Members => [.. from node in _nodes where node.IsMember select node.Id];
    public HashSet<string> Unreachable => [.. from node in _nodes where node.IsMember && Now - node.SilentSince > 2_500 select node.Id];
    public Action<string>? Trace { get; }

    public static void Require(string rule, bool holds, string otherwise)
    {
        if (!holds) throw new InvalidOperationException($"{rule}: {otherwise}");
    }

    // This clock is monotonic.
    public override long TimestampFrequency => 1_000;

    public override long GetTimestamp() => Now;

    public override DateTimeOffset GetUtcNow() => DateTimeOffset.UnixEpoch.AddDays(20_000).AddMilliseconds(Now + _clockError);

    public void Run()
    {
        while (Now < EndOfFaults || _unanswered.Count > 0 || !Journal.IsAtRest)
        {
            _events.TryDequeue(out var next, out var place);
            Now = place.Time;
            Require("everything-ends", Now < 3 * 60 * 60_000, "Tasks are still open after three hours without faults. The clocks that wake them were wrong by at most two.");
            if (next.On?.FrozenUntil > Now) _events.Enqueue(next, (next.On.FrozenUntil, _eventCount++));
            else if (next.On is null or { IsAlive: true }) next.Action();
        }
    }

    public string Describe() =>
        $"{_requests.Count} tasks, {_nodes.Count(node => !node.IsAlive)} dead nodes, at rest after {Now / 1000} s. "
        + $"The coordinator's decisions took {CoordinatorTime.Elapsed.TotalSeconds:0.0} s of real time.";

    /// <summary>Returns random numbers that do not change when other steps are left out.</summary>
    public Random Chance(string what) => new((int)$"{_seed} {Now} {what}".Aggregate(2166136261u, (hash, letter) => (hash ^ letter) * 16777619));

    /// <summary>Runs an action after a delay. It never runs on a dead node, and runs later on a frozen one.</summary>
    public void At(Node? on, long delay, Action action) => _events.Enqueue((on, action), (Now + delay, _eventCount++));

    public void Every(Node? on, long interval, Action action) => At(on, interval, () =>
    {
        action();
        Every(on, interval, action);
    });

    public void Ask(Node? from, IMessage question, Action<IMessage> receive) => Send(null, $"{from?.Id} {question.Descriptor.Name}", () =>
    {
        // Some senders do not know yet that the coordinator has moved.
        var coordinator = Now < EndOfFaults && Chance("proxy").Next(5) == 0 ? _lastCoordinator : _coordinator;
        if (coordinator is not null)
            At(coordinator.Node, 0, () => coordinator.Receive(question, answer => Send(from, $"{from?.Id} answer", () => receive(answer))));
    });

    public void TellAgent(RunAttempt run) => Send(null, $"{run.AgentId} {run.Attempt.TaskId}", () =>
    {
        // Conversations are on the oldest node.
        var agent = _agents.FirstOrDefault(agent => agent.Id == run.AgentId);
        var home = agent is null ? _nodes.Find(node => node.IsMember) : _nodes.FindLast(node => node.Id == agent.Node);
        if (home is not null) At(home, 0, () => home.Run(run));
    });

    /// <summary>Submits the calls and questions of a task, to a depth of two.</summary>
    public void SubmitSubTasks(string parentId, Random random)
    {
        if (parentId.Count(letter => letter == '.') >= 2) return;

        foreach (var id in Enumerable.Range(1, random.Next(1, 3)).Select(number => $"{parentId}.{number}").Where(id => !_requests.ContainsKey(id)))
        {
            var request = new TaskRequest { Id = id, ParentId = parentId, Capability = random.Next(3) == 0 ? Question.Capability : "greet" };
            if (random.Next(6) == 0) request.Deadline = GetUtcNow().ToUnixTimeMilliseconds() + random.Next(20_000);

            // Nobody answers some of the questions that have a deadline.
            if (request.Capability == Question.Capability && (request.Deadline == 0 || random.Next(2) == 0)) Answer(id);
            Submit(request);
        }
    }

    /// <summary>Sends the signal of a task after a while. Returns false if it was sent already.</summary>
    public bool TrySignalLater(string taskId)
    {
        if (Journal.Signals.Contains(taskId)) return false;

        At(null, Chance($"signal {taskId}").Next(20_000), () =>
        {
            Journal.Signals.Add(taskId);
            Ask(null, new SignalSent(), _ => { });
        });
        return true;
    }

    public void StartNode(string name)
    {
        var isWorker = name == NodeId.Outside;
        _nodes.Add(new Node(this, isWorker ? name : $"{name}#{Now}"));
        Every(_nodes[^1], isWorker ? 5_000 : 1_000, _nodes[^1].RenewLeases);
    }

    /// <summary>Sends a message over a network that loses, duplicates and reorders messages.</summary>
    private void Send(Node? to, string what, Action receive)
    {
        var (random, isFaulty) = (Chance(what), Now < EndOfFaults);
        for (var copies = isFaulty ? random.Next(20) switch { 0 => 0, 1 => 2, _ => 1 } : 1; copies > 0; copies--)
            At(to, isFaulty && random.Next(20) == 0 ? random.Next(8_000) : random.Next(1, 20), receive);
    }

    private void AddLoad()
    {
        Options.MaxOpen = Options.Limits["greet"] = NodeCount * TasksPerNode;
        foreach (var id in Enumerable.Range(0, NodeCount * TasksPerNode).Select(number => $"load{number}"))
            At(null, Chance(id).Next((int)EndOfFaults), () => Submit(new TaskRequest { Id = id, Capability = "greet" }));

        // The oldest node has the coordinator.
        At(null, EndOfFaults / 2, () =>
        {
            foreach (var node in _nodes.Where(node => node is { IsAlive: true, IsMember: true }).Take(NodeCount / 10)) node.Die();
        });
    }

    private void Take(int step, Random random)
    {
        var (kind, time, node, agent) = (random.Next(32), random.Next(20_000), _nodes[^random.Next(1, NodeCount + 2)], _agents[random.Next(_agents.Length)]);
        var known = _requests.Values.ElementAtOrDefault(random.Next(_requests.Count + 1));
        (string What, Action Do) next = kind switch
        {
            0 => ($"{node.Id} dies", node.Die),
            1 or 2 => ($"{node.Id} freezes for {time} ms", () => node.FallSilent(time, isFrozen: true)),
            3 => ($"{node.Id} is cut off for {time} ms", () => node.FallSilent(time, isFrozen: false)),
            4 when node.IsMember => ($"{node.Id} leaves", node.Leave),
            5 or 6 => ("the coordinator stops", () => _coordinator?.HasStopped = true),

            // A wrong clock can delay a task for hours, which take too long to simulate with many nodes.
            7 when !IsLarge => ($"clocks are set by {(time - 10_000) * 360} ms", () => _clockError += (time - 10_000) * 360),
            8 when node.IsMember && !agent.IsWorker => ($"{agent.Id} moves to {node.Id}", () => agent.Node = node.Id),
            < 12 when known is not null => ($"a client cancels {known.Id}", () => Cancel(known.Id)),
            13 when known is not null => ($"a client changes the priority of {known.Id}", () => Ask(null, new ChangePriority { TaskId = known.Id }, _ => { })),
            12 when known is not null => ($"a client submits {known.Id} again", () => Submit(known)),
            _ => ($"a client submits t{step}", () => Submit(NewRequest(TenantId.Add(Tenants[step % 3], $"t{step}"), known?.Id ?? "", random))),
        };
        Trace?.Invoke(next.What);
        At(kind < 5 ? node : null, 0, next.Do);
    }

    private TaskRequest NewRequest(string id, string known, Random random)
    {
        var request = new TaskRequest { Id = id, Capability = "greet", Priority = random.Next(11), OnFailedDependency = (DependencyPolicy)random.Next(3) };
        request.Agent = random.Next(8) switch { 0 or 1 => "greeter@al", 2 => "greeter@bob", 3 => "greeter-2", _ => "" };
        if (random.Next(60) == 0) request.Name = "deadly";
        if (random.Next(12) == 0)
        {
            // A lost request may still arrive after the client has given up.
            (request.Capability, request.Agent) = (Question.Capability, "");
            Answer(id);
        }

        if (random.Next(8) == 0) request.Deadline = GetUtcNow().ToUnixTimeMilliseconds() + random.Next(20_000);
        else if (random.Next(5) == 0 && request.Capability == "greet") request.StartAt = GetUtcNow().ToUnixTimeMilliseconds() + random.Next(40_000);
        if (random.Next(request.Capability == Question.Capability ? 2 : 4) == 0) request.ParentId = known;
        else if (random.Next(3) == 0 && known != "") request.Dependencies.Add(known);
        return request;
    }

    /// <summary>Submits a task, and repeats the request until there is an answer.</summary>
    private void Submit(TaskRequest request)
    {
        _requests[request.Id] = request;
        _unanswered.Add(request.Id);
        Ask(null, new SubmitTasks { Tasks = { request.Clone() }, EndedTasks = { Journal.FindStored([request.Id, .. request.Dependencies]) } }, answer =>
        {
            if (answer is TasksSubmitted) Journal.CheckAccepted(request.Id);
            if (answer is not Problem { Code: "queue-full" }) _unanswered.Remove(request.Id);
        });
        At(null, 2_000, () =>
        {
            if (_unanswered.Contains(request.Id)) Submit(request);
        });
    }

    private void Cancel(string id)
    {
        var exists = Journal.Knows(id);
        Ask(null, new CancelTasks { TaskId = id }, _ => Require("cancel-is-kept", !exists || Journal.HasEnded(id), $"{id} is open after it was cancelled."));
    }

    /// <summary>Answers a question after a while, and again if the answer was lost or came too early.</summary>
    private void Answer(string question) => At(null, Chance(question).Next(1_000, 30_000), () =>
    {
        if (Journal.HasEnded(question)) return;

        Ask(null, new AnswerQuestion { TaskId = question }, _ => { });
        Answer(question);
    });

    /// <summary>Removes silent nodes, and moves their agents to other nodes.</summary>
    private void WatchNodes()
    {
        foreach (var lost in _nodes.Where(node => node.IsMember && Now - node.SilentSince > 9_000)) lost.GiveUp();
        var healthy = _nodes.FindAll(node => node is { IsMember: true, IsLeaving: false, SilentSince: long.MaxValue });
        if (healthy.Count == 0) return;

        var members = Members;
        foreach (var agent in _agents.Where(agent => !agent.IsWorker && !members.Contains(agent.Node)))
            agent.Node = healthy[Chance(agent.Id).Next(healthy.Count)].Id;
        Registry = _agents.GroupBy(agent => BucketKey<AgentBucket>.For(agent.Id).Number, agent => agent.Clone()).Aggregate(
            RegistryView.Empty, (view, bucket) => view.With(bucket.Key, AgentBucket.FromMessage(new RegisteredAgents { Agents = { bucket } })));
        if (_coordinator is { HasStopped: true } or { Node.IsMember: false }) (_lastCoordinator, _coordinator) = (_coordinator, null);
        else _coordinator ??= new Coordinator(this, healthy[0]);
    }

    private static RegisteredAgent Agent(int number) =>
        new() { Id = $"greeter-{number}", Name = "greeter", Capabilities = { "greet" }, MaxConcurrency = 1 + ((number - 1) % 3) };

    /// <summary>A worker, which runs in its own process outside of the cluster.</summary>
    private static RegisteredAgent Worker() =>
        new() { Id = "worker-1", Name = "worker", IsWorker = true, Node = NodeId.Outside, Capabilities = { "greet" }, MaxConcurrency = 2 };
}
