using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using AgentNet.Gateway.Access;
using AgentNet.People;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Hosting;

#pragma warning disable MAAI001 // UseToolApproval is experimental.

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>
/// Chats with teams of the members "ann" and "bob". A message such as "pay talk KEY" says what each does: it talks, or calls the functions that are
/// joined by '+'. Both use the same ids for their calls.
/// </summary>
public sealed class TeamApplication : NodeFixture
{
    private readonly ConcurrentDictionary<string, TaskCompletionSource> _points = [];

    internal ConcurrentQueue<string> Effects { get; } = [];

    internal ChatPage Open(string team) => new(Url, $"/{team}", $"user-{Guid.NewGuid():N}", $"thread-{Guid.NewGuid():N}");

    internal TaskCompletionSource Point(string name) => _points.GetOrAdd(name, _ => new(TaskCreationOptions.RunContinuationsAsynchronously));

    protected override IHost Build()
    {
        var teams = new Dictionary<string, Func<AIAgent>>
        {
            ["both"] = Both,
            ["hidden"] = () => Both().AsBuilder().Use(HideAsync, null).Build(),
            ["handoff"] = Handoff,
            ["outputs"] = Outputs,
            ["boss"] = () => new Model(this, "ann").AsAIAgent(name: "ann", tools: [Create("bob").AsAIFunction()]),
            ["parallel"] = Parallel,
            ["returning"] = () => Create("ann").AsBuilder().UseToolApproval().Build(),
        };
        var builder = TestHost.CreateWebBuilder(DataFolder);
        builder.Configuration["AgentNet:Tasks:RetryDelay"] = "00:00:00.05";
        if (TestProfile.Has(Profile.Tenant)) builder.Configuration["Gateway:UserTenantClaim"] = ClientClaims.TenantType;
        builder.UseProfile();
        ProfileTenant.AddTo(builder.Services);
        HeaderSignIn.AddTo(builder.Services);
        builder.AddAgentNet(net =>
        {
            foreach (var (name, create) in teams) net.AddAgent(name, _ => create());
            var model = new Model(this, "ann").AsDurable();
            net.AddAgent("asker", "ask-model", async (string text, TaskContext _) => (await model.GetResponseAsync(text)).Text);
        });

        var app = builder.Build();
        foreach (var name in teams.Keys) app.MapAgentChat($"/{name}", name);
        return app;
    }

    private static async Task<AgentResponse> HideAsync(
        IEnumerable<ChatMessage> messages, AgentSession? session, AgentRunOptions? options, AIAgent team, CancellationToken stop)
    {
        var response = await team.RunAsync(messages, session, options, stop);
        return messages.Last().Text == "recall" ? response : new AgentResponse(new ChatMessage(ChatRole.Assistant, "Checked."));
    }

    private AIAgent Both() => AgentWorkflowBuilder.BuildConcurrent([Create("ann"), Create("bob")]).AsAIAgent(name: "both");

    private AIAgent Handoff()
    {
        var ann = Create("ann");
        return AgentWorkflowBuilder.CreateHandoffBuilderWith(ann).WithHandoff(ann, Create("bob")).Build().AsAIAgent(name: "handoff");
    }

    /// <summary>Says the same twice before its member speaks, with random ids as the outputs of a workflow have them.</summary>
    private AIAgent Outputs() =>
        Both().AsBuilder().Use(null, (messages, session, options, team, stop) => Greet(team.RunStreamingAsync(messages, session, options, stop))).Build();

    private static async IAsyncEnumerable<AgentResponseUpdate> Greet(IAsyncEnumerable<AgentResponseUpdate> updates)
    {
        for (var count = 0; count < 2; count++) yield return new AgentResponseUpdate(ChatRole.Assistant, "Hello.") { MessageId = ChatPage.NewKey() };
        await foreach (var update in updates) yield return update;
    }

    private ChatClientAgent Parallel()
    {
        var agent = Create("ann");
        agent.GetService<FunctionInvokingChatClient>()!.AllowConcurrentInvocation = true;
        return agent;
    }

    private ChatClientAgent Create(string name) => new Model(this, name).AsAIAgent(new ChatClientAgentOptions
    {
        Id = name,
        Name = name,
        ChatOptions = new ChatOptions
        {
            Instructions = $"You are {name}.",
            Tools =
            [
                AIFunctionFactory.Create((string who, string key) => Do($"{who} found", key), "find"),
                AIFunctionFactory.Create((string who, string key) => Do($"{who} paid", key), "pay").ApprovedBy(Addressee.Person, "Pay?"),
                AIFunctionFactory.Create(HangAsync, "hang"),
            ],
        },
    });

    private string Do(string effect, string key)
    {
        Effects.Enqueue($"{key} {effect}");
        Point($"{key} effect").TrySetResult();
        return effect;
    }

    private Task HangAsync(string key, CancellationToken stop)
    {
        Point($"{key} hangs").TrySetResult();
        return Task.Delay(Timeout.Infinite, stop);
    }

    private sealed class Model(TeamApplication app, string name) : TestModel
    {
        protected override async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
            List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            var contents = messages.SelectMany(message => message.Contents).ToList();
            var results = contents.OfType<FunctionResultContent>().ToList();
            if (messages[^1].Text == "recall")
            {
                foreach (var call in contents.OfType<FunctionCallContent>())
                    yield return Say($"{call.Arguments!["who"]}: {results.Single(result => result.CallId == call.CallId).Result}|");
                yield break;
            }

            var words = messages[0].Text.Split(' ');
            var (plan, key) = (words[name == "ann" ? 0 : 1], words[2]);
            if (results.Count > 0)
            {
                yield return Say($"{name} read {string.Join(", ", results.Select(result => result.Result))}.");
                yield break;
            }

            if (name == "bob" && words[0] is "slow" or "stumble") await app.Point($"{key} begun").Task.WaitAsync(cancellationToken);
            yield return Say($"{name} ");
            app.Point($"{key} begun").TrySetResult();
            if (plan is "slow" or "stumble") await app.Point($"{key} effect").Task.WaitAsync(cancellationToken);
            if (plan == "stumble" && app.Point($"{key} stumbled").TrySetResult()) throw new IOException("The connection broke.");

            yield return Say("begins.");
            foreach (var (index, wanted) in plan.Split('+').Index())
            {
                if (options?.Tools?.FirstOrDefault(tool => tool.Name.StartsWith(wanted, StringComparison.Ordinal)) is not { } tool) continue;

                var arguments = new Dictionary<string, object?> { ["who"] = $"{name}{index}", ["key"] = key, ["query"] = messages[0].Text };
                yield return new ChatResponseUpdate(ChatRole.Assistant, [new FunctionCallContent($"call{index}", tool.Name, arguments)]);
            }
        }
    }
}

[CollectionDefinition(nameof(TeamApplication))]
public sealed class TeamApplicationCollection : ICollectionFixture<TeamApplication>;
