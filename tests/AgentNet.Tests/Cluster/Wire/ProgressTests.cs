using AgentNet.Messages;
using AgentNet.Tasks;

namespace AgentNet.Tests.Messages;

public sealed class ProgressTests
{
    [Fact]
    public async Task Progress_of_any_size_fits_a_message_between_nodes()
    {
        var text = new string('x', 2 << 20);
        await using var network = await LocalCluster.StartAsync(1, net => net.AddAgent("talker", "talk", (string input, TaskContext context) =>
        {
            context.Progress(1, text, text);
            return Task.FromResult(input);
        }));
        var tasks = network.Get<TaskClient>();

        await tasks.RunAsync(new TaskRequest { Id = "talk", Capability = "talk", Input = Payload.FromObject("hello") });

        var progress = (await tasks.GetAsync("talk")).Progress;
        progress.CalculateSize().ShouldBeLessThan(20_000);
        progress.Message.ShouldContain("The details are left out");
    }
}
