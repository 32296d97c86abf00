using System.Diagnostics;
using AgentNet.Registry;
using Akka.Actor;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;

namespace AgentNet.EntityFrameworkCore.Tests;

/// <summary>A tool without an idempotency key, in processes that are killed and frozen around its commit.</summary>
[Trait("Speed", "Slow")]
public sealed class TransferTests(ITestOutputHelper output) : IDisposable
{
    private const int Transfers = 1000;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    // Windows has no signal that freezes a process.
    private static readonly string[] Accidents = ["kill after", "kill within", "kill after", .. OperatingSystem.IsWindows() ? [] : (string[])["freeze before"]];

    private readonly ShopDatabase _database = new();
    private readonly TemporaryFolder _folder = new();
    private readonly List<Process> _tellers = [];

    [Fact]
    public async Task Each_transfer_is_booked_once()
    {
        var (bookings, answers) = await TransferAsync("once");

        bookings.Select(booking => booking.Amount).Order().ShouldBe(Enumerable.Range(1, Transfers));
        answers.ShouldBe(bookings.OrderBy(booking => booking.Amount).Select(booking => $"{booking.Id}"));
    }

    [Fact]
    public async Task Without_CommitOnceAsync_transfers_are_booked_twice() => (await TransferAsync("plain")).Bookings.Count.ShouldBeGreaterThan(Transfers);

    public void Dispose()
    {
        foreach (var teller in _tellers)
        {
            teller.Kill();
            teller.WaitForExit();
            teller.Dispose();
        }

        _database.Dispose();
        _folder.Dispose();
    }

    private async Task<(List<Booking> Bookings, string[] Answers)> TransferAsync(string way)
    {
        using var timeout = new CancellationTokenSource(Patience);
        await using var db = BankDb.Open(_database.ConnectionString);
        await db.Database.EnsureCreatedAsync();
        var builder = TestHost.CreateBuilder(_folder.Path);
        builder.AddAgentNet(_ => { });
        using var host = builder.Build();
        await host.StartAsync();
        var seed = Akka.Cluster.Cluster.Get(host.Services.GetRequiredService<ActorSystem>()).SelfAddress;

        // Each teller gets a batch of its own, so that it reaches its accident.
        var batches = new Queue<int[]>(Enumerable.Range(1, Transfers).Chunk(Transfers / Accidents.Length + 1));
        List<Task<string[]>> submitted = [];
        foreach (var accident in Accidents)
        {
            var teller = Start(way, $"{seed.Host}:{seed.Port}", accident, at: Random.Shared.Next(100, 180));
            submitted.Add(SubmitAsync(host.Services, batches.Dequeue(), timeout.Token));
            (await teller.StandardOutput.ReadLineAsync(timeout.Token)).ShouldBe(accident);
        }

        var (frozen, answers) = (_tellers[^1], Task.WhenAll(submitted));
        Start(way, $"{seed.Host}:{seed.Port}", "none", at: 0);
        if (!frozen.HasExited)
        {
            // By then another node has taken over, unless the frozen one holds the lock of a SQLite file.
            await Task.WhenAny(answers, Task.Delay(TimeSpan.FromSeconds(45)));
            Teller.Signal(frozen.Id, "CONT");
        }

        // A teller cannot start while the frozen one holds the lock of the store, and a supervisor would try again.
        while (await Task.WhenAny(answers, Task.Delay(TimeSpan.FromSeconds(1))) != answers)
            if (_tellers[^1].HasExited) Start(way, $"{seed.Host}:{seed.Port}", "none", at: 0);

        if (answers.IsCanceled)
        {
            var open = new FindTasks { States = { TaskState.Pending, TaskState.Assigned, TaskState.InProgress }, Limit = Transfers };
            var left = await host.Services.GetRequiredService<TaskClient>().FindAsync(open);
            var tellers = string.Join(", ", _tellers.Select(teller => teller.HasExited ? $"ended with {teller.ExitCode}" : "runs"));
            Assert.Fail($"The tellers: {tellers}. {left.Count} transfers are open, such as:\n{string.Join('\n', left.Take(2))}");
        }

        var all = (await answers).SelectMany(batch => batch).ToArray();
        await Task.Delay(TimeSpan.FromSeconds(5));
        var bookings = await db.Bookings.ToListAsync();
        output.WriteLine($"{bookings.Count} bookings for {Transfers} transfers, after: {string.Join(", ", Accidents)}.");
        await host.StopAsync();
        return (bookings, all);
    }

    private static async Task<string[]> SubmitAsync(IServiceProvider services, int[] amounts, CancellationToken stop)
    {
        var client = services.GetRequiredService<TaskClient>();
        while (!services.GetRequiredService<AgentRegistry>().View.Agents.Any(agent => agent.Name == "teller")) await Task.Delay(200, stop);
        return await Task.WhenAll(amounts.Select(async amount =>
            (await client.CallAsync<string>("teller", $"{amount}", new TaskCallOptions { Id = $"transfer-{amount}", MaxRetries = 10 }, stop))!));
    }

    private Process Start(string way, string seed, string accident, int at)
    {
        string[] arguments = [typeof(Teller).Assembly.Location, "teller", _folder.Path, _database.ConnectionString, seed, way, accident, $"{at}"];
        _tellers.Add(Process.Start(new ProcessStartInfo("dotnet", arguments) { RedirectStandardInput = true, RedirectStandardOutput = true })!);
        return _tellers[^1];
    }
}
