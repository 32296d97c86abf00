using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Text.Json;
using ClusterTests.Judging;
using ClusterTests.Nodes;

namespace ClusterTests.Clients;

/// <summary>
/// A client as users write one: each task has an id, and a request that gets no answer, or a 503, is repeated at another
/// node.
/// </summary>
internal sealed class Client(TestCluster cluster, History history) : IDisposable
{
    private const int PageSize = 1000;
    private static readonly TimeSpan TryAgainAfter = TimeSpan.FromMilliseconds(100);

    private readonly CancellationTokenSource _closing = new();
    private readonly ConcurrentDictionary<string, TestTask> _accepted = [];
    private readonly ConcurrentQueue<(DateTime Began, TimeSpan Took)> _acceptances = [];

    private static TimeSpan Patience => WaitLimit.Of(TimeSpan.FromSeconds(90));

    private static TimeSpan EndLimit => WaitLimit.Of(TimeSpan.FromMinutes(2));

    /// <summary>The longest time until a task was accepted.</summary>
    public TimeSpan SlowestAcceptance => _acceptances.Max(acceptance => acceptance.Took);

    /// <summary>The same for the tasks that were submitted after a moment.</summary>
    public TimeSpan SlowestAcceptanceAfter(DateTime moment) => _acceptances.Where(acceptance => acceptance.Began >= moment).Max(acceptance => acceptance.Took);

    /// <summary>The time from a moment until a task was accepted that was submitted after it; null if there is none yet.</summary>
    public TimeSpan? AcceptedAgainAfter(DateTime moment) =>
        _acceptances.Where(acceptance => acceptance.Began >= moment).Min(acceptance => (DateTime?)(acceptance.Began + acceptance.Took)) - moment;

    /// <summary>Returns when a node has confirmed the task.</summary>
    public Task SubmitAsync(TestTask task) => SubmitAsync(task, only: null);

    public async Task SubmitAsync(TestTask task, NodeProcess? only)
    {
        var (began, clock) = (DateTime.UtcNow, Stopwatch.StartNew());
        var (_, answer) = await RepeatAsync<Submitted>(TimeSpan.FromSeconds(5), (http, stop) => http.PostAsJsonAsync("/v1/tasks", BodyOf(task), stop), only);
        _acceptances.Enqueue((began, clock.Elapsed));
        history.Acceptances.Enqueue(new Acceptance(
            task.Id, task.Expected, IsRepeated: !_accepted.TryAdd(task.Id, task), answer.Existing));
    }

    /// <summary>Asks one node once. Returns the code of its refusal, and how long it took.</summary>
    public static async Task<(string? Code, TimeSpan Took)> TrySubmitAsync(NodeProcess node, TestTask task)
    {
        var clock = Stopwatch.StartNew();
        using var answer = await node.Http.PostAsJsonAsync("/v1/tasks", BodyOf(task));
        var body = await answer.Content.ReadFromJsonAsync<JsonElement>();
        return (body.TryGetProperty("code", out var code) ? code.GetString() : null, clock.Elapsed);
    }

    /// <summary>Returns when the task has ended.</summary>
    public async Task<SeenTask> WaitAsync(string taskId)
    {
        var last = "";
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < EndLimit;)
        {
            var (node, task) = await RepeatAsync<SeenTask>(TimeSpan.FromSeconds(15), (http, stop) => http.GetAsync($"/v1/tasks/{taskId}?wait=10", stop));
            last = $"{task.State} at {node.Name}";
            if (task.FinishedAt is null) continue;

            // The node may die before it has sent a large result.
            history.Looks.Enqueue(new Look(taskId, node.Name, await GetEndAsync(task)));
            return task;
        }

        throw new StoryFailedException($"{taskId} has not ended within {EndLimit.TotalSeconds} s. Its last state was {last}.");
    }

    public async Task<SeenTask> RunAsync(TestTask task)
    {
        await SubmitAsync(task);
        return await WaitAsync(task.Id);
    }

    /// <summary>Sends a request that can be repeated. The oracle does not learn of it.</summary>
    public Task PostAsync(string path, object body) => RepeatAsync<object>(TimeSpan.FromSeconds(15), (http, stop) => http.PostAsJsonAsync(path, body, stop));

    public Task SignalAsync(string name, string key) => PostAsync($"/v1/signals/{name}/{key}?id={name}-{key}", true);

    /// <param name="filter">Such as "capability=echo".</param>
    public async Task<int> CountTasksAsync(string filter) => (await ListAsync<SeenTask>($"/v1/tasks?{filter}&")).Count;

    /// <summary>Returns the ids of the tasks that sleep until a signal of this name arrives, with their id as its key.</summary>
    public async Task<List<string>> FindWaitingAsync(string signal) =>
        [.. (await ListAsync<WaitingTask>("/v1/signals/waiting?")).Where(task => task.Signals.Contains($"{signal}/{task.TaskId}")).Select(task => task.TaskId)];

    /// <summary>Asks every node for every task that was accepted.</summary>
    public Task LookAtAllAsync() => Task.WhenAll(cluster.Nodes.Select(LookAtAllAsync));

    /// <summary>Cancels all open requests, for a story that has failed.</summary>
    public void Dispose() => _closing.Cancel();

    private async Task LookAtAllAsync(NodeProcess node)
    {
        // The newest tasks come first, so those of earlier stories need not be read.
        var ends = new Dictionary<string, string>();
        for (string? next = ""; next is not null && ends.Count < _accepted.Count;)
        {
            var path = $"/v1/tasks?pageSize={PageSize}{(next == "" ? "" : $"&pageToken={next}")}";
            var (_, page) = await RepeatAsync<Page<SeenTask>>(TimeSpan.FromSeconds(30), (http, stop) => http.GetAsync(path, stop), node);
            var ours = page.Tasks.Where(task => _accepted.ContainsKey(task.Id)).ToList();
            foreach (var (task, end) in ours.Zip(await Task.WhenAll(ours.Select(task => GetEndAsync(task, node))))) ends.Add(task.Id, end);
            next = page.NextPageToken;
        }

        foreach (var id in _accepted.Keys) history.Looks.Enqueue(new Look(id, node.Name, ends.GetValueOrDefault(id, "unknown")));
    }

    /// <param name="path">Ends with '?' or '&amp;'.</param>
    private async Task<List<T>> ListAsync<T>(string path)
    {
        var all = new List<T>();
        for (string? next = ""; next is not null;)
        {
            var query = $"pageSize={PageSize}{(next == "" ? "" : $"&pageToken={Uri.EscapeDataString(next)}")}";
            var (_, page) = await RepeatAsync<Page<T>>(TimeSpan.FromSeconds(30), (http, stop) => http.GetAsync(path + query, stop));
            all.AddRange(page.Tasks);
            next = page.NextPageToken;
        }

        return all;
    }

    // Earlier versions refuse fields that they do not know.
    private static object BodyOf(TestTask task) => task.Region is null
        ? new { task.Id, task.Capability, task.Input, task.Agent, task.Dependencies }
        : new { task.Id, task.Capability, task.Input, task.Agent, task.Dependencies, task.Region };

    /// <summary>Returns how a task ended, as in <see cref="Look.End"/>. A large result has its own path, which all nodes know.</summary>
    private async Task<string> GetEndAsync(SeenTask task, NodeProcess? only = null)
    {
        if (task.FinishedAt is null) return $"still {task.State}";
        if (task.Problem is not null) return $"{task.State} {task.Problem.Code}";

        var result = task.Result ?? (await RepeatAsync<JsonDocument>(TimeSpan.FromSeconds(5), (http, stop) => http.GetAsync(task.ResultPath, stop), only)).Answer.RootElement;
        return $"{task.State} {result.GetRawText()}";
    }

    private async Task<(NodeProcess Node, T Answer)> RepeatAsync<T>(
        TimeSpan timeout, Func<HttpClient, CancellationToken, Task<HttpResponseMessage>> request, NodeProcess? only = null)
        where T : class
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < Patience; await Task.Delay(TryAgainAfter, _closing.Token))
        {
            var node = only ?? cluster.PickReady();
            if (node is not null && await TryAsync<T>(node, timeout, request) is { } answer) return (node, answer);
        }

        throw new StoryFailedException($"No node answered a client within {Patience.TotalSeconds} s.");
    }

    /// <summary>Returns null if the request should be repeated at another node.</summary>
    private static async Task<T?> TryAsync<T>(
        NodeProcess node, TimeSpan timeout, Func<HttpClient, CancellationToken, Task<HttpResponseMessage>> request)
        where T : class
    {
        using var limit = new CancellationTokenSource(timeout);
        try
        {
            using var answer = await request(node.Http, limit.Token);
            if (answer.IsSuccessStatusCode) return await answer.Content.ReadFromJsonAsync<T>(limit.Token);
            if (answer.StatusCode == HttpStatusCode.ServiceUnavailable) return null;
            throw new StoryFailedException($"{node.Name} answered {(int)answer.StatusCode}: {await answer.Content.ReadAsStringAsync(limit.Token)}");
        }
        catch (Exception silence) when (silence is HttpRequestException or OperationCanceledException or IOException)
        {
            return null;
        }
    }

    private sealed record Submitted(bool Existing);

    private sealed record WaitingTask(string TaskId, IReadOnlyList<string> Signals);

    private sealed record Page<T>(IReadOnlyList<T> Tasks, string? NextPageToken);
}
