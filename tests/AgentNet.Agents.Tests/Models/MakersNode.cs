using AgentNet.Messages;
using AgentNet.Tasks;
using Anthropic;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace AgentNet.ReadyAgents.Tests.Models;

/// <summary>
/// A node with the clients of Anthropic ("claude", and "beta" for its beta API) and Google ("gemini"), and chat completions ("kimi"). Each has an agent
/// with the function "send", and a team such as "kimi-claude" hands off from one to another.
/// </summary>
public sealed class MakersNode : NodeFixture
{
    internal ModelServer Claude { get; } = new("messages");

    internal ModelServer Gemini { get; } = new("models/{action}");

    internal ModelServer Kimi { get; } = new();

    internal TaskClient Tasks => Services.GetRequiredService<TaskClient>();

    /// <summary>How often the function has run.</summary>
    internal int Sent { get; set; }

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        foreach (var server in (ModelServer[])[Claude, Gemini, Kimi]) await server.DisposeAsync();
    }

    /// <summary>Sends a message to an agent, or to a conversation such as "claude@alice".</summary>
    internal async Task<TaskInfo> RunAsync(string agent, Budget? budget = null) => await EndAsync(await SubmitAsync(agent, budget));

    internal async Task<string> SubmitAsync(string agent, Budget? budget = null)
    {
        var task = new TaskRequest { Id = $"{Guid.NewGuid()}", Capability = agent.Split('@')[0], Input = Payload.FromObject("Do it."), Budget = budget };
        if (agent.Contains('@')) task.Agent = TestProfile.Agent(agent);
        await Tasks.SubmitAsync(task);
        return task.Id;
    }

    internal async Task<TaskInfo> EndAsync(string id)
    {
        await Tasks.WaitAsync(id).WaitAsync(TimeSpan.FromMinutes(1));
        return await Tasks.GetAsync(id);
    }

    internal async Task<string?> ReadAsync(TaskInfo task) => task.Problem?.Code ?? await Tasks.ReadAsync<string>(task.Result);

    /// <summary>Returns the answer, or the code of the failure.</summary>
    internal async Task<string?> AskAsync(string agent) => await ReadAsync(await RunAsync(agent));

    protected override IHost Build()
    {
        var builder = TestHost.CreateBuilder(DataFolder);
        var anthropic = new AnthropicClient { BaseUrl = Claude.Url[..^"/v1".Length], ApiKey = ModelNode.Key, MaxRetries = 0 };
        var google = new Google.GenAI.Client(vertexAI: false, apiKey: "none", httpOptions: new() { BaseUrl = Gemini.Url[..^"/v1".Length], ApiVersion = "v1" });
        builder.Services.AddKeyedSingleton("claude", anthropic.AsIChatClient("large", defaultMaxOutputTokens: 1000));
        builder.Services.AddKeyedSingleton("beta", anthropic.Beta.AsIChatClient("large", defaultMaxOutputTokens: 1000));
        builder.Services.AddKeyedSingleton("gemini", google.AsIChatClient("large"));
        builder.Configuration["Models:claude:OutputPrice"] = "10";
        builder.Configuration["Models:gemini:OutputPrice"] = "10";
        builder.Configuration["Models:kimi:Endpoint"] = Kimi.Url;
        builder.Configuration["Models:kimi:Name"] = "small";
        builder.Configuration["Models:kimi:ApiKeyVariable"] = "NO_KEY";
        builder.Configuration["AgentNet:Tasks:RetryDelay"] = "00:00:00.05";
        builder.UseProfile();
        builder.AddAgentNet(net =>
        {
            net.AddConfiguredModels();
            foreach (var model in (string[])["claude", "beta", "gemini", "kimi"]) net.AddAgent(model, services => Create(services, model, model));
            foreach (var (from, to) in ((string, string)[])[("gemini", "gemini"), ("gemini", "claude"), ("kimi", "claude"), ("claude", "claude")])
            {
                net.AddAgent($"{from}-{to}", services =>
                {
                    var triage = Create(services, from, "triage");
                    return AgentWorkflowBuilder.CreateHandoffBuilderWith(triage).WithHandoff(triage, Create(services, to, "billing")).Build().AsAIAgent();
                });
            }

            net.AddAgent("steered", services => Create(services, "claude", "steered"), options => options.OnNewMessage = NewMessageBehavior.Steer);
            net.AddAgent<Researcher>();
        });
        return builder.Build();
    }

    private AIAgent Create(IServiceProvider services, string model, string name) => services.GetRequiredKeyedService<IChatClient>(model)
        .AsAIAgent($"You are {name}.", name, "Helps.", [AIFunctionFactory.Create(() => $"Mail {++Sent} is sent.", "send")]);

    [Agent("researcher")]
    private sealed class Researcher([FromKeyedServices("claude")] IChatClient claude)
    {
        [Capability("research")]
        public async Task<string> ResearchAsync(string question, TaskContext context)
        {
            var answer = await claude.GetResponseAsync(question, cancellationToken: context.CancellationToken);
            return string.Join("\n\n", answer.Messages.SelectMany(message => message.Contents).OfType<TextContent>());
        }
    }
}
