using AgentNet.Common;
using AgentNet.HostedWorkers;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>Reports the hosted workers of this node to the <see cref="WorkerManager"/>, and receives its orders.</summary>
internal sealed class HostedWorkerActor : ReceiveActor, IWithTimers
{
    public const string Name = "hosted-workers";

    private static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan CleaningInterval = TimeSpan.FromSeconds(10);

    // For nodes without hosted workers. Only a new manager needs their report, and the proxy keeps it until that manager has started.
    private static readonly TimeSpan EmptyReportInterval = TimeSpan.FromSeconds(2);

    private readonly WorkerHost _host;
    private readonly WorkerCommands _commands;
    private readonly CancellationTokenSource _stop = new();
    private readonly bool _hasWorkers;
    private readonly bool _hasContainers;

    public HostedWorkerActor(WorkerHost host, IRequiredActor<WorkerManager> manager, AgentNetOptions options, Database database, WorkerCommands commands)
    {
        _host = host;
        _commands = commands;
        var cluster = Cluster.Get(Context.System);
        var node = NodeId.Of(cluster.SelfUniqueAddress);
        _hasWorkers = options.HostedWorkers.Count > 0;
        _hasContainers = options.HostedWorkers.Values.Any(worker => worker.Image is not null);
        var containers = host.Containers = new ContainerEngine(
            options.ContainerEngine, database.StoreId, node, () => [.. cluster.State.Members.Select(member => NodeId.Of(member.UniqueAddress))])
        {
            RelayImage = options.ContainerRelayImage,
            OpenSandboxServer = () => host.OpenSandboxServer!(),
        };

        // The other nodes have started instances in place of these.
        cluster.RegisterOnMemberRemoved(host.KillAll);

        Receive<SendReport>(_ =>
        {
            host.CheckMemory();
            if (host.IsReady && !NodeWait.Of(Context.System).IsWaiting) manager.ActorRef.Tell(host.Report(node));
        });
        Receive<InstanceOrder>(host.Follow);

        // If the engine does not answer, the state of the next instance says so.
        Receive<RemoveLeftovers>(clean => _ = containers.RemoveLeftoversAsync());
        Receive<GetHostReport>(_ => host.MeasureAsync(node).PipeTo(Sender));
        Receive<GetWorkerOutput>(wanted => Sender.Tell(host.ReadOutput(wanted.Worker, wanted.Limit)));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Timers.StartPeriodicTimer("report", new SendReport(), ReportInterval, _hasWorkers ? ReportInterval : EmptyReportInterval);
        if (_hasContainers) Timers.StartPeriodicTimer("clean", new RemoveLeftovers(), CleaningInterval);
        if (_hasWorkers) _ = Task.Run(() => _commands.WatchAsync(_host.SeeCommands, _stop.Token));
    }

    protected override void PostStop()
    {
        _stop.Cancel();
        _host.KillAll();
    }

    private sealed record SendReport;
    private sealed record RemoveLeftovers;
}
