using AgentNet.AI.Inspection;
using AgentNet.Messages;
using AgentNet.ReadyAgents.Tests.Conversations;
using AgentNet.Tasks;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.ReadyAgents.Tests.Steps;

/// <summary>A node with an agent that has a model, one with durable code, and one without a history.</summary>
public sealed class StepNode : NodeFixture
{
    internal StagedModel Model { get; } = new();

    internal string Instructions { get; set; } = "Be brief.";

    /// <summary>Applies at the next start.</summary>
    internal Dictionary<string, string> Settings { get; } = new() { ["AgentNet:Version"] = "2.3.4", ["AgentNet:Tasks:Retention"] = "3650d" };

    internal TaskClient Tasks => Services.GetRequiredService<TaskClient>();

    internal async Task<string> RunAsync(string agent, string text, int retries = 0)
    {
        var request = new TaskRequest
        {
            Id = $"task-{Guid.NewGuid():n}", Capability = agent.Split('@')[0], Agent = agent.Contains('@') ? agent : "",
            Input = Payload.FromObject(text), MaxRetries = retries, RetryDelay = 1,
        };
        await Tasks.RunAsync(request);
        return request.Id;
    }

    internal Task<StepPage> ListAsync(string id) => Services.GetRequiredService<StepClient>().ListAsync(id, 0, 100, _ => true, default);

    internal Task<StepDetails> GetAsync(string id, string step) => Services.GetRequiredService<StepClient>().GetAsync(id, step, _ => true, default);

    internal static List<string> LinesOf(StepDetails step) => StepText.Describe(step, maxLength: null).Lines.ConvertAll(line => $"{line.Label}: {line.Text}");

    protected override IHost Build()
    {
        // The tests look at failed attempts, which a wait for the model would prevent.
        var builder = TestHost.CreateBuilder(DataFolder, ("AgentNet:Tasks:WaitForModels", "false"));
        foreach (var (key, value) in Settings) builder.Configuration[key] = value;
        builder.UseProfile();
        AITool[] tools = [AIFunctionFactory.Create((string input) => $"{input} is in stock", "stock", "Looks."), AIFunctionFactory.Create(Query, "broken")];
        builder.AddAgentNet(net => net
            .AddAgent("support", _ => Model.AsAIAgent(Instructions, tools: tools), tools: "shout")
            .AddAgent("shouter", "shout", (string text) => text.ToUpperInvariant())
            .AddAgent("crasher", "crash", (string text) => Query())
            .AddAgent("relay", "relay", (string text, TaskContext context) => context.CallAsync<string>("shout", text))
            .AddAgent("orders", "order", async (string text, TaskContext context) =>
            {
                await context.Steps.OnceAsync("reserve", () => Task.FromResult("shelf 7"));
                await context.CallAsync<string>("shout", text);
                return await context.Steps.OnceAsync("ship", () => Task.FromResult(context.Attempt == 1 ? Query() : "shipped"));
            }));
        return builder.Build();
    }

    private static string Query() => throw new InvalidOperationException("no such column");
}
