using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Requests;
using AgentNet.AI.Requests.Tools;
using AgentNet.AI.Runs;
using AgentNet.Common.Tenants;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Models.Teams;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Callers;

/// <summary>A call of the application's own agent. Its task has all that is needed to go on elsewhere, and uses the caller's objects while it can.</summary>
internal sealed class OwnRun : CallerRun
{
    private readonly DurableService _service;
    private readonly OwnSession _session;
    private readonly Loan? _loan;

    public OwnRun(CallerRunServices services, AgentCall call, DurableService service, OwnSession session)
        : base(services, call)
    {
        _service = service;
        _session = session;

        // A caller that may leave at any time lends only what nothing else could provide.
        var isNeeded = CallSite.FindCodeOption(call.Options) is not null || (service.Tools is null && CallSite.DescribeTools(call.Chat?.Tools).Count > 0);
        if (call.Token is null && (!call.IsBackground || isNeeded)) Lender = _loan = new Loan(call, Answer);
    }

    protected override TimeSpan OutageTimeout => TimeSpan.FromMinutes(1);

    public override async Task<AgentResponse> GetAsync(CancellationToken cancellationToken)
    {
        var joined = await base.GetAsync(cancellationToken).ConfigureAwait(false);
        if (_loan is not { Messages: not null, Response: { } original }) return joined;

        foreach (var message in original.Messages) message.Contents = [.. message.Contents.Select(_loan.WithException)];
        return original;
    }

    protected override async Task<(NewExchange Exchange, object? Session)> CreateExchangeAsync(ChatInput input, string request, CancellationToken stop)
    {
        Services.Tasks.Format.Require(Feature.Callers);
        var notices = new WaitingNotices(Services);
        input = input with { Messages = await notices.ReplaceAsync(input.Messages, stop) };
        var own = new CallerInput.OwnCall(input.Messages, Call.IsStreamed)
        {
            Tools = CallSite.DescribeTools(Call.Chat?.Tools),
            CodeOption = CallSite.FindCodeOption(Call.Options),
            Untrusted = [.. FindUntrustedCalls().Union(notices.Untrusted)],
        };
        CheckRecovery(own);
        CheckCache();

        var (caller, identity) = await _session.AddToAsync(input.Caller! with { Own = own }, request, stop);
        _loan?.Messages = input.Messages;

        var shown = ChatInput.Of(input.Messages.LastOrDefault(message => message.Role == ChatRole.User && message.Text != "")?.Text ?? "");
        var task = new TaskRequest { Capability = _service.Name, Agent = _service.Name, Input = shown.ToPayload(), CallerNode = Services.Node };
        return (new NewExchange(task, input with { Messages = shown.Messages, Caller = caller }), identity);
    }

    protected override List<AgentResponseUpdate>? ApprovalsOf(RunOutcome outcome) => CallerTurn.ReplaceIds(outcome.Approvals, outcome.Session, Call.Agent);

    protected override void NoteSubmitted(string taskId) => _session.NoteOpen(taskId);

    protected override Task EndAsync(string taskId, RunOutcome? outcome) => _session.EndAsync(taskId, outcome);

    /// <summary>A lack that shows only after a crash is named now. The staff must not approve a call that could never run.</summary>
    private void CheckRecovery(CallerInput.OwnCall own)
    {
        var made = _service.Tools is null ? [] : TryFactory(own) ?? own.Tools;
        if (CallSite.FindLack(own, _service, made) is not { } lack) return;

        // A run goes on without a tool that its factory lacks, unless that one was approved.
        var guarded = ListTools().Where(tool => tool.GetService<AddressedFunction>() is { To.IsPerson: false }).Select(tool => tool.Name).ToList();
        var needed = own with { Tools = new(own.Tools.Where(tool => _service.Tools is null || made.ContainsKey(tool.Key) || guarded.Contains(tool.Key))) };
        var fatal = CallSite.FindLack(needed, _service, made);
        if (fatal is not null && !Call.WaitsThroughPauses && guarded is [var name, ..])
            throw new AgentNetException(UnrecordedCalls.Unsupported, $"The run could not go on after an approval of '{name}', since {fatal}");
        Services.WarnOnce(_service.Name, CallSite.Gone, $"a run {(fatal is null ? "loses a tool" : "fails")} after a crash or a wait, since {fatal ?? lack}");
    }

    /// <summary>A factory that throws only warns, since it may need its task.</summary>
    private OrderedDictionary<string, string[]>? TryFactory(CallerInput.OwnCall own)
    {
        try
        {
            return _service.FactoryCheck.Try(own, Call.Scope ?? RequestUser.Current?.Services);
        }
        catch (Exception error)
        {
            Services.WarnOnce(_service.Name, CallSite.Gone, $"a run may fail after a crash or a wait, since its factory throws {error.GetType().Name}.", error);
            return null;
        }
    }

    /// <summary>A replay must pass each call, so a run has its loop above any cache.</summary>
    private void CheckCache()
    {
        if (Call.Agent.GetService<IChatClient>() is not { } client || client.GetService<FunctionInvokingChatClient>() is null) return;

        if (ClientLayers.Of(client).TakeWhile(layer => layer is not FunctionInvokingChatClient).OfType<CachingChatClient>().Any() && ListTools().Any())
        {
            Services.WarnOnce(
                _service.Name,
                UnrecordedCalls.Unsupported,
                "its cache keeps single answers of the model, and tools run in every request. Move the cache behind UseFunctionInvocation() to say so.");
        }
    }

    /// <summary>A list of messages has no place for the mark, but names the tools that it has read.</summary>
    private string[] FindUntrustedCalls()
    {
        var messages = Call.Session?.TryGetInMemoryChatHistory(out var earlier) == true ? earlier.Concat(Call.Messages) : Call.Messages;
        var called = messages.SelectMany(message => message.Contents).OfType<FunctionCallContent>().Select(call => call.Name);
        return [.. ListTools().Where(FunctionTrust.IsUntrusted).Select(tool => tool.Name).Intersect(called)];
    }

    private IEnumerable<AITool> ListTools() =>
        TeamMembers.Of(Call.Agent).ByName.Values.SelectMany(member => member.GetService<ChatOptions>()?.Tools ?? []).Concat(Call.Chat?.Tools ?? []);
}
