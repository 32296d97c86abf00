using System.Diagnostics.Metrics;

namespace AgentNet.Common;

/// <summary>Runs each <see cref="ILeaderJob"/> on the leader of the cluster, and logs and measures its runs.</summary>
internal static class LeaderJobs
{
    private const string MeterName = "AgentNet";

    // Nodes may be replaced more often than a job is due.
    private static readonly TimeSpan LongestFirstDelay = TimeSpan.FromMinutes(1);

    private static readonly InstrumentAdvice<double> Seconds = new() { HistogramBucketBoundaries = [0.01, 0.1, 1, 10, 60, 600] };

    public static IServiceCollection AddLeaderJob<TJob>(this IServiceCollection services)
        where TJob : class, ILeaderJob => services.AddSingleton<TJob>().AddHostedService<Runner<TJob>>();

    /// <summary>
    /// Whether this node is the leader, or stands in for one that is unfit. Only for actors that also have work on all other nodes: otherwise write an
    /// <see cref="ILeaderJob"/>.
    /// </summary>
    public static bool IsLeader(this Cluster cluster) => cluster.State is var state
        && state.Members.FirstOrDefault(member => member.Address == state.Leader) is { } leader
        && NodeFitness.Of(cluster.System).View.FindDeputy(NodeId.Of(leader.UniqueAddress)) == NodeId.Of(cluster.SelfUniqueAddress);

    // The actor system is created before the job and its stores, since a program that joins a network learns from it where the store is.
    private sealed class Runner<TJob>([OfNode] ActorSystem system, TJob job, TimeProvider clock, IMeterFactory meters, ILogger<TJob> logger) : BackgroundService
        where TJob : ILeaderJob
    {
        private static readonly string Name = typeof(TJob).Name;
        private static readonly string WriterName = $"the changes of {Name}";

        private readonly BackgroundWriters _writers = NodeFitness.Of(system).Writers;

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            if (job.Interval is not { } interval) return;

            var cluster = Cluster.Get(system);
            var duration = meters.Create(MeterName).CreateHistogram("agentnet.job.duration", "s", "How long a periodic job of the leader ran.", advice: Seconds);
            var firstDelay = interval < LongestFirstDelay ? interval : LongestFirstDelay;
            using var timer = new PeriodicTimer(firstDelay, clock);
            while (await timer.WaitForNextTickAsync(stoppingToken))
            {
                var isLeader = cluster.IsLeader();
                timer.Period = isLeader ? interval : firstDelay;
                if (!isLeader)
                {
                    _writers.Succeed(WriterName);
                    continue;
                }

                var started = clock.GetTimestamp();
                var isDone = await TryRunAsync(firstDelay, stoppingToken);
                if (!isDone) timer.Period = firstDelay;

                // Prometheus has a label "job" of its own.
                duration.Record(clock.GetElapsedTime(started).TotalSeconds, new("name", Name), new("outcome", isDone ? "completed" : "failed"));
            }
        }

        private async Task<bool> TryRunAsync(TimeSpan interval, CancellationToken stoppingToken)
        {
            try
            {
                await job.RunAsync(stoppingToken);
                _writers.Succeed(WriterName);
                return true;
            }
            catch (Exception failure) when (failure is not OperationCanceledException || !stoppingToken.IsCancellationRequested)
            {
                logger.LogWarning(failure, "{Service} has failed. Trying again in {Interval}.", Name, interval);
                _writers.Fail(WriterName, failure, interval);
                return false;
            }
        }
    }
}
