using System.Diagnostics;
using AgentNet.Costs;
using AgentNet.Messages;
using AgentNet.Tasks.Costs;
using Microsoft.Extensions.DependencyInjection;

namespace Benchmarks;

/// <summary>Measures the reports of costs, after tasks of 10,000 people in 20 tenants over 30 days. Each task has a team and an order as labels.</summary>
internal static class CostReports
{
    private const int Days = 30;
    private const int People = 10_000;

    public static async Task MeasureAsync(string folder, int count)
    {
        await using var app = await BenchmarkNode.StartAsync(folder, postgres: null);
        var (costs, random, turn) = (app.Services.GetRequiredService<CostStore>(), new Random(1), 0L);
        var today = CostUnits.DayOf(DateOnly.FromDateTime(DateTime.UtcNow));
        foreach (var numbers in Enumerable.Range(0, count).Chunk(10_000)) turn = await costs.SaveAsync([.. numbers.Select(CreateChange)], turn);

        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
        foreach (var by in CostQuery.Dimensions)
        {
            var began = Stopwatch.GetTimestamp();
            await http.GetStringAsync($"/v1/costs?by={by}");
            Console.WriteLine($"by {by,-29} {Stopwatch.GetElapsedTime(began).TotalMilliseconds:0} ms");
        }

        await app.StopAsync();

        CostChange CreateChange(int number)
        {
            var person = random.Next(People);
            var usage = new Usage { InputTokens = 1000, OutputTokens = 100, Cost = random.NextDouble() / 100 };
            var use = new ModelUse
            {
                TaskId = $"tenant-{person % 20}~{number}", Person = $"person-{person}", Capability = $"capability-{number % 10}",
                Day = today - Days + 1 + (int)((long)number * Days / count), Labels = { $"team={person % 7}", $"order={number}" },
                Step = new TaskStep { What = $"model-{number % 3}", Version = "shop 1.0.0", EndedAt = 1, Usage = usage },
            };
            return new CostChange { Turn = turn + 1, Use = use };
        }
    }
}
