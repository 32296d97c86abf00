using System.Globalization;
using Benchmarks;

const string Usage = """
    Measures the figures of docs/benchmarks.md on this machine. Run it in the root of the repository:
      dotnet run -c Release --project tests/Benchmarks -- COMMAND

    Commands:
      page CONNECTION [HEADING]            runs all commands of that page, or of one section, and writes their figures into it
      story NAME... [OPTIONS]              runs stories of tests/Cluster, and prints their figures
      rates|durable|rounds [--postgres CONNECTION]
      turns [SECONDS] [--postgres CONNECTION]
      chats USERS [--postgres CONNECTION]
      streams ANSWERS TOKENS_PER_SECOND
      network CONNECTION|replicated
      curve CONNECTION
      agents|conversations|tasks|sleepers|nodes|joins|tenants|reports|orders|check NUMBER
      copies NUMBER CONNECTION
      sleepers NUMBER --signals
      orders NUMBER --awake
      nodes 10..110 --load|--freeze CONNECTION
      cost|start|idle|bullmq
      dbos CONNECTION
    """;

CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;
var command = args switch
{
    ["page", var connection] => BenchmarkPage.WriteAsync(connection, heading: null),
    ["page", var connection, var heading] => BenchmarkPage.WriteAsync(connection, heading),
    ["story", _, ..] => Programs.PrintStoriesAsync(args[1..]),
    [] or ["rates"] => InFolderAsync(folder => TaskRates.MeasureAsync(folder, postgres: null)),
    ["rates", "--postgres", var connection] => InFolderAsync(folder => TaskRates.MeasureAsync(folder, connection)),
    ["network", var connection] => InFolderAsync(folder => TaskRates.MeasureNetworkAsync(folder, connection)),
    ["cost"] => InFolderAsync(TaskRates.MeasureCostAsync),
    ["durable"] => InFolderAsync(folder => DurableWork.MeasureAsync(folder, postgres: null)),
    ["durable", "--postgres", var connection] => InFolderAsync(folder => DurableWork.MeasureAsync(folder, connection)),
    ["rounds"] => InFolderAsync(folder => DurableWork.MeasureRoundsAsync(folder, postgres: null)),
    ["rounds", "--postgres", var connection] => InFolderAsync(folder => DurableWork.MeasureRoundsAsync(folder, connection)),
    ["turns", .. var rest, "--postgres", var connection] => MeasureTurns(rest, connection),
    ["turns", .. var rest] => MeasureTurns(rest, postgres: null),
    ["chats", var count] => WithCount(count, (folder, users) => StreamedTurns.MeasureAsync(folder, users, postgres: null)),
    ["chats", var count, "--postgres", var connection] => WithCount(count, (folder, users) => StreamedTurns.MeasureAsync(folder, users, connection)),
    ["streams", var count, var rate] when int.TryParse(rate, out var tokens) =>
        WithCount(count, (folder, answers) => TokenStreams.MeasureAsync(folder, answers, tokens)),
    ["agents", var count] => WithCount(count, Growth.MeasureAgentsAsync),
    ["conversations", var count] => WithCount(count, Growth.MeasureConversationsAsync),
    ["tasks", var count] => WithCount(count, Growth.MeasureTasksAsync),
    ["sleepers", var count] => WithCount(count, SleepingTasks.MeasureAsync),
    ["sleepers", var count, "--signals"] => WithCount(count, SleepingTasks.MeasureSignalsAsync),
    ["orders", var count] => WithCount(count, (folder, orders) => WaitingOrders.MeasureAsync(folder, orders, sleeps: true)),
    ["orders", var count, "--awake"] => WithCount(count, (folder, orders) => WaitingOrders.MeasureAsync(folder, orders, sleeps: false)),
    ["check", var count] => WithCount(count, CheckedOrders.MeasureAsync),
    ["reports", var count] => WithCount(count, CostReports.MeasureAsync),
    ["copies", var count, var connection] => WithCount(count, (folder, tasks) => StoreCopies.MeasureAsync(folder, tasks, connection)),
    ["tenants", var count] => WithCount(count, (_, tenants) => Task.Run(() => TenantRate.Compare(tenants))),
    ["curve", var connection] => InFolderAsync(folder => ScalingCurve.MeasureAsync(folder, connection)),
    ["joins", var count] => WithCount(count, JoiningNodes.MeasureAsync),
    ["nodes", var count] => WithCount(count, ManyNodes.MeasureAsync),
    ["nodes", var count, "--load"] when int.TryParse(count, out var nodes) && nodes is >= 10 and <= 110 =>
        InFolderAsync(folder => BusyNodes.MeasureAsync(folder, nodes, postgres: null, freezes: false)),
    ["nodes", var count, "--freeze", var connection] when int.TryParse(count, out var nodes) && nodes is >= 10 and <= 110 =>
        InFolderAsync(folder => BusyNodes.MeasureAsync(folder, nodes, connection, freezes: true)),
    ["start"] => InFolderAsync(NodeProcesses.MeasureStartAsync),
    ["idle"] => InFolderAsync(NodeProcesses.MeasureIdleAsync),
    ["bullmq"] => PeerPrograms.MeasureBullMQAsync(),
    ["dbos", var connection] => PeerPrograms.MeasureDbosAsync(connection),

    // The commands above start this program again, for clients and nodes that need a process of their own.
    ["client", var url] => TaskRates.PostAsync(url),
    ["restart", var folder, ..] => TaskRates.RestartAsync(folder, args.ElementAtOrDefault(2)),
    ["join", var folder, var seed, var running, var count] =>
        ManyNodes.JoinAsync(folder, seed, int.Parse(running, CultureInfo.InvariantCulture), int.Parse(count, CultureInfo.InvariantCulture)),
    ["host", var folder, ..] => BusyNodes.HostAsync(folder, args.ElementAtOrDefault(2)),
    ["move-out", var folder, var connection] => Task.Run(() => StoreCopies.Move(folder, from: null, to: connection)),
    ["move-back", var folder, var connection] => Task.Run(() => StoreCopies.Move(folder, from: connection, to: null)),
    ["shop", var folder] => WaitingOrders.HostAsync(folder),
    ["checked-shop", var folder] => CheckedOrders.HostAsync(folder),
    ["chat-host", var model, var store, ..] => ChatHost.RunAsync(model, store, args.ElementAtOrDefault(3)),
    _ => null,
};

if (command is null)
{
    Console.Error.WriteLine(Usage);
    return 2;
}

await command;
return 0;

static Task? WithCount(string count, Func<string, int, Task> measure) =>
    int.TryParse(count, out var number) && number > 0 ? InFolderAsync(folder => measure(folder, number)) : null;

static Task? MeasureTurns(string[] length, string? postgres) =>
    length.Length > 1 ? null : WithCount(length.FirstOrDefault("8"), (folder, seconds) => ConversationTurns.MeasureAsync(folder, postgres, seconds));

static async Task InFolderAsync(Func<string, Task> measure)
{
#if DEBUG
    Console.Error.WriteLine("This is a debug build: use dotnet run -c Release.");
#endif
    var folder = Directory.CreateTempSubdirectory("agentnet-benchmarks-").FullName;
    try
    {
        await measure(folder);
    }
    finally
    {
        Directory.Delete(folder, recursive: true);
    }
}
