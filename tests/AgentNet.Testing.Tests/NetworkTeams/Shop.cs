using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Testing.Tests.NetworkTeams;

/// <summary>Agents with models, and teams of them. A model calls each of its tools once for each message, and then says what it was asked.</summary>
internal sealed class Shop
{
    public const int TokensPerRequest = 1100;

    public ConcurrentQueue<string> Requests { get; } = [];

    public ConcurrentQueue<string> Effects { get; } = [];

    /// <summary>Runs after the first word of a text, with the name of the agent.</summary>
    public Func<string, Task> WhileWriting { get; set; } = _ => Task.CompletedTask;

    public static AIAgent CreateTeam(string kind, Func<string, AIAgent> member)
    {
        var (desk, cashier, shipper, manager) = (member("desk"), member("cashier"), member("shipper"), member("manager"));
        var handoff = AgentWorkflowBuilder.CreateHandoffBuilderWith(desk);
        var workflow = kind switch
        {
            "sequence" => AgentWorkflowBuilder.BuildSequential(cashier, shipper),
            "concurrent" => AgentWorkflowBuilder.BuildConcurrent([cashier, manager]),
            "printing" => AgentWorkflowBuilder.BuildSequential(member("printer"), desk),
            "handoff" => handoff.WithHandoff(desk, cashier).Build(),
            "takeover" => handoff.WithHandoff(desk, cashier).EnableReturnToPrevious().Build(),
            _ => handoff.WithHandoff(desk, manager).Build(),
        };
        return workflow.AsAIAgent("team", "team");
    }

    public AIAgent CreateMember(string name) => new Model(this, name).AsAIAgent(new ChatClientAgentOptions
    {
        Id = name,
        Name = name,
        Description = $"The {name}.",
        ChatOptions = new ChatOptions
        {
            Tools = name switch
            {
                "cashier" => [CreateTool("charge")],
                "shipper" => [CreateTool("ship")],
                "printer" => [AIFunctionFactory.Create(() => new DataContent(new byte[3], "image/png") { Name = "label.png" }, "print")],
                "manager" => [new ApprovalRequiredAIFunction(CreateTool("refund"))],
                _ => null,
            },
        },
    });

    public AgentNetBuilder AddMembers(AgentNetBuilder net)
    {
        Requests.Clear();
        Effects.Clear();
        foreach (var name in new[] { "desk", "cashier", "shipper", "printer", "manager" }) net.AddAgent(CreateMember(name));
        return net;
    }

    /// <param name="local">A member that runs inside the team's task.</param>
    public void AddTeam(AgentNetBuilder net, string kind, string local = "") => AddMembers(net)
        .AddAgent("team", services => CreateTeam(kind, name => name == local ? CreateMember(name) : services.GetRequiredKeyedService<AIAgent>(name)));

    private AIFunction CreateTool(string name) => AIFunctionFactory.Create(
        () =>
        {
            Effects.Enqueue(name);
            return $"did {name}";
        },
        name);

    private sealed class Model(Shop shop, string name) : TestModel
    {
        protected override async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
            List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            var id = Guid.NewGuid().ToString();
            var tools = string.Join(' ', options?.Tools?.Select(tool => $"{tool.Name} {tool.Description}") ?? []);
            shop.Requests.Enqueue($"{name} [{options?.Instructions?.Length} {tools}] {string.Join(" | ", messages.Select(Describe))}");
            if (messages[^1].Role != ChatRole.Tool && options?.Tools is [var next, ..])
            {
                yield return Create(new FunctionCallContent($"{name}-{messages.Count}", next.Name, new Dictionary<string, object?>()));
            }
            else
            {
                yield return Create(new TextContent($"{name}{(messages[0].Text == "Vary." ? shop.Requests.Count : "")}"));
                await shop.WhileWriting(name).WaitAsync(cancellationToken);
                yield return Create(new TextContent($"({messages.Last(message => message.Role == ChatRole.User).Text})"));
            }

            yield return Create(new UsageContent(new UsageDetails { InputTokenCount = TokensPerRequest - 100, OutputTokenCount = 100 }));

            ChatResponseUpdate Create(AIContent content) => new(ChatRole.Assistant, [content]) { MessageId = id, CreatedAt = DateTimeOffset.UtcNow };
        }

        private static string Describe(ChatMessage message) => $"{message.Role}: " + string.Join(" + ", message.Contents.Select(content => content switch
        {
            FunctionCallContent call => $"call {call.CallId}",
            FunctionResultContent result => $"result {result.CallId} {result.Result}",
            DataContent file => $"file {file.Name}",
            _ => content.ToString(),
        }));
    }
}
