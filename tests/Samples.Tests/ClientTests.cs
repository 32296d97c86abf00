using AgentNet;
using AgentNet.ReadyAgents;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Samples.Tests;

public sealed class ClientTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_program_joins_by_one_address_uses_everything_and_leaves()
    {
        var builder = WebApplication.CreateBuilder(
            [$"--AgentNet:DataFolder={_folder.Path}", "--urls=http://127.0.0.1:0", "--akka:cluster:failure-detector:acceptable-heartbeat-pause=10s"]);
        builder.Logging.ClearProviders();
        builder.UseTestDefaults().AddAgentNet(net => net.AddReadyAgents());
        await using var node = builder.Build();
        node.MapAgentNet();
        await node.StartAsync();
        await node.WaitUntilReadyAsync();

        var lines = await Sample.RunAsync("Client", node.Urls.First());
        lines[..4].ShouldBe(["Another program's agent says that 6 * 7 is 42.", "Hello, Ada!", "listener-1 heard of rain", "Visits so far: 1"]);
        lines[4].ShouldStartWith("No agent offers 'sing'");
        await node.StopAsync();
    }

    [Fact]
    public async Task Whoever_names_no_node_is_told_so() =>
        (await Should.ThrowAsync<AgentNetException>(() => AgentNetClient.JoinAsync("http://127.0.0.1:1"))).ToString().ShouldStartWith("AgentNet.AgentNetException (join-failed): No node");
}
