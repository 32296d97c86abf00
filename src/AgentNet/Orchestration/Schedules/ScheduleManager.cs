using AgentNet.Common;

namespace AgentNet.Schedules;

/// <summary>Runs the schedules at each full second. The cluster has one such actor; while it moves, two of them do no harm.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ScheduleManager : ReceiveActor, IWithTimers
{
    private readonly CancellationTokenSource _stop = new();
    private readonly ScheduleMetrics _metrics;
    private readonly TimeProvider _clock;

    public ScheduleManager(ScheduleRunner runner, ScheduleMetrics metrics, TimeProvider clock, ILogger<ScheduleManager> log)
    {
        (_metrics, _clock) = (metrics, clock);
        var writers = NodeFitness.Of(Context.System).Writers;
        var isFailing = false;
        var runningSince = clock.GetUtcNow();
        Receive<Look>(_ => Task.Run(async () =>
        {
            await writers.WatchAsync("the runs of schedules", () => runner.RunAsync(runningSince, _stop.Token));
            await metrics.UpdateAsync(_stop.Token);
        }).PipeTo(Self, success: () => new Looked(null), failure: error => new Looked(error)));
        Receive<Looked>(looked =>
        {
            if (looked.Failure is not null && !isFailing) log.LogWarning(looked.Failure, "Schedules cannot be read. Trying again every second.");
            isFailing = looked.Failure is not null;
            Wait();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Wait();

    protected override void PostStop()
    {
        _stop.Cancel();
        _metrics.Stop();
    }

    private void Wait() => Timers.StartSingleTimer("look", new Look(), TimeSpan.FromMilliseconds(1000 - _clock.GetUtcNow().Millisecond));

    private sealed record Look;

    private sealed record Looked(Exception? Failure);
}
