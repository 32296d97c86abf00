using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Tests.Node.Versions;

[Trait("Speed", "Slow")]
public sealed class ThreadsDuringUpdateTests
{
    [Theory]
    [InlineData("greeter", "unknown-agent")]
    [InlineData("counter", "not-in-version")]
    public async Task During_an_update_threads_use_the_version_that_still_has_their_agent_or_capability(string newAgent, string reason)
    {
        await using var cluster = new LocalCluster(net =>
        {
            if (net.Configuration["AgentNet:Version"] == "1.0.0") net.AddAgent("counter", "count", (int _, TaskContext task) => task.History.Count);
            else net.AddAgent(newAgent, "greet", (string name) => name);
        });
        foreach (var version in (string[])["1.0.0", "1.1.0"])
        {
            await cluster.StartNodeAsync("", ("AgentNet:Version", version));
            await cluster.Nodes[^1].UntilReadyAsync();
        }

        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var tasks = cluster.Get<TaskClient>();
        List<TaskInfo> turns = [];
        for (var number = 0; number < 10; number++)
        {
            var turn = new TaskRequest { Id = $"turn-{number}", Capability = "count", Agent = $"counter@{number / 2}", Input = Payload.FromObject(0) };
            await tasks.RunAsync(turn, cancellationToken: limit.Token);
            turns.Add(await tasks.GetAsync(turn.Id));
        }

        foreach (var (number, turn) in turns.Index()) turn.Result.ShouldBe(Payload.FromObject(number % 2));
        turns.SelectMany(turn => turn.Attempts).Count(attempt => attempt.Problem?.Code == reason).ShouldBeInRange(1, 3);
    }
}
