using System.Diagnostics;

namespace AgentNet.Common;

/// <summary>
/// The planned stop of a node. New work goes elsewhere as soon as the application begins to stop. Attempts and the streams of answers then share one
/// time to finish, although the host waits for the streams first.
/// </summary>
internal sealed class NodeDrain
{
    private readonly CancellationTokenSource _halfTime = new();
    private readonly CancellationTokenSource _end = new();
    private readonly Stopwatch _clock = new();

    public NodeDrain([OfNode] ActorSystem system, bool isInOrder, IHostApplicationLifetime host)
    {
        IsInOrder = isInOrder;
        host.ApplicationStopping.Register(() => Begin(system));
    }

    /// <summary>False with earlier defaults: streams then end at once, and the node gets work until the host has stopped its other services.</summary>
    public bool IsInOrder { get; }

    public bool HasBegun => _clock.IsRunning;

    public TimeSpan Elapsed => _clock.Elapsed;

    public CancellationToken HalfTime => _halfTime.Token;

    /// <summary>Cancelled when the node no longer waits for answers.</summary>
    public CancellationToken End => _end.Token;

    private void Begin(ActorSystem system)
    {
        // A node that has left its cluster already gets no answers any more.
        var fitness = NodeFitness.Of(system);
        if (!IsInOrder || fitness.Cluster is null || CoordinatedShutdown.Get(system).ShutdownReason is not null)
        {
            _end.Cancel();
            return;
        }

        var time = CoordinatedShutdown.Get(system).Timeout(CoordinatedShutdown.PhaseServiceRequestsDone);
        _clock.Start();
        fitness.IsDraining = fitness.IsStopping = true;
        _halfTime.CancelAfter(time / 2);
        _end.CancelAfter(time);
        system.WhenTerminated.ContinueWith(_ => _end.Cancel(), TaskScheduler.Default);
    }
}
