using System.Runtime.CompilerServices;
using AgentNet;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace Benchmarks;

/// <summary>
/// Grows a cluster from 1 to 16 nodes under load, and measures how much of their capacity it uses. That capacity is fixed, and the work waits instead of
/// computing, so the nodes can share a few cores, although 16 of them can saturate two.
/// </summary>
internal sealed class ScalingCurve
{
    private const int SlotsPerNode = 4;
    private const int ClientsPerSlot = 4;
    private const int BarWidth = 48;

    private static readonly int[] Sizes = [1, 2, 4, 8, 16];
    private static readonly TimeSpan TaskTime = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(20);

    private readonly List<Task> _clients = [];
    private volatile bool _isOver;
    private int _tasks;
    private int _chats;

    public static async Task MeasureAsync(string folder, string postgres)
    {
        // Sixteen nodes then fit into PostgreSQL's default of 100 connections.
        postgres += ";Maximum Pool Size=4";
        var curve = new ScalingCurve();
        List<WebApplication> nodes = [.. await BenchmarkNode.StartNetworkAsync(folder, postgres, count: 1, Configure)];
        curve.AddClients(nodes[0]);
        List<Point> points = [];
        foreach (var size in Sizes)
        {
            var added = await BenchmarkNode.JoinAsync(folder, postgres, BenchmarkNode.AddressOf(nodes[0]), nodes.Count, size - nodes.Count, Configure);
            added.ForEach(curve.AddClients);
            nodes.AddRange(added);
            await Task.Delay(SettlingTime);
            points.Add(await curve.CountAsync(size));
            Console.Error.WriteLine($"{size} of {Sizes[^1]} nodes are measured");
        }

        curve._isOver = true;
        await Task.WhenAll(curve._clients);
        Plot("tasks", points, point => point.Tasks);
        Plot("chats", points, point => point.Chats);
    }

    private static void Configure(AgentNetBuilder net)
    {
        var slots = new SemaphoreSlim(SlotsPerNode);
        net.AddAgent("waiter", "wait", (string text, CancellationToken stop) => OccupyAsync(slots, TaskTime, text, stop));
        net.AddAgent(new WaitingModel().AsAIAgent(name: "support"));
    }

    private static async Task<string> OccupyAsync(SemaphoreSlim slots, TimeSpan time, string result, CancellationToken stop)
    {
        await slots.WaitAsync(stop);
        try
        {
            await Task.Delay(time, stop);
            return result;
        }
        finally
        {
            slots.Release();
        }
    }

    private static void Plot(string work, List<Point> points, Func<Point, double> rateOf)
    {
        Console.WriteLine($"nodes  {work}/s  times one node");
        foreach (var point in points)
        {
            var factor = rateOf(point) / rateOf(points[0]);
            var bar = new string('#', (int)Math.Round(factor * BarWidth / Sizes[^1])).PadRight(point.Nodes * BarWidth / Sizes[^1], '.');
            Console.WriteLine($"{point.Nodes,5} {rateOf(point),8:0.0} {factor,5:0.0} {bar}");
        }
    }

    private void AddClients(WebApplication node)
    {
        var tasks = node.Services.GetRequiredService<TaskClient>();
        var agent = node.Services.GetRequiredKeyedService<AIAgent>("support");
        for (var client = 0; client < SlotsPerNode * ClientsPerSlot; client++) _clients.AddRange(Task.Run(CallAsync), Task.Run(ChatAsync));

        async Task CallAsync()
        {
            for (; !_isOver; Interlocked.Increment(ref _tasks)) await tasks.CallAsync<string>("wait", "hello");
        }

        async Task ChatAsync()
        {
            for (; !_isOver; Interlocked.Increment(ref _chats)) await agent.RunAsync("Hello", await agent.CreateSessionAsync());
        }
    }

    private async Task<Point> CountAsync(int nodes)
    {
        var (tasks, chats) = (_tasks, _chats);
        await Task.Delay(Duration);
        if (_clients.Find(client => client.IsFaulted) is { } failed) await failed;
        return new Point(nodes, (_tasks - tasks) / Duration.TotalSeconds, (_chats - chats) / Duration.TotalSeconds);
    }

    private sealed record Point(int Nodes, double Tasks, double Chats);

    private sealed class WaitingModel : IChatClient
    {
        private readonly SemaphoreSlim _slots = new(SlotsPerNode);

        public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options, CancellationToken cancellationToken) =>
            GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

        public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
            IEnumerable<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            yield return new ChatResponseUpdate(ChatRole.Assistant, await OccupyAsync(_slots, AnswerTime, "Hello.", cancellationToken));
        }

        public object? GetService(Type serviceType, object? serviceKey) => null;

        public void Dispose()
        {
        }
    }
}
