using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using AgentNet.Joining;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Security;
using AgentNet.Storage;
using AgentNet.Storage.Postgres;
using AgentNet.Tasks;
using AgentNet.Telemetry;
using AgentNet.Workers;
using AgentNet.Workers.HostedWorkers;

namespace AgentNet.HostedWorkers;

/// <summary>Runs instances of hosted workers on this node, as the <see cref="WorkerManager"/> orders.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorkerHost(
    AgentNetOptions options,
    IRequiredActor<WorkerManager> manager,
    IRequiredActor<Coordinator> coordinator,
    AgentRegistry registry,
    TimeProvider clock,
    ILoggerFactory logging,
    IHostApplicationLifetime host) : IHostedLifecycleService
{
    /// <summary>The category of what programs print. <see cref="RecentLogs"/> keeps it apart from the log of the node.</summary>
    internal const string LogCategory = RecentLogs.WorkerCategory;

    // Less than the time that a node has to stop.
    private static readonly TimeSpan TimeForTasks = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan TimeToListen = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<string, WorkerInstance> _instances = [];
    private readonly ConcurrentDictionary<string, int> _failures = [];
    private readonly ConcurrentDictionary<string, RecentLogs> _output = [];
    private long _lastOrder;
    private long _lastNumber;
    private volatile bool _isLeaving;
    private volatile IReadOnlyDictionary<string, WorkerCommand>? _commands;

    /// <summary>The coordinator gives a task to another agent if its worker does not renew it for this long.</summary>
    internal TimeSpan WorkerLease => options.Tasks.WorkerLease;

    /// <summary>Runs the workers that are containers. It is null until the node has its place in the cluster.</summary>
    internal ContainerEngine? Containers { get; set; }

    /// <summary>Returns the address at which the HTTP interface serves sandboxes. It is null until that interface starts.</summary>
    internal Func<Task<IPEndPoint>>? OpenSandboxServer { get; set; }

    /// <summary>Whether this node has started, and can run instances.</summary>
    internal bool IsReady => host.ApplicationStarted.IsCancellationRequested;

    internal bool IsLeaving => _isLeaving;

    internal TimeProvider Clock => clock;

    /// <summary>Npgsql reads PGPASSWORD if the connection string has no password.</summary>
    internal string? DatabasePassword => options.Database is null || options.IsReplicated
        ? null
        : PostgresAddress.Parse(options.Database).Password ?? Environment.GetEnvironmentVariable("PGPASSWORD");

    /// <summary>The node whose resources the programs use.</summary>
    internal string Node { get; private set; } = "";

    /// <summary>Finds the instance whose program sends this key; null for the key of any other client.</summary>
    public WorkerInstance? Find(string key) => _instances.GetValueOrDefault(key);

    /// <summary>Returns the last command for a worker. It is null until this node has read the commands.</summary>
    internal WorkerCommand? CommandOf(string worker) => _commands?.GetValueOrDefault(worker, WorkerCommand.None);

    internal void SeeCommands(IReadOnlyDictionary<string, WorkerCommand> commands)
    {
        // The operator may have mended the program.
        foreach (var (worker, _) in commands.Where(command => command.Value != CommandOf(command.Key))) _failures.TryRemove(worker, out _);
        _commands = commands;
    }

    /// <summary>Returns how long the program of these agents may be silent.</summary>
    internal TimeSpan LeaseOf(IEnumerable<string> agents) =>
        agents.Select(id => TimeSpan.FromMilliseconds(registry.View.Find(id)?.AwayFor ?? 0)).Append(WorkerLease).Max();

    internal HostReport Report(string node)
    {
        Node = node;
        var report = new HostReport { Node = node, NodeName = options.Name, Leaving = _isLeaving, LastOrder = _lastOrder };
        foreach (var (name, worker) in options.HostedWorkers)
        {
            var (min, max) = worker.ReadInstances()!.Value;
            report.Workers.Add(new HostedWorker
            {
                Name = name,
                MinInstances = min,
                MaxInstances = max,
                Command = CommandOf(name)?.Id ?? "",
                Paused = CommandOf(name)?.Verb == WorkerCommand.Pause,
                Failures = _failures.GetValueOrDefault(name),
                Instances = { _instances.Values.Where(instance => instance.Worker == name).Select(Report).OrderBy(instance => instance.Number) },
            });
        }

        return report;
    }

    internal void CheckMemory()
    {
        if (!options.HostedWorkers.Values.Any(worker => worker.Memory is not null)) return;

        var sessions = SessionUsage.Measure();
        foreach (var instance in _instances.Values) instance.CheckMemory(sessions);
    }

    /// <summary>Returns a report with what the programs use now.</summary>
    internal async Task<HostReport> MeasureAsync(string node)
    {
        var (report, sessions) = (Report(node), SessionUsage.Measure());
        var instances = _instances.Values.ToDictionary(instance => instance.Number);
        await Task.WhenAll(report.Workers.SelectMany(worker => worker.Instances).Where(one => instances.ContainsKey(one.Number)).Select(one => instances[one.Number].MeasureAsync(one, sessions)));
        return report;
    }

    /// <summary>Carries out an order once, however often it arrives.</summary>
    internal void Follow(InstanceOrder order)
    {
        if (order.Number <= _lastOrder || _isLeaving) return;

        _lastOrder = order.Number;
        foreach (var instance in _instances.Values.Where(instance => order.Stop.Contains(instance.Number))) _ = StopAsync(instance);
        foreach (var name in order.Start)
        {
            if (!options.HostedWorkers.TryGetValue(name, out var worker)) continue;

            var instance = new WorkerInstance(this, name, worker, ++_lastNumber);
            _instances[instance.Key] = instance;
            instance.Start();
        }

        async Task StopAsync(WorkerInstance instance)
        {
            // Other instances remain, so that its agents are not missed.
            foreach (var agent in instance.Report().AgentIds) SetStatus(agent, AgentStatus.Removed);
            await instance.StopAsync(timeForTasks: TimeSpan.MaxValue);
            instance.RemoveFormerAgents();
            _instances.TryRemove(instance.Key, out _);
        }
    }

    internal LogLinesFound ReadOutput(string worker, int limit) => _output.TryGetValue(worker, out var lines) ? LogReader.Read(lines, limit) : new LogLinesFound();

    /// <summary>Returns the environment variables with which a program reaches this node. Waits until its HTTP interface is open.</summary>
    internal async Task<Dictionary<string, string>> FindAccessAsync(string key)
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            if (LocalNode.FindOn(options.DataFolder).FirstOrDefault(node => node.Name == options.Name && node.ProcessId == Environment.ProcessId) is { } self)
            {
                var access = new Dictionary<string, string> { ["AGENTNET_URL"] = self.Url.AbsoluteUri.TrimEnd('/'), ["AGENTNET_KEY"] = key };
                if (options.Certificate is { } certificate) access["AGENTNET_CA"] = Path.GetFullPath(new CertificateFolder(certificate).AuthorityFile);
                return access;
            }

            if (Stopwatch.GetElapsedTime(started) > TimeToListen)
                throw new AgentNetException("invalid-setting", "This node has no HTTP interface, from which workers fetch their tasks. Call MapAgentNet() in its program.");
            await Task.Delay(LookInterval);
        }
    }

    /// <summary>Counts how often in a row the program of a worker has ended here.</summary>
    internal int CountEnd(string worker, bool isFailure) => _failures.AddOrUpdate(worker, 1, (_, count) => isFailure ? count + 1 : 1);

    internal void Log(string worker, LogLevel level, string line)
    {
        _output.GetOrAdd(worker, _ => new RecentLogs(options, clock)).CreateLogger(worker).Log(level, "{Line}", line);
        logging.CreateLogger($"{LogCategory}.{worker}").Log(level, "{Line}", line);
    }

    /// <summary>Gives a task to another agent, since the program that had it has ended.</summary>
    /// <param name="cause">Why its program has ended.</param>
    /// <param name="isCrash">Whether it counts towards the crashes of the task.</param>
    internal void GiveBack(AttemptId attempt, string worker, string cause, bool isCrash) => coordinator.ActorRef.Tell(new AttemptRejected
    {
        Attempt = attempt,
        IsStopped = !isCrash,
        HasCrashed = isCrash,
        Problem = new Problem("worker-ended", $"{cause}. `agentnet workers {worker}` says more about this hosted worker."),
    });

    /// <summary>Changes the status of an agent. One that an operator has paused stays paused when its program ends.</summary>
    internal void SetStatus(string agentId, AgentStatus status)
    {
        var isPaused = registry.View.Find(agentId)?.Status is AgentStatus.Inactive or AgentStatus.Maintenance;
        if (!isPaused || status == AgentStatus.Removed) manager.ActorRef.Tell(new SetAgentStatus { AgentId = agentId, Status = status });
    }

    /// <summary>Keeps an agent without a program in the registry while its worker is paused, so that tasks for it are accepted and wait.</summary>
    internal void SetPaused(string agentId, bool isPaused)
    {
        manager.ActorRef.Tell(new WorkerSeen { AgentId = agentId });
        manager.ActorRef.Tell(new SetAgentStatus { AgentId = agentId, Status = isPaused ? AgentStatus.Inactive : AgentStatus.Disconnected });
    }

    internal void KillAll()
    {
        foreach (var instance in _instances.Values) instance.Kill();
    }

    /// <summary>Lets the instances finish their tasks while the HTTP interface still accepts the results.</summary>
    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _isLeaving = true;
        return Task.WhenAll(_instances.Values.Select(instance => instance.StopAsync(TimeForTasks)));
    }

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private HostedInstance Report(WorkerInstance instance)
    {
        var report = instance.Report();
        var agents = report.AgentIds.Select(registry.View.Find).OfType<RegisteredAgent>().ToList();
        report.MaxTasks = agents.Sum(agent => agent.MaxConcurrency);

        // The pause of a worker pauses its agents first. Its instance is paused only when the program has ended and is removed.
        var isEnding = CommandOf(instance.Worker)?.Verb == WorkerCommand.Pause;
        var areAgentsPaused = agents.Count > 0 && agents.TrueForAll(agent => agent.Status is AgentStatus.Inactive or AgentStatus.Maintenance);
        if (report.State == InstanceState.Running && areAgentsPaused && !isEnding) report.State = InstanceState.Paused;
        return report;
    }
}
