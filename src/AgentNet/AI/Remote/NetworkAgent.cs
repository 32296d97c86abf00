using System.Runtime.CompilerServices;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Remote;
using AgentNet.AI.Requests;
using AgentNet.AI.Runs;
using AgentNet.Common.Compatibility;
using AgentNet.Common.Tenants;
using AgentNet.Durable;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Agents;

/// <summary>
/// Makes an agent of the network available to Microsoft Agent Framework, for example in workflows. Each is a keyed service:
/// services.GetRequiredKeyedService&lt;AIAgent&gt;("writer"). If the agent has several capabilities, the key is the name of one of them.
/// Each run is a task, and inside another task a sub-task. With a session, the agent remembers earlier runs.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class NetworkAgent(string name, TaskClient tasks, AgentClient agents) : AIAgent
{
    public override string Name => name;

    /// <summary>The descriptions of its capabilities.</summary>
    public override string? Description => agents.DescribeAsync(name).AsTask().GetAwaiter().GetResult() is { } agent
        ? string.Join(' ', ChatTarget.OfferedAs(name, agent).Select(capability => capability.Description))
        : null;

    /// <summary>Without these, agents that have a language model get only text, like all others.</summary>
    internal RunServices? Services { get; init; }

    protected override string IdCore => name;

    /// <summary>The task whose code runs this agent. Code that outlives its task, or works for another tenant or person, starts tasks of its own.</summary>
    private static TaskContext? Caller => TaskContext.Current is { HasCompleted: false, Method: not null } context
        && !Tenant.Current.IsDetached && Tenant.Current.Name == TenantId.TenantOf(context.TaskId)
        && Tenant.Current.Person == context.Request.Person ? context : null;

    protected override ValueTask<AgentSession> CreateSessionCoreAsync(CancellationToken cancellationToken = default)
    {
        var session = RunSession.Create(Caller);
        if (Services is { ActsLocal: true }) SessionNote.Claim(session, Tenant.Current);
        return new(session);
    }

    protected override ValueTask<JsonElement> SerializeSessionCoreAsync(
        AgentSession session, JsonSerializerOptions? jsonSerializerOptions = null, CancellationToken cancellationToken = default) =>
        new(session.StateBag.Serialize());

    protected override ValueTask<AgentSession> DeserializeSessionCoreAsync(
        JsonElement serializedState, JsonSerializerOptions? jsonSerializerOptions = null, CancellationToken cancellationToken = default)
    {
        if (RunSession.IsForeign(serializedState))
        {
            if (Caller?.Options.Has(Change.TasksImportSessions) != false) return new(RunSession.Import(serializedState, Caller));
            Caller.Logger?.LogWarning("{Agent} remembers nothing in the session of a local agent. With the defaults of 0.5, it becomes a thread.", name);
        }

        return new(new RunSession(AgentSessionStateBag.Deserialize(serializedState)));
    }

    protected override async Task<AgentResponse> RunCoreAsync(
        IEnumerable<ChatMessage> messages, AgentSession? session = null, AgentRunOptions? options = null, CancellationToken cancellationToken = default)
    {
        if (await FindThreadRunAsync(messages, session, options, isStreamed: false, cancellationToken) is { } run) return await run.GetAsync(cancellationToken);

        var response = await AnswerAsync(messages, session, options, isStreamed: false, cancellationToken).ToAgentResponseAsync(cancellationToken);
        response.AgentId = name;
        return response;
    }

    protected override IAsyncEnumerable<AgentResponseUpdate> RunCoreStreamingAsync(
        IEnumerable<ChatMessage> messages, AgentSession? session = null, AgentRunOptions? options = null, CancellationToken cancellationToken = default)
    {
        return Services is { ActsLocal: true } ? StreamAsync(cancellationToken) : AnswerAsync(messages, session, options, isStreamed: true, cancellationToken);

        async IAsyncEnumerable<AgentResponseUpdate> StreamAsync([EnumeratorCancellation] CancellationToken stop)
        {
            var run = await FindThreadRunAsync(messages, session, options, isStreamed: true, stop);
            await foreach (var update in run?.StreamAsync(stop) ?? AnswerAsync(messages, session, options, isStreamed: true, stop)) yield return update;
        }
    }

    /// <summary>Returns what the rules over calls see of a run.</summary>
    private static JsonElement ArgumentsOf(TaskRequest request, List<ChatMessage> sent) => ChatInput.Is(request.Input)
        ? JsonSerializer.SerializeToElement(string.Join("\n", sent.Select(message => message.Text)), AgentJson.Options)
        : StoredVerdict.ReadInput(request.Input.Inline.Memory);

    /// <summary>Returns null inside a task, with earlier defaults, and for an agent without a model.</summary>
    private async Task<ThreadRun?> FindThreadRunAsync(
        IEnumerable<ChatMessage> messages, AgentSession? session, AgentRunOptions? options, bool isStreamed, CancellationToken stop)
    {
        if (Services is not { ActsLocal: true }) return null;
        if (session is not (null or RunSession))
            throw new AgentNetException("invalid-request", $"Another agent has created the session. Load its JSON with DeserializeSessionAsync of '{name}'.");

        var target = ChatTarget.Of(name, await agents.DescribeAsync(name, stop));
        var call = new AgentCall(this, target.Capability.Name, [.. messages], session, options, RunServices.ChatOptionsOf(options), isStreamed);
        return target.Capability.TakesMessages ? new ThreadRun(Services.Runs, call, target) : null;
    }

    private async IAsyncEnumerable<AgentResponseUpdate> AnswerAsync(
        IEnumerable<ChatMessage> messages, AgentSession? session, AgentRunOptions? options, bool isStreamed, [EnumeratorCancellation] CancellationToken stop)
    {
        var (caller, sent) = (Caller, RunMessages.ToRequest([.. messages]));
        var transcript = caller?.Transcript ?? NoTranscript.Instance;
        if (caller is not null) KeyedRuns.Of(caller);
        var target = ChatTarget.Of(name, await agents.DescribeAsync(name, stop));
        await RunMessages.LoadFilesAsync(sent, transcript);
        var isMember = caller is { TaskHistory: not null, Models.IsHosting: true } && ModelCall.Current is null;
        var input = new ChatInput(sent)
        {
            ReplacedCalls = caller?.Turn.ReplacedCalls?.Results, UsesNotes = isMember && caller!.Models.Host!.HasNotes ? true : null,
            Caller = RunSession.FindImport(session) is { } imported ? new CallerInput { Session = imported } : null,
        };
        if (options is not null && Services is not null) input = Services.AddOptions(input, options, target.Capability);

        // Teams give each member a session, but workers have no conversations.
        if (session is not null && Services?.IsWorker(target.Agent) == true) session = null;
        var (conversation, isNew) = (RunSession.ConversationOf(session), RunSession.IsNew(session, caller));
        var request = target.CreateRequest(input, conversation, Services is not null && target.Capability.TakesMessages).Request;
        JsonElement? arguments = null;
        if (TaskContext.Current is { } context && !Tenant.Current.IsDetached)
        {
            // An agent that runs this one during a task cannot give it more than the task may use.
            await context.CheckAsync(request.Capability);
            context.Limit(request);
            if (caller is null) Tenant.Current.PassOn(Way.KeyedAgent)?.ApplyTo(request);
        }

        if (caller is { TaskHistory: not null }) arguments = caller.Gate is null ? null : ArgumentsOf(request, sent);
        else if (AgentContext.Ambient is { } work && !Tenant.Current.IsDetached && work is not TaskContext { TaskHistory.Undoer: not null })
            await work.CheckAtOnceAsync(request.Capability, ArgumentsOf(request, sent), "run the agent in a capability whose method takes a TaskContext");

        // The members of a team see each other's calls. Text before a call would break an answer in JSON.
        // A method of 0.2 expects one message.
        var sharesSession = session is not null && (isMember || caller?.Options.Has(Change.KeyedRunsReturnCalls) == true);
        if (session is not null && !isMember) caller?.TaskHistory?.RelyOn(Change.KeyedRunsReturnCalls);
        var hasCalls = input.Tools is not null || (sharesSession && input.Options?.ResponseFormat is not ChatResponseFormatJson);

        // Of an agent that runs inside a function, the transcript has only that outer call.
        if (hasCalls && isMember && caller!.Exchange is not null) input = input with { SharesCalls = true };
        var withFiles = input with { Messages = await RunMessages.RestoreFilesAsync(sent, transcript, target.Capability) };
        AgentRun run = ChatInput.Is(request.Input)
            ? new ExchangeRun(name, new(request, withFiles), tasks, Services!.Exchanges) { Caller = caller, IsStreamed = isStreamed, HasCalls = hasCalls }
            : new TextRun(name, request, tasks) { Caller = caller, IsStreamed = isStreamed };
        run.Arguments = arguments;
        await foreach (var update in run.RunAsync(place => RunMessages.Identify(input, place, isNew ? "new" : conversation), stop)) yield return update;
        if (isNew) RunSession.Continue(session!, run.Request.Agent);
        RunSession.EndImport(session);
    }
}
