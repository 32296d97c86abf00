using System.Diagnostics.Metrics;
using AgentNet.Telemetry;

namespace AgentNet.Schedules;

/// <summary>Reports schedules that need attention. Only the node with the <see cref="ScheduleManager"/> does, so that sums over all nodes are right.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ScheduleMetrics
{
    private const int MaxCount = 1000;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly ScheduleClient _schedules;
    private readonly TimeProvider _clock;
    private long? _readAt;
    private (int Failing, int Late) _found;

    public ScheduleMetrics(ScheduleClient schedules, TimeProvider clock, IMeterFactory meters)
    {
        (_schedules, _clock) = (schedules, clock);
        var meter = meters.Create(AgentNetMetrics.Name);
        meter.CreateObservableGauge("agentnet.schedules.failing", () => Read(_found.Failing), "{schedule}", "Schedules whose last tasks have all failed.");
        meter.CreateObservableGauge("agentnet.schedules.late", () => Read(_found.Late), "{schedule}", "Schedules that were due more than a minute ago.");
    }

    /// <summary>Counts again, if some time has passed.</summary>
    internal async Task UpdateAsync(CancellationToken cancellationToken)
    {
        if (_readAt is { } last && _clock.GetElapsedTime(last) < Interval) return;

        var troubled = await _schedules.FindTroubledAsync(MaxCount, cancellationToken);
        (_found, _readAt) = ((troubled.Count(schedule => schedule.IsFailing), troubled.Count(schedule => schedule.IsLate)), _clock.GetTimestamp());
    }

    /// <summary>Called when the manager moves to another node.</summary>
    internal void Stop() => _readAt = null;

    private IEnumerable<Measurement<long>> Read(int count) => _readAt is null ? [] : [new(count)];
}
