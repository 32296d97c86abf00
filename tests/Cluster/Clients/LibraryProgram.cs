using AgentNet;
using ClusterTests.Nodes;
using ClusterTests.Stories;

namespace ClusterTests.Clients;

/// <summary>A program that uses AgentNet.Client: it waits for many tasks and follows the events, all at one node until that node dies.</summary>
internal sealed class LibraryProgram : IDisposable
{
    private const int Tasks = 30;
    private const int Milliseconds = 5000;
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private readonly CancellationTokenSource _closing = new(WaitLimit.Of(Limit));
    private readonly AgentNetHttpClient _network;
    private readonly Task<int[]> _results;
    private readonly Task<List<RemoteTaskEvent>> _events;

    public LibraryProgram(TestCluster cluster, NodeProcess first, string name)
    {
        var options = new AgentNetHttpClientOptions();
        foreach (var node in cluster.Nodes.OrderByDescending(node => node == first)) options.Nodes.Add(node.Http.BaseAddress!);
        _network = new AgentNetHttpClient(options);
        _events = FollowAsync($"{name}-");
        _results = Task.WhenAll(Enumerable.Range(0, Tasks).Select(number =>
            _network.AskAsync<int>("sleep", Milliseconds, new RemoteTaskOptions { Id = $"{name}-{number}" }, _closing.Token)));
    }

    /// <summary>Checks, after the death of the node, that every result and every end of a task has arrived exactly once.</summary>
    public async Task CheckAsync(Stage stage)
    {
        stage.Expect((await _results).All(result => result == Milliseconds), "a wait of the client library returned another result");
        var events = await _events;
        stage.Expect(events.DistinctBy(happened => happened.Id).Count() == events.Count, "the client library repeated an event");
        stage.Expect(events.Where(happened => happened.State is not null).DistinctBy(happened => happened.TaskId).Count() == Tasks, "a task of the client library ended twice");
        stage.Tell($"{Tasks} waits and a stream of the client library went on elsewhere");
    }

    public void Dispose()
    {
        _closing.Cancel();
        _network.Dispose();
    }

    private async Task<List<RemoteTaskEvent>> FollowAsync(string ids)
    {
        var events = new List<RemoteTaskEvent>();
        await foreach (var happened in _network.ReadEventsAsync(cancellationToken: _closing.Token))
        {
            if (happened.TaskId?.StartsWith(ids, StringComparison.Ordinal) != true) continue;

            events.Add(happened);
            if (events.Count(one => one.State is not null) == Tasks) break;
        }

        return events;
    }
}
