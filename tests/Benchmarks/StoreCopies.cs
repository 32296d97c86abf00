using System.Diagnostics;
using System.Text.Json;
using AgentNet;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Storage.Moving;

namespace Benchmarks;

/// <summary>Measures how long a store takes to move between SQLite and PostgreSQL, and to be backed up and restored.</summary>
internal static class StoreCopies
{
    private const int InputSize = 2000;

    public static async Task MeasureAsync(string folder, int count, string postgres)
    {
        await FillAsync(folder, count);
        using (var sqlite = new Database(Options(folder, postgres: null)))
        {
            Measure.Print("size on SQLite", $"{new FileInfo(sqlite.Path).Length >> 20:n0} MB");
            var backup = Path.Combine(folder, "copy.backup");
            using var restored = new Database(Options(Path.Combine(folder, "restored"), postgres: null));
            Measure.Print("backup", Time(() => StoreBackup.Create(sqlite, backup)));
            Measure.Print("restore", Time(() => StoreBackup.Restore(backup, restored)));
        }

        Measure.Print("move to PostgreSQL", await Programs.ReadOwnAsync("move-out", folder, postgres));
        Measure.Print("move back", await Programs.ReadOwnAsync("move-back", folder, postgres));
    }

    /// <summary>Runs in a process of its own, so that the peak of memory is that of the move.</summary>
    public static void Move(string folder, string? from, string? to)
    {
        var time = Time(() => new StoreMover(_ => { }, CancellationToken.None).Move(Options(folder, from), Options(folder, to)));
        using var process = Process.GetCurrentProcess();
        Console.WriteLine($"{time}, with {process.PeakWorkingSet64 >> 20} MB of memory");
    }

    private static async Task FillAsync(string folder, int count)
    {
        await using var app = await BenchmarkNode.StartAsync(folder, postgres: null);
        await Growth.RunAsync(app, count, _ =>
        {
            var text = Random.Shared.GetHexString(InputSize);
            return new TaskRequest { Capability = "echo", Input = PayloadStore.ToInline(JsonSerializer.SerializeToUtf8Bytes(text)) };
        });
        await app.StopAsync();
    }

    private static AgentNetOptions Options(string folder, string? postgres) => new() { DataFolder = folder, Database = postgres };

    private static string Time(Action work)
    {
        var clock = Stopwatch.StartNew();
        work();
        return $"{clock.Elapsed.TotalSeconds:0.0} s";
    }
}
