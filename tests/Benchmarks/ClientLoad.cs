using System.Diagnostics;
using AgentNet;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Benchmarks;

/// <summary>A client on each node, which runs one task after another and checks its result. Every fifth client reads the events of its tasks.</summary>
internal sealed class ClientLoad
{
    public const string Header = "                 tasks/s  on nodes  median ms  slowest ms  longest pause s";

    private readonly List<(double Milliseconds, string Node)> _period = [];
    private readonly Stopwatch _periodTime = Stopwatch.StartNew();
    private readonly Stopwatch _sinceResult = Stopwatch.StartNew();
    private readonly Task<int[]> _clients;
    private double _longestPauseSeconds;
    private volatile bool _isStopping;

    /// <param name="threads">The number of threads among which each task chooses one, or 0 for tasks of the pool.</param>
    public ClientLoad(IEnumerable<WebApplication> nodes, int threads = 0) => _clients = Task.WhenAll(
        nodes.Select((node, number) => RunAsync(node.Services.GetRequiredService<TaskClient>(), streams: number % 5 == 4, threads)));

    /// <summary>Describes the tasks that have ended since the last call, in the columns of <see cref="Header"/>.</summary>
    public string TakeFigures(string period)
    {
        lock (_period)
        {
            _period.Sort();
            var figures = _period.Count == 0
                ? $"{period,-16} {0,7}"
                : $"{period,-16} {_period.Count / _periodTime.Elapsed.TotalSeconds,7:0} {_period.DistinctBy(task => task.Node).Count(),9} "
                    + $"{_period[_period.Count / 2].Milliseconds,10:0} {_period[^1].Milliseconds,11:0} {_longestPauseSeconds,16:0.0}";
            _longestPauseSeconds = 0;
            _period.Clear();
            _periodTime.Restart();
            return figures;
        }
    }

    /// <summary>Waits for the open tasks. Throws if any client has seen a wrong result or stream.</summary>
    public async Task<string> StopAsync()
    {
        _isStopping = true;
        var count = (await _clients).Sum();
        return $"{TakeFigures("the last tasks")}\nAll {count:n0} tasks had the right result.";
    }

    private async Task<int> RunAsync(TaskClient tasks, bool streams, int threads)
    {
        var count = 0;
        for (; !_isStopping; count++)
        {
            var (id, time) = ($"{Guid.CreateVersion7()}", Stopwatch.StartNew());
            var request = new TaskRequest(TaskClient.CreateRequest("work", id, typeof(string), options: null)) { Id = id };
            if (threads > 0) request.Agent = $"busy@{Random.Shared.Next(threads)}";
            var ended = await (streams ? StreamAsync(tasks, request) : Retry.WhileUnavailableAsync(() => tasks.RunAsync(request), CancellationToken.None));
            if (await tasks.ReadAsync<string[]>(ended.Result) is not [var text, var node] || text != id)
                throw new InvalidOperationException($"Task {id} has ended with {ended}.");

            lock (_period)
            {
                _period.Add((time.Elapsed.TotalMilliseconds, node));
                _longestPauseSeconds = Math.Max(_longestPauseSeconds, _sinceResult.Elapsed.TotalSeconds);
                _sinceResult.Restart();
            }
        }

        return count;
    }

    private static async Task<TaskEnded> StreamAsync(TaskClient tasks, TaskRequest request)
    {
        var begin = await tasks.GetPositionAsync(after: null, CancellationToken.None);
        List<TaskEvent> events = [];
        await foreach (var happened in await Retry.WhileUnavailableAsync(() => tasks.RunStreamingAsync(request, begin), CancellationToken.None))
            events.Add(happened);
        return events is [{ Submitted: not null }, { Assigned: not null }, .., { Ended: { } ended }]
            ? ended
            : throw new InvalidOperationException($"The stream of {request.Id} has a gap: {string.Join(", ", events.Select(happened => happened.KindCase))}.");
    }
}
