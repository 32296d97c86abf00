using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using AgentNet.Common;
using AgentNet.Telemetry;
using Akka.Actor;
using Akka.Cluster;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Tests.Common;

public sealed class LeaderJobTests
{
    private const string OneNode = """
        akka { loglevel = OFF, stdout-loglevel = OFF, actor.provider = cluster, remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 } }
        """;

    [Fact]
    public async Task A_job_runs_only_on_the_leader_and_again_after_a_failure()
    {
        using var system = ActorSystem.Create("jobs", OneNode);
        var cluster = Cluster.Get(system);
        await using var services = new ServiceCollection()
            .AddLogging().AddMetrics().AddSingleton(system).AddKeyedSingleton(OfNodeAttribute.NodeKey, system)
            .AddSingleton(TimeProvider.System).AddLeaderJob<FailsOnce>().BuildServiceProvider();
        var runs = new ConcurrentQueue<string>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Scope == services.GetService<IMeterFactory>() && instrument.Meter.Name == AgentNetMetrics.Name)
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((instrument, _, tags, _) => runs.Enqueue($"{instrument.Name} {tags[0].Value} {tags[1].Value}"));
        listener.Start();

        // A node that has not joined a cluster is not its leader.
        var runner = services.GetRequiredService<IHostedService>();
        await runner.StartAsync(default);
        await cluster.JoinAsync(cluster.SelfAddress);
        await Wait.UntilAsync(() => runs.Count, count => count >= 2);
        await runner.StopAsync(default);

        runs.Take(2).ShouldBe(["agentnet.job.duration FailsOnce failed", "agentnet.job.duration FailsOnce completed"]);
        services.GetRequiredService<FailsOnce>().RanWithoutLeader.ShouldBeFalse();
    }

    [Fact]
    public async Task A_rare_job_runs_soon_after_the_start_and_then_at_its_interval()
    {
        using var system = ActorSystem.Create("jobs", OneNode);
        var (cluster, clock) = (Cluster.Get(system), new FakeTimeProvider());
        await cluster.JoinAsync(cluster.SelfAddress);
        await using var services = new ServiceCollection()
            .AddLogging().AddMetrics().AddSingleton(system).AddKeyedSingleton(OfNodeAttribute.NodeKey, system)
            .AddSingleton<TimeProvider>(clock).AddLeaderJob<Monthly>().BuildServiceProvider();
        var (job, runner) = (services.GetRequiredService<Monthly>(), services.GetRequiredService<IHostedService>());
        await runner.StartAsync(default);

        await Wait.UntilAsync(() => CountAfter(TimeSpan.FromMinutes(1)), runs => runs > 0);
        await Wait.UntilAsync(() => CountAfter(TimeSpan.FromDays(1)), runs => runs > 1);
        await runner.StopAsync(default);

        (job.Runs.ElementAt(1) - job.Runs.First()).ShouldBeGreaterThan(TimeSpan.FromDays(20));

        int CountAfter(TimeSpan time)
        {
            clock.Advance(time);
            return job.Runs.Count;
        }
    }

    private sealed class Monthly(TimeProvider clock) : ILeaderJob
    {
        public ConcurrentQueue<DateTimeOffset> Runs { get; } = [];

        public TimeSpan? Interval => TimeSpan.FromDays(30);

        public Task RunAsync(CancellationToken cancellationToken)
        {
            Runs.Enqueue(clock.GetUtcNow());
            return Task.CompletedTask;
        }
    }

    private sealed class FailsOnce(ActorSystem system) : ILeaderJob
    {
        private int _runs;

        public bool RanWithoutLeader { get; private set; }

        public TimeSpan? Interval => TimeSpan.FromMilliseconds(1);

        public Task RunAsync(CancellationToken cancellationToken)
        {
            RanWithoutLeader |= Cluster.Get(system).State.Leader is null;

            // A request that times out must not be taken for the end of the program.
            return ++_runs == 1 ? throw new TaskCanceledException() : Task.CompletedTask;
        }
    }
}
