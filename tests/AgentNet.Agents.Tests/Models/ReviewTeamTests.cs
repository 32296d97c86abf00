using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.ReadyAgents.Tests.Models;

/// <summary>Tests the agents of docs/ai/model-agents.md, with the settings of the sample.</summary>
public sealed class ReviewTeamTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [Fact]
    public async Task The_writer_has_its_draft_criticized()
    {
        await using var model = new ModelServer();
        model.Answer(ModelServer.Call("critic", new { input = "Come to the party." }), ModelServer.Say("It names no day."), ModelServer.Say("Come on Sunday."));
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Configuration.AddJsonFile(Path.Combine(AppContext.BaseDirectory, "agents.json"));
        builder.Configuration["AgentNet:DataFolder"] = _folder["data"];
        builder.Configuration["Models:default:Endpoint"] = model.Url;
        builder.UseProfile();
        builder.UseTestDefaults().AddAgentNet(net => net.AddConfiguredAgents());
        using var host = builder.Build();
        await host.StartNodeAsync();

        var ended = await host.Services.GetRequiredService<TaskClient>().RunAsync(new TaskRequest { Capability = "writer", Input = Payload.FromObject("Invite the neighbours.") });

        ended.Result.ShouldBe(Payload.FromObject("Come on Sunday."));
        model.LastRequest.Last().ShouldBe("tool: It names no day.");
        await host.StopAsync();
    }

    public void Dispose() => _folder.Dispose();
}
