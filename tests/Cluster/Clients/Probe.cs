using System.Collections.Concurrent;
using System.Diagnostics;
using ClusterTests.Nodes;

namespace ClusterTests.Clients;

/// <summary>
/// Measures availability as a user behind a load balancer sees it. Requests go out at a fixed rate, in turn to the nodes that have passed their last
/// health check, and are never repeated. A request succeeds if the result of its task arrives in time.
/// </summary>
internal sealed class Probe : IAsyncDisposable
{
    /// <summary>The time between two requests. Each request that fails stands for this much downtime.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(2);

    // The time between the health checks of a node, and their timeout.
    private static readonly TimeSpan HealthInterval = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentDictionary<NodeProcess, bool> _isHealthy;
    private readonly Task _running;
    private int _requests;
    private int _failures;

    /// <param name="nodes">They must be ready.</param>
    public Probe(IReadOnlyList<NodeProcess> nodes)
    {
        _isHealthy = new(nodes.Select(node => KeyValuePair.Create(node, true)));
        _running = Task.WhenAll([SendAllAsync(nodes), .. nodes.Select(WatchAsync)]);
    }

    /// <summary>The number of requests that have ended.</summary>
    public int Requests => Volatile.Read(ref _requests);

    public int Failures => Volatile.Read(ref _failures);

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _running;
        _stopping.Dispose();
    }

    private async Task SendAllAsync(IReadOnlyList<NodeProcess> nodes)
    {
        var clock = Stopwatch.StartNew();
        var requests = new List<Task>();
        while (!_stopping.IsCancellationRequested)
        {
            var healthy = nodes.Where(node => _isHealthy[node]).ToList();
            requests.Add(CountAsync(healthy.Count == 0 ? null : healthy[requests.Count % healthy.Count]));

            // A timer would skip requests while the machine is busy, and so hide downtime.
            var early = (requests.Count * Interval) - clock.Elapsed;
            if (early > TimeSpan.Zero) await Task.Delay(early);
        }

        await Task.WhenAll(requests);
    }

    private async Task CountAsync(NodeProcess? node)
    {
        if (node is null || !await SucceedsAsync(RequestTimeout, stop => RunTaskAsync(node, stop))) Interlocked.Increment(ref _failures);
        Interlocked.Increment(ref _requests);
    }

    private async Task WatchAsync(NodeProcess node)
    {
        while (!_stopping.IsCancellationRequested)
        {
            var next = Task.Delay(HealthInterval);
            _isHealthy[node] = await SucceedsAsync(HealthInterval, async stop =>
            {
                using var answer = await node.Http.GetAsync("/health/ready", stop);
                return answer.IsSuccessStatusCode;
            });
            await next;
        }
    }

    private static async Task<bool> RunTaskAsync(NodeProcess node, CancellationToken stop)
    {
        using var answer = await node.Http.PostAsJsonAsync("/v1/tasks?wait=10", new { capability = "echo", input = "probe" }, stop);
        return answer.IsSuccessStatusCode && await answer.Content.ReadFromJsonAsync<SeenTask>(stop) is { State: "completed" };
    }

    private static async Task<bool> SucceedsAsync(TimeSpan timeout, Func<CancellationToken, Task<bool>> request)
    {
        using var limit = new CancellationTokenSource(timeout);
        try
        {
            return await request(limit.Token);
        }
        catch (Exception silence) when (silence is HttpRequestException or OperationCanceledException or IOException)
        {
            return false;
        }
    }
}
