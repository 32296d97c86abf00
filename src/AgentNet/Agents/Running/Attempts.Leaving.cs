using AgentNet.Common;
using AgentNet.Messages;
using Akka;
using Akka.DependencyInjection;
using Akka.Event;

namespace AgentNet.Agents;

/// <summary>Ends the work of a node that stops, is drained, or has lost its store.</summary>
public sealed partial class Attempts
{
    private readonly NodeDrain _drain = DependencyResolver.For(Context.System).Resolver.GetService<NodeDrain>();
    private readonly NodeFitness _fitness = NodeFitness.Of(Context.System);
    private readonly List<IActorRef> _waitingForEnd = [];

    private void FinishAtShutdown()
    {
        var (self, cluster, shutdown) = (Self, Cluster.Get(Context.System), CoordinatedShutdown.Get(Context.System));

        // The host may still be waiting for the streams of answers.
        _drain.HalfTime.Register(() => self.Tell(new FinishAttempts(), ActorRefs.Nobody));

        // The tasks of a node that was removed from the cluster run elsewhere already. A node that ends because its replica has failed cannot store their
        // results, and while it waits, no other node takes over its coordinator.
        shutdown.AddTask(
            CoordinatedShutdown.PhaseServiceRequestsDone,
            "finish-attempts",
            async () =>
            {
                if (cluster.IsTerminated || shutdown.ShutdownReason is CoordinatedShutdown.ClusterDowningReason) return Done.Instance;

                Task finished = self.Ask<AttemptsFinished>(new FinishAttempts());
                await finished.WaitAsync(_drain.HasBegun ? _drain.End : CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return Done.Instance;
            });
    }

    private void Finish()
    {
        _log.Info("Taking no new work. {0} attempts have not ended yet.", _attempts.Count);
        _waitingForEnd.Add(Sender);
        if (_drain.IsInOrder) _fitness.IsDraining = true;
        _runner.BeginLeaving(_drain.Elapsed);
        RenewLeases();
        TellWhenFinished();
    }

    private void TellWhenFinished()
    {
        if (_attempts.Count == 0) _waitingForEnd.ForEach(waiting => waiting.Tell(new AttemptsFinished()));
    }

    private void GiveBackWithoutStore()
    {
        if (!_fitness.StoreLost.IsCancellationRequested) return;

        var count = GiveBack(_ => true, new Problem("node-unfit", $"Node {_node} cannot use the store."));
        if (count > 0) _log.Warning("{0} tasks continue on other nodes, since this one cannot use the store. Their unstored steps run again.", count);
    }

    /// <summary>Cancels running attempts, so that their tasks start again elsewhere. Returns their number.</summary>
    private int GiveBack(Func<Attempt, bool> isAffected, Problem reason)
    {
        var running = _attempts.Values.Where(attempt => attempt.Result is null && isAffected(attempt)).Select(attempt => attempt.Id).ToList();
        CancelAttempts(running, reason.Code);
        foreach (var attempt in running) _coordinator.Tell(new AttemptRejected { Attempt = attempt, Problem = reason, IsStopped = true });
        return running.Count;
    }
}
