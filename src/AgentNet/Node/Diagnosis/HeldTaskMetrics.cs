using System.Diagnostics.Metrics;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Telemetry;

namespace AgentNet.Node.Diagnosis;

/// <summary>Reports the number of held tasks. Only the coordinator's node does, so that sums over all nodes are right.</summary>
internal sealed class HeldTaskMetrics(AgentNetMetrics metrics, TaskClient tasks, IMeterFactory meters, TimeProvider clock) : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private long? _countedTurn;
    private int _count;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var gauge = meters.Create(AgentNetMetrics.Name).CreateObservableGauge(
            "agentnet.tasks.held", Read, "{task}", "Sleeping tasks that wait for a correction of their code, or for `agentnet retry`.");
        using var timer = new PeriodicTimer(Interval, clock);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            // Held tasks sleep, so the database is asked only while some tasks sleep, and after something has changed.
            if (!gauge.Enabled || metrics.Statistics is not { } statistics || statistics.LastTurn == _countedTurn) continue;

            try
            {
                _count = statistics.Sleeping == 0 ? 0 : await tasks.CountAsync(new FindTasks { Held = true }, stoppingToken);
                _countedTurn = statistics.LastTurn;
            }
            catch (Exception failure) when (failure is not OperationCanceledException || !stoppingToken.IsCancellationRequested)
            {
                // The last count stays until the next one succeeds. An error here would stop the whole program.
            }
        }
    }

    private IEnumerable<Measurement<long>> Read() => metrics.Statistics is null ? [] : [new(_count)];
}
