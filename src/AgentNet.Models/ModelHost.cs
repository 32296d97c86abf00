using System.Collections.Concurrent;
using AgentNet.AI.Inspection;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.AI.Requests.Tools;
using AgentNet.Common.Compatibility;
using AgentNet.Messages;
using AgentNet.Models.Notes;
using AgentNet.Models.Requests;
using AgentNet.Models.Servers;
using AgentNet.Models.Teams;
using AgentNet.Models.Updates;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Models;

/// <summary>Serves the requests of a hosted agent and its members during one attempt.</summary>
internal sealed class ModelHost(TaskContext context, TeamMembers members, ConversationView view, ICallObserver calls) : IModelHost
{
    // The default of FunctionInvokingChatClient, and what a hosted agent gets instead. Its budget and the LoopGuard limit it.
    private const int UsualIterations = 40;
    private const int HostedIterations = 1000;

    // A team may go on asking its members although they only say that they have stopped.
    private const int MaxStops = 10;

    private readonly ConcurrentDictionary<ModelRun, HostedRun> _runs = [];
    private int _stops;

    public ICallObserver Calls => calls;

    public required IServiceProvider Services { get; init; }

    public required AnswerShapes Shapes { get; init; }

    public ConversationView View => view;

    /// <summary>Null unless the agent has one model.</summary>
    public ContextFit? OwnFit { get; init; }

    /// <summary>Null unless the agent keeps notes about the person of this task.</summary>
    public PersonMemory? Notes { get; init; }

    /// <summary>The member that has answered last, if the session of the team does not know that.</summary>
    public string? ActiveMemberId { get; set; }

    public bool HasNotes => Notes is not null;

    /// <summary>Whether any model has written text.</summary>
    public bool HasSpoken { get; set; }

    /// <summary>Whether any model has called a function, or a tool of its provider.</summary>
    public bool HasCalled { get; set; }

    public Member? FindMember(AIAgent agent) => members.Find(agent);

    public bool HasLocalMember(string name) => members.HasLocal(name);

    public bool HasLocalTool(string name) =>
        members.ByName.Values.Any(member => member.GetService<ChatOptions>()?.Tools?.Any(tool => tool.Name == name) == true);

    public bool PassesAnswerOn(bool isLast) =>
        members.Direct is [{ Agent: ChatClientAgent { ChatHistoryProvider: null or InMemoryChatHistoryProvider } agent, Layered: var layered }]
        && (!isLast || (layered == agent && members.ByName.Values.First() == agent && agent.AIContextProviders is null or []));

    public RequestSender CreateSender(StoredRequest request) => new ModelSender(context, this, _runs.GetOrAdd(request.Run, Begin, request.Client), request);

    public ChatOptions? AddNotes(ChatOptions? options, FunctionInvokingChatClient loop) => Notes is null ? options : Notes.AddToMember(options, loop);

    /// <summary>Whether an agent has sent its requests here, or is one without a chat client.</summary>
    public bool Knows(string agentId) => _runs.Any(run => run.Key.Agent!.Agent.Id == agentId)
        || members.ByName.Values.Any(member => member.Id == agentId && member.GetService<IChatClient>() is null);

    /// <summary>Begins a run of the hosted agent itself, whose ChatClientFactory this is.</summary>
    public IChatClient BeginRun(IChatClient client)
    {
        // Programs of 0.2 rely on the node's loop around their own, and on its limit.
        var isOwnCall = context.Models.IsOwnCall;
        var needsLongerLoop = !isOwnCall && !context.Options.Has(Change.OwnLoopKeepsItsLimit)
            && client.GetService<FunctionInvokingChatClient>() is { MaximumIterationsPerRequest: UsualIterations } own
            && !ClientLayers.IsOfOneAgent(own);
        if (needsLongerLoop || !ClientLayers.AlwaysReachLoop(client)) client = DurableChatClient.AddLoop(client);

        var loop = DurableChatClient.InsertInto(client)!;
        if (!isOwnCall && loop.MaximumIterationsPerRequest == UsualIterations && (needsLongerLoop || ClientLayers.IsOfOneAgent(loop)))
            loop.MaximumIterationsPerRequest = HostedIterations;

        var rules = new ToolRules(context, context.Models.Runs.BeginOwn(AIAgent.CurrentRunContext!, loop));
        return new ConfigureOptionsChatClient(client, options =>
            options.Tools = options.Tools?.Select(rules.Guard) is not { } tools ? null : isOwnCall ? WithAliases([.. tools]) : FittedFunction.Fit(tools));

        // The tools of a call site are in no agent, so a request could not tell that its options are those of this run alone.
        List<AITool> WithAliases(List<AITool> tools) => [.. tools, .. RenamedFunction.CreateAliases(tools, context.TaskHistory)];
    }

    /// <summary>Returns what an agent says instead of an answer when the budget is used up.</summary>
    public string Stop(Budget budget)
    {
        var reason = $"the budget of {budget.Describe()} is used up";
        return HasSpoken && Interlocked.Increment(ref _stops) <= MaxStops
            ? $"[Stopped here: {reason}.]"
            : throw new PermanentTaskException(Problem.BudgetExceeded, $"There is no answer yet, and {reason}. Give the task a larger budget.");
    }

    private HostedRun Begin(ModelRun run, DurableChatClient client) =>
        new(context, run, (run.Policy.AnswersTask ? OwnFit : null) ?? new ContextFit(ContextWindow.Of(client.Pipeline), context));
}
