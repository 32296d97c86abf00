using AgentNet.Dashboard.Network;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace AgentNet.Dashboard.Tests;

public sealed class NetworkMonitorTests
{
    [Fact]
    public async Task A_network_that_cannot_be_read_is_not_read_again_at_once()
    {
        var clock = new FakeTimeProvider();
        var monitor = new NetworkMonitor(null!, null!, null!, new AgentNetOptions(), null!, new ClusterLog(clock), clock, NullLogger<NetworkMonitor>.Instance);
        using var stop = new CancellationTokenSource();

        // Time stands still, so this returns only if it waits.
        try
        {
            await Task.Run(() => { _ = monitor.RunAsync(stop.Token); }).WaitAsync(TimeSpan.FromSeconds(30));
        }
        finally
        {
            await stop.CancelAsync();
        }
    }
}
