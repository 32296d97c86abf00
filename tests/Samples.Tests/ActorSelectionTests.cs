using Akka.Actor;
using Akka.Cluster;
using AgentNet;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Samples.Tests;

public sealed class ActorSelectionTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_program_that_only_speaks_Akka_reaches_an_agent_and_its_pool()
    {
        var builder = Host.CreateApplicationBuilder([$"--AgentNet:DataFolder={_folder.Path}"]);
        builder.Logging.ClearProviders();
        builder.UseTestDefaults().AddAgentNet(net => net.AddAgent("greeter", "greet", (Person person) => $"Hello, {person.Name}!"));
        using var node = builder.Build();
        await node.StartAsync();
        await node.WaitUntilReadyAsync();
        var agents = $"{Cluster.Get(node.Services.GetRequiredService<ActorSystem>()).SelfAddress}/user/agents";

        (await Sample.RunAsync("ActorSelection", $"{agents}/greeter")).ShouldBe(["""{"content":"Hello, Ada!"}"""]);
        (await Sample.RunAsync("ActorSelection", $"{agents}/greeter-1")).ShouldBe(["""{"content":"Hello, Ada!"}"""]);
        await node.StopAsync();
    }

    private sealed record Person(string Name);
}
