using AgentNet.AI.Exchanges;
using AgentNet.AI.Requests;
using AgentNet.Messages;
using AgentNet.Models.Servers;
using AgentNet.ReadyAgents.Models;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.ReadyAgents.Tests.Conversations;

/// <summary>A node with an agent that reads long texts, one that searches before each answer, and a team.</summary>
public sealed class ContextNode : NodeFixture
{
    internal StagedModel Model { get; } = new();

    internal bool KeepsWholeSessions { get; init; }

    internal string Defaults { get; init; } = TestDefaults.Newest;

    internal TaskClient Tasks => Services.GetRequiredService<TaskClient>();

    /// <summary>The text of the last request.</summary>
    internal string Sent => string.Join('\n', Model.LastRequest);

    internal void SetContext(int? tokens) => Model.Window = new ContextWindow(new ModelOptions { ContextTokens = tokens });

    internal async Task<TaskEnded> SendAsync(string conversation, string text, params AIContent[] files)
    {
        var exchanges = Services.GetRequiredService<ExchangeClient>();
        var message = new ChatMessage(ChatRole.User, [new TextContent(text), .. files]);
        var request = await exchanges.CreateRequestAsync(conversation.Split('@')[0], conversation.Split('@')[1], [message], null, default);
        return await Tasks.WaitAsync((await exchanges.SendAsync(request, default)).Id);
    }

    /// <summary>Sends a message that the model answers after whatever the test has listed.</summary>
    internal async Task SayAsync(string conversation, string text, params AIContent[] files)
    {
        Model.Answer("Fine.");
        (await SendAsync(conversation, text, files)).Problem.ShouldBeNull();
    }

    protected override IHost Build()
    {
        var builder = TestHost.CreateBuilder(DataFolder);
        builder.Configuration["AgentNet:Defaults"] = Defaults;
        if (KeepsWholeSessions) builder.Configuration["AgentNet:CompactConversations"] = "false";
        builder.UseProfile();
        AITool[] tools = [AIFunctionFactory.Create((int input) => new string('r', input), "read")];
        var search = new TextSearchProvider((_, _) => Task.FromResult<IEnumerable<TextSearchProvider.TextSearchResult>>([new() { Text = new('d', 25_000) }]));
        builder.AddAgentNet(net => net
            .AddAgent("support", _ => Model.AsAIAgent(tools: tools))
            .AddAgent("search", _ => Model.AsAIAgent(new ChatClientAgentOptions { AIContextProviders = [search] }))
            .AddAgent("team", _ => CreateTeam(tools)));
        return builder.Build();
    }

    private AIAgent CreateTeam(AITool[] tools)
    {
        var front = Model.AsAIAgent("You greet.", "front", "Greets.", tools);
        return AgentWorkflowBuilder.CreateHandoffBuilderWith(front).WithHandoff(front, Model.AsAIAgent("You refund.", "cashier", "Refunds.")).Build()
            .AsAIAgent("team", "team");
    }
}
