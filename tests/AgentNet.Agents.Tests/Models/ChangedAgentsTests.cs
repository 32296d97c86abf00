using AgentNet.ReadyAgents.Tests.Conversations;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.ReadyAgents.Tests.Models;

[Trait("Speed", "Slow")]
public sealed class ChangedAgentsTests
{
    private const string Warning = "These agents have changed";

    [Fact]
    public async Task A_program_that_changes_its_agents_and_not_its_version_is_warned_once()
    {
        using var folder = new TemporaryFolder();

        (await StartAsync("1.0.0", "Be brief.", "shout")).ShouldNotContain(Warning);
        (await StartAsync("1.0.0", "Be kind.", "yell")).ShouldMatch($@"{Warning} since the last start of \S+ 1\.0\.0: shouter, writer\.");
        (await StartAsync("1.0.0", "Be kind.", "yell", kept: "count")).ShouldNotContain(Warning);
        (await StartAsync("1.1.0", "Be brief.", "shout")).ShouldNotContain(Warning);

        async Task<string> StartAsync(string version, string instructions, string capability, string kept = "")
        {
            var (builder, log) = (TestHost.CreateBuilder(folder.Path, ("AgentNet:Version", version), ("AgentNet:Tasks:KeepVersion", kept)), new LogLines());
            builder.Logging.AddProvider(log);
            builder.AddAgentNet(net => net
                .AddAgent(new StagedModel().AsAIAgent(instructions, "writer"))
                .AddAgent("shouter", capability, (string text) => text.ToUpperInvariant())
                .AddAgent("counter", "count", (string text) => text.Length));
            using var host = builder.Build();
            await host.StartNodeAsync();
            await host.UntilReadyAsync();
            await host.StopAsync();
            return log.Text;
        }
    }
}
