using System.Collections.Concurrent;
using System.Net;
using ClusterTests.Nodes;

namespace ClusterTests.Clients;

/// <summary>Submits tasks to each node of a region all the time, whether it should work or not, and records which ones were accepted.</summary>
internal sealed class RegionTraffic : IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    private readonly CancellationTokenSource _stopping = new();
    private readonly ConcurrentQueue<(string Id, DateTime At)> _accepted = [];

    public RegionTraffic(TestRegion region)
    {
        Region = region;
        foreach (var node in region.Cluster.Nodes) _ = SubmitAsync(node);
    }

    public TestRegion Region { get; }

    /// <summary>The tasks, each with the time at which its confirmation arrived.</summary>
    public IReadOnlyCollection<(string Id, DateTime At)> Accepted => _accepted;

    public Task<TimeSpan> WaitForMoreAsync(int tasks)
    {
        var goal = _accepted.Count + tasks;
        return TestCluster.UntilAsync($"{Region.Name} accepts {tasks} tasks", TimeSpan.FromSeconds(90), () => Task.FromResult(_accepted.Count >= goal));
    }

    /// <summary>Returns the accepted tasks that a node does not know. All others must complete with the right result.</summary>
    public async Task<List<(string Id, DateTime At)>> FindLostAsync(NodeProcess node)
    {
        var lost = new List<(string, DateTime)>();
        foreach (var task in _accepted)
        {
            using var answer = await node.Http.GetAsync($"/v1/tasks/{task.Id}?wait=60");
            if (answer.StatusCode == HttpStatusCode.NotFound) lost.Add(task);
            else if (await answer.Content.ReadFromJsonAsync<SeenTask>() is var seen && seen?.Result?.GetString() != task.Id)
                throw new StoryFailedException($"{task.Id} has not completed after the take-over: {(int)answer.StatusCode} {seen}");
        }

        return lost;
    }

    public void Dispose() => _stopping.Cancel();

    private async Task SubmitAsync(NodeProcess node)
    {
        for (; !_stopping.IsCancellationRequested; await Task.Delay(Pause))
        {
            try
            {
                var id = $"{Region.Name}-{Guid.NewGuid():n}";
                using var answer = await node.Http.PostAsJsonAsync("/v1/tasks", new { id, capability = "echo", input = id });
                if (answer.IsSuccessStatusCode) _accepted.Enqueue((id, DateTime.UtcNow));
            }
            catch (Exception silence) when (silence is HttpRequestException or OperationCanceledException or IOException)
            {
                // The node waits, or has ended.
            }
        }
    }
}
