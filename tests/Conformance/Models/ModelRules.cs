using AgentNet;
using AgentNet.Messages;
using AgentNet.Tasks;

namespace Conformance.Models;

/// <summary>Checks conversations with a language model whose context has 8,000 tokens, and that refuses longer requests as real servers do.</summary>
internal static class ModelRules
{
    private const int Turns = 500;

    public static async Task CheckAsync(Report report)
    {
        await report.CheckAsync("A conversation goes on after 500 turns when the server says how much its model takes", () => TalkAsync(new SmallModel(saysItsSize: true), maxRefusals: 0));
        await report.CheckAsync("A conversation goes on after 500 turns when only a refusal says so", () => TalkAsync(new SmallModel(saysItsSize: false), maxRefusals: 5));
    }

    private static async Task TalkAsync(SmallModel model, int maxRefusals)
    {
        await using var server = model;
        var folder = Directory.CreateTempSubdirectory("agentnet-conformance-");
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Configuration["AgentNet:DataFolder"] = folder.FullName;
        builder.Configuration["Models:default:Endpoint"] = model.Url;
        builder.Configuration["Models:default:Name"] = "small";
        builder.Configuration["Agents:writer:Instructions"] = SmallModel.Instructions;
        builder.UseTestDefaults().AddAgentNet(net => net.AddConfiguredAgents());
        using var host = builder.Build();
        await host.StartAsync();
        var tasks = host.Services.GetRequiredService<TaskClient>();
        for (var turn = 1; turn <= Turns; turn++)
        {
            // Each turn has about a hundred tokens, so that the conversation becomes six times as long as the model's context.
            var question = $"Question {turn}: {new string('x', 200)}";
            var ended = await tasks.RunAsync(new TaskRequest { Capability = "writer", Agent = "writer@alice", Input = Payload.FromObject(question) });
            if (ended.State != TaskState.Completed) throw new InvalidOperationException($"Turn {turn} is {ended.State}: {ended.Problem?.Message}");
            if (await tasks.ReadAsync<string>(ended.Result) != $"You said: {question}") throw new InvalidOperationException($"Turn {turn} has the answer to another one.");
        }

        await host.StopAsync();
        folder.Delete(recursive: true);
        if (model.Refusals > maxRefusals) throw new InvalidOperationException($"The model has refused {model.Refusals} requests as too long.");
    }
}
