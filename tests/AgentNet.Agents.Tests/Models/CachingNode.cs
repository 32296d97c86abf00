using System.ClientModel;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Requests;
using AgentNet.Tasks;
using Anthropic;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenAI;

namespace AgentNet.ReadyAgents.Tests.Models;

/// <summary>
/// A node with an agent and a server for each kind of client: "gpt" uses the Responses API, "kimi" chat completions, "claude" Anthropic's client, and
/// "own" OpenAI's client as a program creates it. "team" is a handoff on chat completions.
/// </summary>
internal sealed class CachingNode : NodeFixture
{
    internal Dictionary<string, ModelServer> Servers { get; } = new()
    {
        ["gpt"] = new("responses"), ["kimi"] = new(), ["claude"] = new("messages"), ["own"] = new(), ["team"] = new(),
    };

    /// <summary>Applies at the start.</summary>
    internal Dictionary<string, string?> Settings { get; } = [];

    internal TaskClient Tasks => Services.GetRequiredService<TaskClient>();

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        foreach (var server in Servers.Values) await server.DisposeAsync();
    }

    /// <summary>Returns the id of the task.</summary>
    internal async Task<string> SendAsync(string agent, string thread, string text, params AIContent[] files)
    {
        var exchanges = Services.GetRequiredService<ExchangeClient>();
        var request = await exchanges.CreateRequestAsync(agent, thread, [new ChatMessage(ChatRole.User, [new TextContent(text), .. files])], null, default);
        return (await exchanges.SendAsync(request, default)).Id;
    }

    protected override IHost Build()
    {
        var builder = TestHost.CreateBuilder(DataFolder);
        var anthropic = new AnthropicClient { BaseUrl = Servers["claude"].Url[..^"/v1".Length], ApiKey = ModelNode.Key, MaxRetries = 0 };
        builder.Services.AddKeyedSingleton("claude", anthropic.AsIChatClient("large", defaultMaxOutputTokens: 1000));
        var openAI = new OpenAIClient(new ApiKeyCredential(ModelNode.Key), new OpenAIClientOptions { Endpoint = new Uri(Servers["own"].Url) });
        builder.Services.AddKeyedSingleton("own", openAI.GetChatClient("large").AsIChatClient());
        foreach (var (name, server) in Servers)
        {
            builder.Configuration[$"Models:{name}:ContextTokens"] = "8000";
            builder.Configuration[$"Models:{name}:InputPrice"] = "3";
            builder.Configuration[$"Models:{name}:CachedInputPrice"] = "0.3";
            if (name is "claude" or "own") continue;

            builder.Configuration[$"Models:{name}:Endpoint"] = server.Url;
            builder.Configuration[$"Models:{name}:Name"] = name;
            builder.Configuration[$"Models:{name}:ApiKeyVariable"] = "NO_KEY";
        }

        builder.Configuration["AgentNet:Defaults"] = TestDefaults.Newest;
        builder.Configuration["Models:gpt:Protocol"] = "responses";
        builder.Configuration["Models:gpt:CacheWritePrice"] = "6";
        foreach (var (key, value) in Settings) builder.Configuration[key] = value;
        builder.UseProfile();
        AITool[] tools =
        [
            AIFunctionFactory.Create((int order) => $"Order \"{order}\"\nGrüße {new string('r', 200)}", "find"),
            AIFunctionFactory.Create((int order) => new { order, price = 1.50m, town = "Köln" }, "describe"),
            new ApprovalRequiredAIFunction(AIFunctionFactory.Create((int order) => "Refunded.", "refund")),
        ];
        builder.AddAgentNet(net =>
        {
            net.AddConfiguredModels();
            foreach (var name in Servers.Keys) net.AddAgent(name, services => Create(services.GetRequiredKeyedService<IChatClient>(name), name));
        });
        return builder.Build();

        AIAgent Create(IChatClient model, string name)
        {
            var agent = model.AsAIAgent("You help.", name, "Helps.", tools);
            if (name != "team") return agent;

            var cashier = model.AsAIAgent("You pay.", "cashier", "Pays.");
            return AgentWorkflowBuilder.CreateHandoffBuilderWith(agent).WithHandoff(agent, cashier).Build().AsAIAgent(name, name);
        }
    }
}
