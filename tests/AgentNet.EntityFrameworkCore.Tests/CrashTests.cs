using System.Diagnostics;
using AgentNet.Signals;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;

namespace AgentNet.EntityFrameworkCore.Tests;

[Trait("Speed", "Slow")]
public sealed class CrashTests(ITestOutputHelper output) : IDisposable
{
    private const int Transactions = 1000;
    private const int Kills = 6;

    private readonly ShopDatabase _database = new ShopDatabase().Create();
    private readonly TemporaryFolder _folder = new();

    public static IHost BuildShop(string folder, string connectionString, params (string Key, string Value)[] settings)
    {
        var builder = TestHost.CreateBuilder(folder, settings);
        builder.Services.AddDbContext<ShopDb>(options => ShopDatabase.Use(options, connectionString));
        builder.AddAgentNet(net => net.AddAgent<Shipper>().AddOutbox<ShopDb>(outbox => outbox.PollInterval = TimeSpan.FromMilliseconds(50)));
        return builder.Build();
    }

    [Fact]
    public async Task Exactly_the_committed_transactions_have_one_task_each_although_the_process_is_killed()
    {
        var (next, leftBehind) = (1, 0);
        for (var kill = 1; next <= Transactions; kill++)
        {
            var at = kill < Kills ? Random.Shared.Next(next, Math.Max(next, kill * Transactions / Kills)) : Transactions;
            next = await RunUntilKilledAsync(next, at) + 1;
            var entries = (await _database.ReadOutboxAsync()).Count;
            output.WriteLine($"Killed in transaction {next - 1}, with {entries} entries in the outbox.");
            leftBehind += entries;
        }

        using var host = BuildShop(_folder.Path, _database.ConnectionString);
        await host.StartAsync();
        await Wait.UntilAsync(_database.ReadOutboxAsync, entries => entries.Count == 0);

        await using var db = _database.Open();
        var committed = await db.Orders.Select(order => order.Id).OrderBy(id => id).ToListAsync();
        leftBehind.ShouldBePositive();
        committed.Count.ShouldBeInRange((Transactions / 2) - Kills, Transactions / 2);
        committed.ShouldAllBe(id => id % 2 == 0);
        (await FindShippedAsync(host)).Order().ShouldBe(committed);
        var signals = await host.Services.GetRequiredService<SignalClient>().ListAsync(limit: Transactions);
        signals.Select(signal => signal.Signal).Order().ShouldBe(committed.Select(id => $"ordered/{id}").Order());
        await host.StopAsync();
    }

    [Fact]
    public async Task Several_relays_send_each_entry_once_and_in_the_order_of_its_context()
    {
        // Each test network accepts what its own relay sends, so an entry that two relays send shows as two tasks.
        var networks = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => TestNetwork.StartAsync(
            net => net.AddAgent<Shipper>().AddOutbox<ShopDb>().Services.AddDbContextFactory<ShopDb>(_database.Use),
            new TestNetworkOptions { StartTime = DateTimeOffset.UnixEpoch.AddYears(50) })));

        await Task.WhenAll(networks.Select((network, node) => Task.Run(async () =>
        {
            for (var commit = 0; commit < 50; commit++)
            {
                await using var db = await network.Services.GetRequiredService<IDbContextFactory<ShopDb>>().CreateDbContextAsync();
                for (var part = 0; part < 3; part++) db.SubmitTask("ship", new Order(part), new() { Id = $"{node}-{commit}.{part}" });
                await db.SaveChangesAsync();
            }
        })));

        foreach (var network in networks) await network.AdvanceAsync(TimeSpan.Zero);
        var all = new List<string>();
        foreach (var network in networks)
        {
            await network.AdvanceAsync(TimeSpan.FromSeconds(5));
            var tasks = await network.Services.GetRequiredService<TaskClient>().FindAsync(new FindTasks { Limit = Transactions });
            var ids = tasks.OrderBy(task => task.Number).Select(task => task.Request.Id).ToList();
            foreach (var commit in ids.GroupBy(id => id.Split('.')[0])) commit.ShouldBeInOrder();
            all.AddRange(ids);
            await network.DisposeAsync();
        }

        all.ShouldBeUnique();
        all.Count.ShouldBe(3 * 50 * 3);
    }

    public void Dispose()
    {
        _database.Dispose();
        _folder.Dispose();
    }

    private static async Task<List<int>> FindShippedAsync(IHost host)
    {
        var client = host.Services.GetRequiredService<TaskClient>();
        var tasks = await Wait.UntilAsync(
            () => client.FindAsync(new FindTasks { Capability = "ship", Limit = 2 * Transactions }), found => found.All(task => task.EndedAt > 0));
        tasks.ShouldAllBe(task => task.State == TaskState.Completed);
        return [.. await Task.WhenAll(tasks.Select(async task => (await client.ReadAsync<Order>(task.Request.Input))!.Id))];
    }

    /// <summary>Kills the program when it has begun a transaction, and returns the last one that it has begun by then.</summary>
    private async Task<int> RunUntilKilledAsync(int first, int killAt)
    {
        string[] arguments = [typeof(CrashTests).Assembly.Location, _folder.Path, _database.ConnectionString, $"{first}", $"{Transactions}"];
        using var program = Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        var last = 0;
        try
        {
            using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(2));
            while (await program.StandardOutput.ReadLineAsync(timeout.Token) is { } line)
            {
                last = int.Parse(line);
                if (last != killAt) continue;

                // The kill comes at any point of a transaction.
                Thread.SpinWait(Random.Shared.Next(100_000));
                program.Kill();
            }
        }
        finally
        {
            program.Kill();
            await program.WaitForExitAsync();
        }

        last.ShouldBeGreaterThanOrEqualTo(killAt, $"The program has ended by itself, with exit code {program.ExitCode}.");
        return last;
    }
}
