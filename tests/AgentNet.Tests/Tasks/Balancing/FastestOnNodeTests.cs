using AgentNet.Tasks;

namespace AgentNet.Tests.Balancing;

public sealed class FastestOnNodeTests
{
    [Fact]
    public async Task Agents_of_a_tenth_and_a_whole_second_take_half_as_long_as_in_turns()
    {
        await using var cluster = await LocalCluster.StartAsync(1, net => net
            .AddAgent("quick", "work", () => WorkAsync(100))
            .AddAgent("slow", "work", () => WorkAsync(1_000)));
        var tasks = cluster.Get<TaskClient>();
        var inTurns = (await Task.WhenAll(Enumerable.Range(0, 16).Select(_ => CallAsync("round-robin")))).Average();

        // The agents return their nominal times. On a busy machine, the first measurements may be wrong.
        await Wait.UntilAsync(MeasureAsync, mean => mean <= inTurns / 2);

        Task<int> CallAsync(string strategy) => tasks.CallAsync<int>("work", null, new TaskCallOptions { Strategy = strategy });

        async Task<double> MeasureAsync()
        {
            var times = new List<int>();
            while (times.Count < 10) times.Add(await CallAsync("fastest"));
            return times.Average();
        }
    }

    private static async Task<int> WorkAsync(int milliseconds)
    {
        await Task.Delay(milliseconds);
        return milliseconds;
    }
}
