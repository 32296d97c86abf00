using AgentNet.Messages;

namespace AgentNet.Common;

/// <summary>Runs a cluster singleton as its child while that is wanted here, and starts it again after a failed write has stopped it.</summary>
internal abstract class SingletonHost(Props singleton) : UntypedActor, IWithTimers
{
    private static readonly Problem Unavailable = new(
        "coordinator-unavailable",
        "The coordinator is not running, most likely because the database does not answer or its disk is full; the log of its node says why. "
        + "Nothing was accepted: try again in a moment.");

    private IActorRef? _child;
    private bool _isWanted;

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(NodeFitness.Checked));

    protected override void OnReceive(object message)
    {
        if (message is Terminated ended && ended.ActorRef.Equals(_child))
        {
            _child = null;
            Timers.StartSingleTimer("restart", new Restart(), TimeSpan.FromSeconds(1 + Random.Shared.NextDouble()));
        }
        else if (message is Restart)
        {
            Start();
        }
        else
        {
            Deliver(message);
        }
    }

    /// <summary>A singleton that has moved away drops its messages. Their senders repeat them, as after a failover.</summary>
    protected virtual void Deliver(object message)
    {
        if (!_isWanted) return;

        if (_child is null) Sender.Tell(Unavailable);
        else _child.Forward(message);
    }

    protected void Want(bool isWanted)
    {
        if (isWanted == _isWanted) return;

        _isWanted = isWanted;
        if (isWanted) Start();
        else if (_child is not null) Context.Stop(_child);
    }

    private void Start()
    {
        if (_isWanted) _child ??= Context.Watch(Context.ActorOf(singleton, "state"));
    }

    private sealed record Restart;
}
