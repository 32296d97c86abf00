using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Storage;

namespace AgentNet.Tests.Agents;

public sealed class ScalingTests
{
    [Fact]
    public async Task A_pool_that_grows_resumes_the_agents_that_were_paused_and_waits_for_no_others()
    {
        await using var network = await LocalCluster.StartAsync(1, net => net.AddAgent("echo", "echo", (string text, TaskContext _) => Task.FromResult(text)));
        var (agents, registry) = (network.Get<AgentClient>(), network.Get<AgentRegistry>());
        await ScaleAsync(2);
        await agents.PauseAsync("echo-2");
        await ScaleAsync(1);

        var all = Enumerable.Range(2, 999).Select(number => $"echo-{number}");
        (await new AgentJournal(network.Get<Database>()).FindWithEntriesAsync(all, CancellationToken.None)).ShouldBe(["echo-2"]);
        await ScaleAsync(3);

        async Task ScaleAsync(int size)
        {
            await agents.ScaleAsync("echo", size);
            await Wait.UntilAsync(
                () => registry.View.GetPool("echo").Select(agent => agent.Status), agents => agents.SequenceEqual(Enumerable.Repeat(AgentStatus.Active, size)));
        }
    }
}
