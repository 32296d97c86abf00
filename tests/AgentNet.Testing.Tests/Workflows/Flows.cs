using System.Collections.Concurrent;
using AgentNet.Common;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

namespace AgentNet.Testing.Tests.Workflows;

/// <summary>Workflows that know nothing of AgentNet, and a list of the work that they have done.</summary>
internal sealed class Flows
{
    private static readonly Dictionary<string, Func<Flows, Workflow>> All = new()
    {
        ["chain"] = flows => Chain(flows.Work("find"), flows.Work("charge"), flows.Work("ship")),
        ["nested"] = flows => Chain(flows.Work("find"), Chain(flows.Work("find"), flows.Work("ship")).BindAsExecutor("inner"), flows.Work("mail")),
        ["port"] = flows => Chain(flows.Work("find"), RequestPort.Create<string, string>("person"), flows.Work("refund"), flows.Work("mail")),
        ["fan-in"] = flows => flows.FanIn(),
        ["state"] = flows => Loop(new FunctionExecutor<string, string>("write", (_, flow, _) => flows.WriteAsync(flow))),
        ["checkpoint"] = flows => Loop(new Counter(flows)),
        ["agents"] = flows => flows.Agents(),
    };

    public static TheoryData<string> Names => [.. All.Keys];

    public ConcurrentQueue<string> Done { get; } = [];

    /// <summary>Runs before each piece of work.</summary>
    public Func<string, Task> Before { get; set; } = _ => Task.CompletedTask;

    public static Workflow Chain(params ExecutorBinding[] executors) =>
        executors.Zip(executors[1..], (from, to) => (from, to))
            .Aggregate(new WorkflowBuilder(executors[0]), (builder, edge) => builder.AddEdge(edge.from, edge.to)).WithOutputFrom(executors).Build();

    /// <summary>Answers the requests of a run, and returns its outputs and events.</summary>
    public static async Task<string> FinishAsync(Run run)
    {
        while (run.NewEvents.OfType<RequestInfoEvent>().ToList() is [var asked]) await run.ResumeAsync([asked.Request.CreateResponse("yes")]);
        await run.DisposeAsync();
        if (run.OutgoingEvents.OfType<WorkflowErrorEvent>().FirstOrDefault() is { } failure) throw failure.Exception!;

        return string.Join("; ", run.OutgoingEvents.Where(one => one is Noted or WorkflowOutputEvent { Data: string }).Select(one => one.Data));
    }

    public Workflow Create(string name) => All[name](this);

    public ExecutorBinding Work(string name) => new FunctionExecutor<string, string>(name, (input, _, _) => DoAsync($"{name}({input})"));

    public async ValueTask<string> DoAsync(string work)
    {
        await Before(work);
        Done.Enqueue(work);
        return work;
    }

    private static Workflow Loop(ExecutorBinding executor) =>
        new WorkflowBuilder(executor).AddEdge<string>(executor, executor, text => !text!.Contains('3')).WithOutputFrom(executor).Build();

    private async ValueTask<string> WriteAsync(IWorkflowContext flow)
    {
        var round = await flow.ReadStateAsync<int>("round", "shared") + 1;
        await flow.QueueStateUpdateAsync("round", round, "shared");
        var drafts = await flow.ReadOrInitStateAsync("drafts", () => new List<Draft>());
        drafts.Add(new Draft(round));
        await flow.AddEventAsync(new Noted(drafts[^1]));
        return await DoAsync($"write {round} of {drafts.Count}");
    }

    private Workflow FanIn()
    {
        ExecutorBinding[] branches = [Work("charge"), Work("ship"), Work("mail")];
        var (start, end) = (Work("find"), new Aggregator(this));
        return new WorkflowBuilder(start).AddFanOutEdge(start, branches).AddFanInBarrierEdge(branches, end).WithOutputFrom(end).Build();
    }

    /// <summary>The agent has a new id in each attempt, and the first executor addresses it by that id.</summary>
    private Workflow Agents()
    {
        var writer = new Echo(this).AsAIAgent(name: "writer").BindAsExecutor();
        var ask = new FunctionExecutor<string>(
            "ask",
            async (input, flow, stop) =>
            {
                await flow.SendMessageAsync(new ChatMessage(ChatRole.User, await DoAsync($"ask({input})")), writer.Id, stop);
                await flow.SendMessageAsync(new TurnToken(), writer.Id, stop);
            },
            sentMessageTypes: [typeof(ChatMessage), typeof(TurnToken)]);
        return Chain(ask, writer, new FunctionExecutor<List<ChatMessage>, string>("print", (messages, _, _) => DoAsync($"print({messages[^1].Text})")));
    }

    private sealed record Draft(int Round);

    private sealed class Noted(Draft draft) : WorkflowEvent(draft);

    [YieldsOutput(typeof(string))]
    private sealed class Aggregator(Flows flows) : Executor<string>("sum")
    {
        private readonly List<string> _parts = [];

        public override async ValueTask HandleAsync(string message, IWorkflowContext context, CancellationToken cancellationToken = default) =>
            _parts.Add(await flows.DoAsync($"add({message})"));

        protected override async ValueTask OnMessageDeliveryFinishedAsync(IWorkflowContext context, CancellationToken cancellationToken = default) =>
            await context.YieldOutputAsync(await flows.DoAsync(string.Join('+', _parts.Order())), cancellationToken);
    }

    private sealed class Counter(Flows flows) : Executor<string, string>("count")
    {
        private int _count;

        public override ValueTask<string> HandleAsync(string message, IWorkflowContext context, CancellationToken cancellationToken = default) =>
            flows.DoAsync($"count {++_count}");

        protected override ValueTask OnCheckpointingAsync(IWorkflowContext context, CancellationToken cancellationToken = default) =>
            context.QueueStateUpdateAsync("count", _count, cancellationToken);

        protected override async ValueTask OnCheckpointRestoredAsync(IWorkflowContext context, CancellationToken cancellationToken = default) =>
            _count = await context.ReadStateAsync<int>("count", cancellationToken);
    }

    private sealed class Echo(Flows flows) : DelegatingChatClient(new ScriptedModel())
    {
        public override async Task<ChatResponse> GetResponseAsync(
            IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
            new(new ChatMessage(ChatRole.Assistant, await flows.DoAsync($"model({messages.Last().Text})")));
    }
}
