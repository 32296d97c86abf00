using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Cli.Tests.Commands.Replays;

/// <summary>A node whose agent "support" answers with its instructions and the question. So do the members of "team".</summary>
public sealed class ReplayNode : NodeFixture
{
    internal Task<Outcome> RunAsync(params string[] command) => Outcome.OfAsync([.. command, "--data", DataFolder]);

    protected override IHost Build()
    {
        var builder = TestHost.CreateWebBuilder(DataFolder, ("Agents:support:Instructions", "Be kind."));
        builder.Services.AddSingleton<IChatClient>(new TestModel((messages, options) => new TextContent($"{options?.Instructions} {messages[^1].Text}")));
        builder.AddAgentNet(net => net.AddConfiguredAgents().AddAgent("counter", "count", (string text) => text.Length)
            .AddAgent("team", services => CreateTeam(services.GetRequiredService<IChatClient>()))
            .AddScore("support", "kind", (_, answer) => answer.Contains("kind") ? 1 : 0));
        var app = builder.Build();
        app.MapAgentNet();
        return app;
    }

    private static AIAgent CreateTeam(IChatClient model) =>
        AgentWorkflowBuilder.BuildSequential(model.AsAIAgent("Write.", "writer"), model.AsAIAgent("Edit.", "editor")).AsAIAgent(name: "team");
}
