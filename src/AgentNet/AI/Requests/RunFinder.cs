using AgentNet.AI.Inspection;
using AgentNet.Durable.Warnings;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>Finds the run to which a request or a function call belongs.</summary>
internal sealed class RunFinder(TaskModels models)
{
    private const string Request = "request";

    private readonly Lock _lock = new();
    private readonly Dictionary<(object Run, string Scope), ModelRun> _runs = [];
    private readonly List<ModelCall> _expected = [];
    private readonly HashSet<string> _callIds = [];
    private readonly HashSet<string> _withTools = [];

    /// <summary>Whether options have the instructions or the tools of an agent. Null if the agent has neither.</summary>
    public static bool? AreOf(AIAgent agent, ChatOptions? options)
    {
        if (agent.GetService<ChatOptions>() is not (({ Instructions.Length: > 0 } or { Tools.Count: > 0 }) and var own)) return null;

        return (own.Instructions is { Length: > 0 } text && options?.Instructions?.Contains(text, StringComparison.Ordinal) == true)
            || own.Tools?.Any(tool => options?.Tools?.Any(sent => sent.Name == tool.Name) == true) == true;
    }

    /// <summary>Begins a run of the hosted agent itself.</summary>
    public ModelRun BeginOwn(AgentRunContext agent, FunctionInvokingChatClient loop)
    {
        var (scope, input) = (StepScope.NameOf(models.Context), RequestHash.Of(agent.RequestMessages, agent.Agent.Name));
        if (scope == "" && ResumedRun.Current is { } resumed)
            lock (_lock) return _runs[(IdentityOf(agent), scope)] = resumed.Bind(models, agent, loop);

        var member = models.Host!.FindMember(agent.Agent);
        var name = scope == "" ? models.Names.FindEarlier("", member is { IsAlone: true } ? [member.Name] : []) : $"{scope}run";
        var prefix = models.Names.Open(name, input, input, followsOrder: scope == "");
        var policy = scope == "" && !models.IsOwnCall ? RunPolicy.Own : models.PolicyOf(hasAgent: true, isInFunction: ModelCall.Current is not null);
        var run = new ModelRun(models, prefix) { Agent = agent, Member = member, Loop = loop, Policy = policy, AskingName = scope == "" ? name : null };
        lock (_lock) return _runs[(IdentityOf(agent), scope)] = run;
    }

    public ModelRun Find(DurableChatClient client, IReadOnlyList<ChatMessage> messages, ChatOptions? options)
    {
        var scope = StepScope.NameOf(models.Context);
        lock (_lock)
        {
            var agent = FindAgent(options);
            var known = agent is null ? null : _runs.GetValueOrDefault((IdentityOf(agent), scope));
            var loop = known?.Loop ?? agent?.Agent.GetService<FunctionInvokingChatClient>();
            if (agent is null || loop is null || !ComesThrough(loop, agent.Agent, isFirst: known is null))
                return new ModelRun(models, Open(Request, input: null)) { Loop = client.Loop };
            if (known is not null) return known;
            if (scope == "" && ResumedRun.Current is { } resumed) return _runs[(IdentityOf(agent), scope)] = resumed.Bind(models, agent, loop);

            var member = models.Host?.FindMember(agent.Agent);
            var earlier = member is null ? null : NameOf(member);
            var prefix = earlier is null
                ? Open(agent.Agent.Name ?? "agent", InputOf(agent))
                : Open(earlier, RequestHash.Of(agent.RequestMessages), member!.Name);
            return _runs[(IdentityOf(agent), scope)] = new ModelRun(models, prefix) { Agent = agent, Member = member, Loop = loop, AskingName = earlier };
        }

        // A context provider may ask the same client before its agent does.
        bool ComesThrough(FunctionInvokingChatClient loop, AIAgent agent, bool isFirst) =>
            (client.Loop is null ? !DurableChatClient.IsBelow(loop) : client.Loop == loop)
            && (!isFirst || (client.Loop is not null && ClientLayers.IsOfOneAgent(loop)) || AreOf(agent, options) != false);

        // Code may create an agent or a session for each item, and send the same message to all.
        string InputOf(AgentRunContext agent) => RequestHash.Of(
            messages.Where(message => message.GetAgentRequestMessageSourceType() == AgentRequestMessageSourceType.ChatHistory).Concat(agent.RequestMessages),
            agent.Agent.GetService<ChatOptions>()?.Instructions,
            options?.ConversationId);

        // A middleware that drops the options turns the run of a single agent into that of a member.
        string NameOf(Member member) => models.Names.FindEarlier(
            scope + member.Name, scope == "" ? (member.IsAlone ? [""] : []) : member.FormerNames.Select(former => scope + former))[scope.Length..];

        string Open(string name, string? input, string? member = null)
        {
            // Even a hash would give away a short secret.
            if (!models.MayStore()) return models.Names.Open($"{scope}sealed {name}", "", input: null, followsOrder: false);

            var model = options?.ModelId ?? client.GetService<ChatClientMetadata>()?.DefaultModelId;
            var tools = options?.Tools?.Select(tool => tool.Name);
            var request = RequestHash.Of(
                messages, model, options?.Instructions, options?.ConversationId, options?.Temperature, options?.Seed, options?.ResponseFormat, tools);
            var prefix = models.Names.Open(scope + name, request, input, followsOrder: models.IsHosting && scope == "", member);
            if (tools?.Any() == true && !_withTools.Add($"{scope}{name} {request}") && models.Names.HasOverlapped(prefix))
                models.Context.TaskHistory.Advise(CodeWarnings.RunsAmbiguous(scope + name));
            return prefix;
        }
    }

    public void Expect(List<ModelCall> calls)
    {
        lock (_lock)
        {
            _expected.AddRange(calls);
            _callIds.UnionWith(calls.Select(call => call.Content.CallId));
        }
    }

    /// <summary>Whether this is a call that a model has made in this attempt, or its result.</summary>
    public bool Knows(AIContent content)
    {
        lock (_lock) return ((content as FunctionCallContent)?.CallId ?? (content as FunctionResultContent)?.CallId) is { } id && _callIds.Contains(id);
    }

    /// <summary>Returns a call that has not run yet. One that has waited for approval in a session comes back as a copy.</summary>
    public ModelCall? FindCall(FunctionCallContent content)
    {
        var agent = AIAgent.CurrentRunContext;
        lock (_lock)
        {
            if (_expected.Find(call => call.Content == content) is { } same) return same;

            var equal = _expected.FindAll(call => call.Content.CallId == content.CallId && HashOf(call.Content) == HashOf(content));
            return equal.FindLast(call => call.Run.Agent?.Session == agent?.Session)
                ?? equal.FindLast(call => agent is null || call.Run.Agent?.Agent == agent.Agent);
        }
    }

    /// <summary>Returns the call whose function is about to run. It may come from an earlier task, whose session the program has kept.</summary>
    public ModelCall TakeCall(FunctionInvocationContext invocation, FunctionInvokingChatClient loop)
    {
        lock (_lock)
            if (FindCall(invocation.CallContent) is { } call && _expected.Remove(call)) return call;

        var prefix = models.Names.Open($"{StepScope.NameOf(models.Context)}call", HashOf(invocation.CallContent), input: null, followsOrder: false);
        var run = new ModelRun(models, prefix) { Agent = FindAgent(invocation.Options), Loop = loop };
        return new ModelCall(run, answer: 1, index: 0, invocation.CallContent, invocation.Function);
    }

    /// <summary>Returns a call that a loop has run without its hook. Loops mark the calls that they have handled.</summary>
    public ModelCall? FindUnstoredCall()
    {
        lock (_lock) return _expected.Find(call => call is { Run.Loop: null, Function: not null, Content.InformationalOnly: true });
    }

    // The framework replaces the context during a run.
    private static object IdentityOf(AgentRunContext agent) => (agent.Agent, agent.Session, agent.RequestMessages);

    private static string HashOf(FunctionCallContent call) => RequestHash.Of([], call);

    /// <summary>A function or a context provider that asks a model itself does so in the context of its agent, but without the agent's options.</summary>
    private static AgentRunContext? FindAgent(ChatOptions? options)
    {
        if (AIAgent.CurrentRunContext is not { } agent) return null;
        if (ModelCall.Current?.Run.Agent is { } caller && IdentityOf(caller).Equals(IdentityOf(agent))) return null;

        return options is null && agent.Agent.GetService<ChatOptions>() is not null ? null : agent;
    }
}
