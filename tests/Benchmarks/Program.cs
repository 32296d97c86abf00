using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Json;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using Benchmarks;
using Microsoft.Extensions.DependencyInjection;

// Measures the figures of docs/benchmarks.md on this machine:
//   dotnet run -c Release --project tests/Benchmarks [-- --postgres CONNECTION]
//   dotnet run -c Release --project tests/Benchmarks -- network CONNECTION|replicated
//   dotnet run -c Release --project tests/Benchmarks -- cost
//   dotnet run --project tests/Benchmarks -- curve CONNECTION
//   dotnet run -c Release --project tests/Benchmarks -- durable|rounds [--postgres CONNECTION]
//   dotnet run -c Release --project tests/Benchmarks -- turns [SECONDS] [--postgres CONNECTION]
//   dotnet run -c Release --project tests/Benchmarks -- chats PEOPLE [--postgres CONNECTION]
//   dotnet run -c Release --project tests/Benchmarks -- streams ANSWERS TOKENS_PER_SECOND
//   dotnet run -c Release --project tests/Benchmarks -- sleepers NUMBER --signals
//   dotnet run -c Release --project tests/Benchmarks -- orders NUMBER --awake
//   dotnet run -c Release --project tests/Benchmarks -- nodes NUMBER --load|--freeze CONNECTION
//   dotnet run -c Release --project tests/Benchmarks -- agents|conversations|tasks|sleepers|nodes|joins|tenants|reports|orders|check NUMBER
//   dotnet run -c Release --project tests/Benchmarks -- start PROGRAM... | idle PROGRAM
// The program also starts itself again, as an HTTP client, as a node whose restart is measured, and for more nodes than fit into a process.
return args switch
{
    ["client", var url] => await PostAsync(url),
    ["restart", var folder, ..] => await RestartAsync(folder, args.ElementAtOrDefault(2)),
    ["join", var folder, var seed, var running, var count] => await ManyNodes.JoinAsync(folder, seed, int.Parse(running, CultureInfo.InvariantCulture), int.Parse(count, CultureInfo.InvariantCulture)),
    ["agents", var count] => await GrowAsync(Growth.MeasureAgentsAsync, count),
    ["conversations", var count] => await GrowAsync(Growth.MeasureConversationsAsync, count),
    ["tasks", var count] => await GrowAsync(Growth.MeasureTasksAsync, count),
    ["sleepers", var count] => await GrowAsync(SleepingTasks.MeasureAsync, count),
    ["sleepers", var count, "--signals"] => await GrowAsync(SleepingTasks.MeasureSignalsAsync, count),
    ["orders", var count] => await GrowAsync((folder, orders) => WaitingOrders.MeasureAsync(folder, orders, sleeps: true), count),
    ["orders", var count, "--awake"] => await GrowAsync((folder, orders) => WaitingOrders.MeasureAsync(folder, orders, sleeps: false), count),
    ["shop", var folder] => await WaitingOrders.HostAsync(folder),
    ["check", var count] => await GrowAsync(CheckedOrders.MeasureAsync, count),
    ["checked-shop", var folder] => await CheckedOrders.HostAsync(folder),
    ["reports", var count] => await GrowAsync(CostReports.MeasureAsync, count),
    ["chats", var count] => await GrowAsync((folder, people) => StreamedTurns.MeasureAsync(folder, people, postgres: null), count),
    ["chats", var count, "--postgres", var connection] => await GrowAsync((folder, people) => StreamedTurns.MeasureAsync(folder, people, connection), count),
    ["chat-host", var model, var store, ..] => await ChatHost.RunAsync(model, store, args.ElementAtOrDefault(3)),
    ["streams", var count, var rate] =>
        await GrowAsync((folder, answers) => TokenStreams.MeasureAsync(folder, answers, int.Parse(rate, CultureInfo.InvariantCulture)), count),
    ["nodes", var count] => await GrowAsync(ManyNodes.MeasureAsync, count),
    ["nodes", var count, "--load"] when int.TryParse(count, out var nodes) && nodes is >= 10 and <= 110 =>
        await InFolderAsync(folder => BusyNodes.MeasureAsync(folder, nodes, postgres: null, freezes: false)),
    ["nodes", var count, "--freeze", var connection] when int.TryParse(count, out var nodes) && nodes is >= 10 and <= 110 =>
        await InFolderAsync(folder => BusyNodes.MeasureAsync(folder, nodes, connection, freezes: true)),
    ["host", var folder, ..] => await BusyNodes.HostAsync(folder, args.ElementAtOrDefault(2)),
    ["joins", var count] => await GrowAsync(JoiningNodes.MeasureAsync, count),
    ["tenants", var count] => CompareTenants(count),
    ["start" or "idle", _, ..] when args[1..].FirstOrDefault(program => !File.Exists(program)) is { } missing => RefuseMissing(missing),
    ["start", _, ..] => await InFolderAsync(folder => NodeProcesses.MeasureStartAsync(folder, args[1..])),
    ["idle", var program] => await InFolderAsync(folder => NodeProcesses.MeasureIdleAsync(folder, program)),
    ["durable"] => await InFolderAsync(folder => DurableWork.MeasureAsync(folder, postgres: null)),
    ["durable", "--postgres", var connection] => await InFolderAsync(folder => DurableWork.MeasureAsync(folder, connection)),
    ["rounds"] => await InFolderAsync(folder => DurableWork.MeasureRoundsAsync(folder, postgres: null)),
    ["rounds", "--postgres", var connection] => await InFolderAsync(folder => DurableWork.MeasureRoundsAsync(folder, connection)),
    ["turns", .. var rest, "--postgres", var connection] => await MeasureTurnsAsync(rest, connection),
    ["turns", .. var rest] => await MeasureTurnsAsync(rest, postgres: null),
    ["curve", var connection] => await InFolderAsync(folder => ScalingCurve.MeasureAsync(folder, connection)),
    ["cost"] => await MeasureCostAsync(),
    ["network", var connection] => await InFolderAsync(folder => MeasureNetworkAsync(folder, connection)),
    ["--postgres", var connection] => await MeasureAsync(connection),
    [] => await MeasureAsync(postgres: null),
    _ => Usage(),
};

static async Task<int> MeasureAsync(string? postgres)
{
#if DEBUG
    Console.WriteLine("This is a debug build: use dotnet run -c Release.");
#endif
    var folder = Directory.CreateTempSubdirectory("agentnet-benchmarks-").FullName;
    try
    {
        var app = await BenchmarkNode.StartAsync(folder, postgres);
        var tasks = app.Services.GetRequiredService<TaskClient>();
        await MeasureTasksAsync(tasks);
        Print("over HTTP, 50 in flight", await StartAgainAsync("client", app.Urls.First()));

        GC.Collect();
        var ended = (await tasks.GetStatisticsAsync()).Totals.Completed;
        Print($"memory after {ended:n0} tasks", $"{Process.GetCurrentProcess().WorkingSet64 >> 20} MB");

        await SubmitForLaterAsync(app.Urls.First(), tasks);
        await app.StopAsync();
        await app.DisposeAsync();
        Print("restart with 50,000 open tasks", await StartAgainAsync(["restart", folder, .. postgres is null ? [] : (string[])[postgres]]));
        return 0;
    }
    finally
    {
        Directory.Delete(folder, recursive: true);
    }
}

// Three nodes in this process. The tasks are submitted to the last one, and the first one has the coordinator.
static async Task MeasureNetworkAsync(string folder, string database)
{
    var nodes = database == "replicated" ? await BenchmarkNode.StartReplicasAsync(folder) : await BenchmarkNode.StartNetworkAsync(folder, database, count: 3);
    await MeasureTasksAsync(nodes[^1].Services.GetRequiredService<TaskClient>());
    foreach (var node in nodes.Reverse()) await node.StopAsync();
}

static async Task MeasureTasksAsync(TaskClient tasks)
{
    var (median, p99) = await Measure.LatencyAsync(() => tasks.RunAsync(NewTask("echo")));
    Print("one at a time, idle node", $"{median:0.0} ms median, {p99:0.0} ms p99");
    Print("one by one, 50 in flight", $"{await Measure.RateAsync(50, () => tasks.RunAsync(NewTask("echo"))):0} tasks/s");
    Print("one by one, 200 in flight", $"{await Measure.RateAsync(200, () => tasks.RunAsync(NewTask("echo"))):0} tasks/s");
    Print("in batches of 100", $"{100 * await Measure.RateAsync(8, () => RunBatchAsync(tasks, 100)):0} tasks/s");
    Print("200 in flight, own ids in order", $"{await Measure.RateAsync(200, () => tasks.RunAsync(NewTask("echo", $"{Guid.CreateVersion7()}"))):0} tasks/s");
    Print("200 in flight, own random ids", $"{await Measure.RateAsync(200, () => tasks.RunAsync(NewTask("echo", $"{Guid.NewGuid()}"))):0} tasks/s");
}

static Task<int> GrowAsync(Func<string, int, Task> measure, string count) => InFolderAsync(folder => measure(folder, int.Parse(count, CultureInfo.InvariantCulture)));

static async Task<int> InFolderAsync(Func<string, Task> measure)
{
    var folder = Directory.CreateTempSubdirectory("agentnet-benchmarks-").FullName;
    try
    {
        await measure(folder);
        return 0;
    }
    finally
    {
        Directory.Delete(folder, recursive: true);
    }
}

static async Task<int> MeasureTurnsAsync(string[] length, string? postgres) =>
    length.Length <= 1 && int.TryParse(length.FirstOrDefault("8"), out var seconds) && seconds > 0
        ? await InFolderAsync(folder => ConversationTurns.MeasureAsync(folder, postgres, seconds))
        : Usage();

static async Task<int> MeasureCostAsync()
{
    var folder = Directory.CreateTempSubdirectory("agentnet-benchmarks-").FullName;
    try
    {
        await using var app = await BenchmarkNode.StartAsync(folder, postgres: null);
        var tasks = app.Services.GetRequiredService<TaskClient>();
        await TaskCost.PrintAsync("one by one, 50 in flight", inFlight: 50, tasksAtOnce: 1, () => tasks.RunAsync(NewTask("echo")));
        await TaskCost.PrintAsync("in batches of 100", inFlight: 8, tasksAtOnce: 100, () => RunBatchAsync(tasks, 100));
        await app.StopAsync();
        return 0;
    }
    finally
    {
        Directory.Delete(folder, recursive: true);
    }
}

static int CompareTenants(string count)
{
    TenantRate.Compare(int.Parse(count, CultureInfo.InvariantCulture));
    return 0;
}

static async Task RunBatchAsync(TaskClient tasks, int size)
{
    var batch = await tasks.SubmitAsync([.. Enumerable.Range(0, size).Select(_ => NewTask("echo"))]);
    await Task.WhenAll(batch.Select(task => tasks.WaitAsync(task.Id)));
}

static async Task SubmitForLaterAsync(string url, TaskClient tasks)
{
    using var http = new HttpClient();
    (await http.PostAsync($"{url}/v1/agents/later/pause", null)).EnsureSuccessStatusCode();
    foreach (var part in Enumerable.Range(0, 50_000).Chunk(1000)) await tasks.SubmitAsync([.. part.Select(_ => NewTask("later"))]);
}

static async Task<int> PostAsync(string url)
{
    using var http = new HttpClient { BaseAddress = new Uri(url) };
    var rate = await Measure.RateAsync(50, async () =>
        (await http.PostAsJsonAsync("/v1/tasks", new { capability = "echo", input = "hello" })).EnsureSuccessStatusCode());
    Console.WriteLine($"{rate:0} tasks/s");
    return 0;
}

static async Task<int> RestartAsync(string folder, string? postgres)
{
    await using var app = await BenchmarkNode.StartAsync(folder, postgres);
    await app.Services.GetRequiredService<TaskClient>().RunAsync(NewTask("echo"));
    Console.WriteLine($"{(DateTime.Now - Process.GetCurrentProcess().StartTime).TotalSeconds:0.0} s from the start of the process to its first result");
    Environment.Exit(0);
    return 0;
}

static async Task<string> StartAgainAsync(params string[] arguments)
{
    var start = new ProcessStartInfo(Environment.ProcessPath!, arguments) { RedirectStandardOutput = true };
    using var process = Process.Start(start)!;
    return (await process.StandardOutput.ReadToEndAsync()).Trim();
}

static TaskRequest NewTask(string capability, string id = "") => new() { Id = id, Capability = capability, Input = PayloadStore.ToInline("\"hello\""u8.ToArray()) };

static void Print(string figure, string value) => Console.WriteLine($"{figure,-32} {value}");

static int RefuseMissing(string program)
{
    Console.Error.WriteLine($"There is no program '{program}'. Publish the tool first, as docs/benchmarks.md shows.");
    return 2;
}

static int Usage()
{
    Console.Error.WriteLine("usage: Benchmarks [--postgres CONNECTION] | network CONNECTION|replicated | curve CONNECTION | durable|rounds [--postgres CONNECTION] | turns [SECONDS] [--postgres CONNECTION] | chats PEOPLE [--postgres CONNECTION] | streams ANSWERS TOKENS_PER_SECOND | cost | start PROGRAM... | idle PROGRAM | sleepers NUMBER --signals | orders NUMBER --awake | nodes 10..110 --load|--freeze CONNECTION | agents|conversations|tasks|sleepers|nodes|joins|tenants|reports|orders|check NUMBER");
    return 2;
}
