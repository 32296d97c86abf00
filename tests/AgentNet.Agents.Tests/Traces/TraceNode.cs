using System.Collections.Concurrent;
using System.Diagnostics;
using AgentNet.Common.Sealing;
using AgentNet.Messages;
using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry;
using OpenTelemetry.Trace;

namespace AgentNet.ReadyAgents.Tests.Traces;

/// <summary>A node that exports its traces to a list, with an agent for each way to set up a client. A question names the tool to call.</summary>
public sealed class TraceNode : NodeFixture
{
    public const string OwnSource = "TraceNode";

    private readonly ConcurrentQueue<Activity> _spans = [];

    internal ModelServer Server { get; } = new();

    public override async Task DisposeAsync()
    {
        await base.DisposeAsync();
        await Server.DisposeAsync();
    }

    /// <summary>Returns the spans of the first attempt at a task of Ada that have an operation, in the order of their start.</summary>
    internal async Task<List<Activity>> TraceAsync(string capability, string question, string agent = "")
    {
        var trace = ActivityTraceId.CreateRandom();
        await Services.GetRequiredService<TaskClient>().SubmitAsync(new TaskRequest
        {
            Capability = capability,
            Agent = agent == "" ? "" : TestProfile.Agent(agent),
            Person = "ada",
            Input = Payload.FromObject(question),
            TraceParent = $"00-{trace}-{ActivitySpanId.CreateRandom()}-01",
        });
        await Wait.UntilAsync(() => _spans.Any(span => span.TraceId == trace && span.DisplayName == $"run {capability}"));
        return [.. _spans.Where(span => span.TraceId == trace && span.GetTagItem("gen_ai.operation.name") is not null).OrderBy(span => span.StartTimeUtc)];
    }

    protected override IHost Build()
    {
        var keys = ServiceKey.CreatePair();
        var builder = TestHost.CreateBuilder(
            DataFolder,
            ("Models:default:Endpoint", Server.Url),
            ("Models:default:Name", "deepseek-chat"),
            ("Models:default:ApiKeyVariable", "AGENTNET_TEST_KEY"),
            ("AgentNet:Tasks:SleepOnQuestions", "true"),
            ("AgentNet:Seal:PrivateKeys:0", keys.PrivateKey),
            ("AgentNet:Seal:PublicKeys:shop", keys.PublicKey));
        builder.Services.AddOpenTelemetry().WithTracing(tracing => tracing
            .AddSource(OwnSource).SetSampler(new ParentBasedSampler(new AlwaysOffSampler())).AddProcessor(new Collector(_spans)));
        builder.Services.AddKeyedSingleton<IChatClient>("own", new Model());
        builder.UseProfile();
        builder.AddAgentNet(net => net
            .AddConfiguredModels()
            .AddAgent("settings", services => CreateAgent(services.GetRequiredService<IChatClient>()))
            .AddAgent("service", services => CreateAgent(Own(services)))
            .AddAgent("plain", _ => CreateAgent(new Model()))
            .AddAgent("below", _ => CreateAgent(Trace(new Model(), OwnSource)))
            .AddAgent("above", services => CreateAgent(Trace(Own(services), OwnSource)))
            .AddAgent("above-settings", services => CreateAgent(Trace(services.GetRequiredService<IChatClient>(), OwnSource)))
            .AddAgent("unheard", _ => CreateAgent(Trace(new Model(), "Unheard")))
            .AddAgent("agent", services => CreateAgent(Own(services)).AsBuilder().UseOpenTelemetry(OwnSource).Build())
            .AddAgent("unheard-agent", services => CreateAgent(Own(services)).AsBuilder().UseOpenTelemetry("Unheard").Build())
            .AddAgent("team", _ => AgentWorkflowBuilder.BuildSequential(CreateAgent(new Model())).AsAIAgent())
            .AddAgent("clerk", "method", async (string question, TaskContext _) => (await CreateAgent(new Model().AsDurable()).RunAsync(question)).Text)
            .AddAgent("cashier", "pay", async (string card, TaskContext context) =>
            {
                var sealer = context.Services.GetRequiredService<Sealer>();
                await CreateAgent(Own(context.Services)).RunAsync("look before");
                return (await CreateAgent(Own(context.Services)).RunAsync($"look {sealer.Open(sealer.Seal(card, "shop"))}")).Text;
            }));
        return builder.Build();

        static IChatClient Own(IServiceProvider services) => services.GetRequiredKeyedService<IChatClient>("own");

        static IChatClient Trace(IChatClient client, string source) => client.AsBuilder().UseOpenTelemetry(sourceName: source).Build();
    }

    private static ChatClientAgent CreateAgent(IChatClient client) => client.AsAIAgent(new ChatClientAgentOptions
    {
        Id = "helper",
        Name = "helper",
        ChatOptions = new ChatOptions
        {
            Tools =
            [
                AIFunctionFactory.Create((string text) => $"Found {text}", "look"),
                AIFunctionFactory.Create(string (string text) => throw new FormatException(text), "break"),
                AIFunctionFactory.Create((TaskContext context) => context.ApproveAsync("Go on?"), "ask"),
            ],
        },
    });

    private sealed class Model() : TestModel((messages, _) => messages[^1].Role == ChatRole.Tool
        ? new TextContent("Done.")
        : new FunctionCallContent("c1", messages[^1].Text.Split(' ')[0], new Dictionary<string, object?> { ["text"] = messages[^1].Text }))
    {
        public override object? GetService(Type serviceType, object? serviceKey = null) =>
            serviceType == typeof(ChatClientMetadata) ? new ChatClientMetadata("ollama", defaultModelId: "large") : null;
    }

    private sealed class Collector(ConcurrentQueue<Activity> spans) : BaseProcessor<Activity>
    {
        public override void OnEnd(Activity data) => spans.Enqueue(data);
    }
}
