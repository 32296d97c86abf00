using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace AgentNet.Cli.Tests.Commands.Run;

public sealed class RunNodeTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_run_starts_its_own_node_if_the_running_program_lacks_its_agents()
    {
        var builder = WebApplication.CreateBuilder(["--urls", "http://127.0.0.1:0", "--AgentNet:DataFolder", _folder["data"]]);
        builder.Logging.ClearProviders();
        builder.UseTestDefaults().AddAgentNet(net => net.AddAgent<TestAgent>());
        await using var program = builder.Build();
        program.MapAgentNet();
        await program.StartAsync();
        File.WriteAllText(_folder["sum.yaml"], "{ name: sum, stages: [{ id: sum, capability: calculate, input: { expression: 6*7 } }] }");

        var run = await Outcome.OfAsync("run", _folder["sum.yaml"], "--data", _folder["data"]);
        run.Output.ShouldContain("\"value\":42", customMessage: run.Error);
        await program.StopAsync();
    }
}
