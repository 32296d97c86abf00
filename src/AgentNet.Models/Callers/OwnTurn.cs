using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Requests;
using AgentNet.AI.Runs;
using AgentNet.Common;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Models.Answers;
using AgentNet.Models.Teams;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.Models.Callers;

/// <summary>Runs the application's own agent as its caller would have, and passes the answer on to that caller if it waits here.</summary>
internal sealed class OwnTurn(AIAgent agent, ChatInput input, IServiceProvider services, TaskContext context)
{
    private readonly CallerInput.OwnCall _call = input.Caller!.Own!;
    private readonly Loan? _loan = context.WaitingCaller as Loan;
    private readonly List<AgentResponseUpdate> _approvals = [];
    private ChatFinishReason? _finishReason;
    private string? _modelId;
    private string? _conversationId;

    /// <summary>The framework changes the objects that it gets, so only the first attempt has those of the caller.</summary>
    public IReadOnlyList<ChatMessage> Messages =>
        field ??= (context.MayHaveRunBefore ? null : _loan?.Messages) ?? CallerTurn.ReplaceIds(_call.Messages, input.Caller!.Session, agent);

    public RunOutcome Outcome => new()
    {
        Basis = _call.Basis,
        Approvals = _approvals.Count > 0 ? _approvals : null,
        FinishReason = _finishReason,
        ModelId = _modelId,
        ConversationId = _conversationId,
        Untrusted = UntrustedMark.Current?.All?.Names.ToArray(),
    };

    /// <summary>Runs an attempt. An exception of the program, such as that of a guardrail, goes to a waiting caller instead of being retried.</summary>
    public async Task<string> WatchAsync(Func<Task<string>> answer)
    {
        // The call returns while the run waits, and its services are then gone.
        context.TaskHistory.SleepsWhilePaused = true;
        if (_call.Untrusted is not []) await UntrustedMark.AddToCurrentAsync(UntrustedSources.Of(_call.Untrusted), context.CancellationToken);
        if (context.TaskHistory.Finder is not null) return await answer();

        _loan?.Failure = null;
        try
        {
            return await answer();
        }
        catch (Exception error) when (_loan is { HasLeft: false } && error is not (OperationCanceledException or TaskPostponedException))
        {
            _loan.Failure ??= error is PermanentTaskException ? new AgentNetException(Problem.Of(error), error) : error;
            if (error is PermanentTaskException or AgentNetException || Retry.IsTemporary(error)) throw;
            throw PermanentTaskException.Of(Problem.Of(error), error);
        }
    }

    /// <param name="stored">The options as the task has them.</param>
    /// <param name="earlier">The messages that the session lacks.</param>
    public async IAsyncEnumerable<AgentResponseUpdate> RunAsync(
        IEnumerable<ChatMessage> earlier, AgentSession session, ChatClientAgentRunOptions stored, AgentStream stream, AnswerCollector collector)
    {
        if (!context.MayHaveRunBefore) StateBags.Share(_loan?.Call.Session?.StateBag, session.StateBag, CallerTurn.HistoryKeysOf(agent));
        if (TeamMembers.Of(agent).Shape != "" && ExchangeNotes.OfWaiting(_call.Paused, context.Session) is { } note)
            earlier = earlier.Append(ExchangeNotes.ToMessage(note));

        // The replay that finds undos has nothing new to say.
        var listener = context.TaskHistory.Finder is null ? _loan : null;
        listener?.Answer.BeginAttempt(this);
        await foreach (var update in CallAsync([.. earlier, .. Messages], session, CreateOptions(stored)))
        {
            if (context.Models.Failure is not null || update.Contents.Any(stream.IsMadeUp)) continue;

            stream.CheckSpeaker(update);
            var shown = TakeApprovals(update);
            _finishReason = update.FinishReason ?? _finishReason;
            _modelId = (update.RawRepresentation as ChatResponseUpdate)?.ModelId ?? _modelId;
            yield return shown.With(shown.Contents);
            if (listener is null) continue;

            using (context.TaskHistory.KeepAwake())
                await listener.PassAsync(this, collector.MemberOf(shown) ?? "", shown, context.CancellationToken);
        }

        context.Models.ThrowIfFailed();
        context.CancellationToken.ThrowIfCancellationRequested();
        _conversationId = (session as ChatClientAgentSession)?.ConversationId;
        listener?.Answer.EndAttempt(this);
    }

    private async IAsyncEnumerable<AgentResponseUpdate> CallAsync(List<ChatMessage> messages, AgentSession session, AgentRunOptions options)
    {
        if (_call.IsStreamed)
        {
            await foreach (var update in agent.RunStreamingAsync(messages, session, options, context.CancellationToken)) yield return update;
            yield break;
        }

        var response = await agent.RunAsync(messages, session, options, context.CancellationToken);
        context.Models.ThrowIfFailed();
        _loan?.Response = response;
        _modelId = (response.RawRepresentation as ChatResponse)?.ModelId;
        foreach (var update in response.ToAgentResponseUpdates())
        {
            // Only its name tells which member has written a message.
            update.AgentId = null;
            yield return update;
        }
    }

    /// <summary>A caller may answer a request at once, so it gets them only with its new session.</summary>
    private AgentResponseUpdate TakeApprovals(AgentResponseUpdate update)
    {
        if (update.Contents.OfType<ToolApprovalRequestContent>().ToList() is not [_, ..] requests) return update;

        _approvals.Add(update.With(requests));
        return update.With(update.Contents.Except(requests));
    }

    private AgentRunOptions CreateOptions(ChatClientAgentRunOptions stored)
    {
        if (FindLentOptions() is not { } lent)
        {
            var service = services.GetServices<DurableService>().FirstOrDefault(one => one.Name == context.Capability);
            var scope = _loan is null ? services : _loan.Call.Scope ?? RequestUser.Current?.Services ?? services;
            List<AITool> tools = [.. CallSite.Rebuild(_call, service, scope, name => WarnOfLostTool(name, service!)), .. DeclaredTools.Of(input)];
            stored.ChatOptions!.Tools = tools.Count > 0 ? tools : null;
            stored.ChatOptions.AllowBackgroundResponses = null;
            return stored;
        }

        if (lent is not ChatClientAgentRunOptions && lent.GetType() != typeof(AgentRunOptions)) return lent;

        // The task is what runs in the background, and not the provider.
        var own = lent as ChatClientAgentRunOptions;
        var chat = own?.ChatOptions?.Clone();
        chat?.AllowBackgroundResponses = null;
        return new ChatClientAgentRunOptions(chat)
        {
            AdditionalProperties = lent.AdditionalProperties,
            ResponseFormat = lent.ResponseFormat,
            ChatClientFactory = own?.ChatClientFactory is { } wrap ? client => wrap(stored.ChatClientFactory!(client)) : stored.ChatClientFactory,
        };
    }

    private void WarnOfLostTool(string name, DurableService service) => context.Models.Logger.LogWarning(
        "A run of '{Name}' goes on without its tool '{Tool}' ({Code}). Unless you have removed that tool, create it in {Factory} too.",
        service.Name, name, CallSite.Gone, service.FactoryCall);

    /// <summary>The options of a call that only continues the run count if they have the code that the first call had.</summary>
    private AgentRunOptions? FindLentOptions()
    {
        if (_loan is not { Call: { Options: { } options } lent }) return null;
        if (_loan.Messages is not null) return options;

        var hasSameCode = CallSite.FindCodeOption(options) == _call.CodeOption
            && CallSite.FindLack(_call with { CodeOption = null }, service: null, CallSite.DescribeTools(lent.Chat?.Tools)) is null;
        return hasSameCode && (_call.Tools.Count > 0 || _call.CodeOption is not null) ? options : null;
    }
}
