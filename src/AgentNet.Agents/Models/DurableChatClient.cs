using System.Runtime.CompilerServices;
using System.Text.Json;
using AgentNet.Messages;
using AgentNet.ReadyAgents.Models.Servers;
using AgentNet.Steps;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace AgentNet.ReadyAgents.Models;

/// <summary>
/// Stores each answer of a model before the functions that it calls run. When a task is retried, after its node has died for example, stored
/// answers are reused and only the missing ones are requested. Requests stay within the task's budget and the context of the model.
/// </summary>
internal sealed class DurableChatClient : DelegatingChatClient
{
    // Prices are for a million tokens.
    private const double PricedTokens = 1e6;
    private const int MaxCalls = 1000;

    // An answer is cut off here when it exceeds its limit by this factor. Its length is only estimated, at four characters a token. Servers
    // that respect the limit never get this far.
    private const double Tolerance = 1.25;

    // Azure counts the limit of an answer against the tokens of a minute, so a request with a larger limit may never be accepted.
    private const int LargeLimit = 16_000;

    private readonly TaskContext _context;
    private readonly ILogger _logger;
    private readonly FunctionRunner _functions;
    private readonly PromptRecorder _prompts;
    private readonly ContextFit _fit;
    private readonly ModelFiles _files;
    private readonly ConversationView _view;
    private readonly ModelOptions _model;
    private readonly string _modelName;
    private int _calls;
    private bool _hasSpoken;

    private DurableChatClient(IChatClient model, TaskContext context, ContextFit fit, ModelFiles files, ConversationView view, ILogger logger)
        : base(model)
    {
        (_context, _fit, _logger) = (context, fit, logger);
        (_files, _view) = (files, view);
        _functions = new FunctionRunner(context, logger);
        _prompts = model.GetRequiredService<PromptRecorder>();
        _model = this.GetService<ModelOptions>() ?? new ModelOptions();
        _modelName = this.GetService<ChatClientMetadata>()?.DefaultModelId ?? "a language model";
    }

    /// <param name="model">The agent's own client. It gets only declarations of functions, so it cannot call them itself.</param>
    public static IChatClient Create(
        IChatClient model, TaskContext context, ContextFit fit, ModelFiles files, ConversationView view, IServiceProvider services, ILoggerFactory loggers)
    {
        // Otherwise the agent's own client would answer calls of functions that it does not know, and repeat the request, here without a budget or an end.
        if (model.GetService<FunctionInvokingChatClient>() is { } own) own.TerminateOnUnknownCalls = true;

        var recorder = new PromptRecorder(AnswerReader.Over(model), context, files, services.GetRequiredService<PromptStore>());
        var client = new DurableChatClient(recorder, context, fit, files, view, loggers.CreateLogger<DurableChatClient>());
        var caller = new FunctionInvokingChatClient(client, loggers, services)
        {
            FunctionInvoker = client._functions.InvokeAsync, MaximumIterationsPerRequest = MaxCalls,
        };
        return caller.AsBuilder().ConfigureOptions(HideRefused).Build();

        // The model does not see functions that it may not use. It may still try to call one that it knows from earlier or from a document.
        void HideRefused(ChatOptions options)
        {
            if (options.Tools is null) return;

            var tools = FittedFunction.Fit(options.Tools.Select(client.Guard)).ToLookup(tool => tool.GetService<RefusedFunction>() is not null);
            (options.Tools, caller.AdditionalTools) = ([.. tools[false]], [.. tools[true]]);
        }
    }

    public override Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

    public override async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        _functions.ThrowIfLooping();
        var name = $"model {++_calls}";
        var known = await _context.Steps.FindAsync(name);
        var conversation = _view.AddPaused([.. messages]);

        // The client above adds what it gets from here to the conversation, also a message of the user.
        foreach (var steering in await _view.SteerAsync(_calls, isAnswered: known is not null))
        {
            conversation.Add(steering);
            yield return new ChatResponseUpdate(ChatRole.User, steering.Contents) { MessageId = steering.MessageId };
        }

        if (known is not null)
        {
            var stored = known.Value.Deserialize<ChatResponse>(AIJsonUtilities.DefaultOptions)!;
            _functions.NoteUnknown(_calls, stored, options);
            foreach (var update in stored.ToChatResponseUpdates()) yield return Note(update);
            yield break;
        }

        var question = await _fit.FitAsync(await _files.LoadAsync(conversation), options);
        var step = new TaskStep { Name = name, What = _modelName, StartedAt = Now(), Usage = CostOf(HistoryFit.EstimateTokens(question), 0) };
        _prompts.Begin(step, options);
        var wanted = options?.MaxOutputTokens ?? 0;
        var reserved = await _context.Budget.ReserveAsync(new TaskStep(step) { Usage = new Usage(step.Usage) { OutputTokens = wanted } }, _model.OutputPrice / PricedTokens);
        if (reserved is { OutputTokens: 0 })
        {
            var reason = $"the budget of {reserved.Budget.Describe()} is used up";
            if (!_hasSpoken) throw new PermanentTaskException("budget-exceeded", $"There is no answer yet, and {reason}. Give the task a larger budget.");
            yield return Note(new ChatResponseUpdate(ChatRole.Assistant, $"[Stopped here: {reason}.]") { FinishReason = ChatFinishReason.Stop });
            yield break;
        }

        int? limit = reserved?.OutputTokens is { } granted and < int.MaxValue ? (int)granted : null;
        var (updates, written) = (new List<ChatResponseUpdate>(), 0.0);
        bool hasNext;
        var sending = SendAsync(conversation, question, options, limit, reserved?.NearlyUsed == true, cancellationToken);
        await using (var answer = sending.GetAsyncEnumerator(cancellationToken))
        {
            hasNext = await MoveNextAsync(answer, cancellationToken);
            _fit.Accept();
            while (hasNext && !(written > limit * Tolerance))
            {
                await _files.StoreAsync(answer.Current.Contents);
                updates.Add(Note(answer.Current));
                yield return answer.Current;
                written += LengthOf(answer.Current) / 4.0;
                hasNext = await MoveNextAsync(answer, cancellationToken);
            }
        }

        var response = updates.ToChatResponse();
        if (hasNext || (response.FinishReason == ChatFinishReason.Length && limit is not null && limit != wanted))
        {
            updates.Add(Note(new ChatResponseUpdate(ChatRole.Assistant, "\n\n[Cut short: the budget allows no longer answer.]")));
            yield return updates[^1];
            response = updates.ToChatResponse();
            response.FinishReason = ChatFinishReason.Stop;
        }

        // The usage is recorded before the answer is checked and stored, since an answer that is rejected or lost costs the same.
        step.EndedAt = Now();
        step.Usage = CostOf(
            response.Usage?.InputTokenCount is > 0 and var input ? input : step.Usage.InputTokens,
            response.Usage?.OutputTokenCount is > 0 and var output ? output : (long)written);
        await _context.Budget.RecordAsync(step);

        // These providers always say why an answer ends.
        var endsWithReason = this.GetService<ChatClientMetadata>()?.ProviderName is "openai" or "anthropic";
        _prompts.Check(response, () => ModelFailure.Check(response, endsWithReason));
        _functions.NoteUnknown(_calls, response, options);
        await _context.Steps.SaveAsync(name, JsonSerializer.SerializeToElement(response, AIJsonUtilities.DefaultOptions));
    }

    private long Now() => _context.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    private static int LengthOf(ChatResponseUpdate update) => update.Contents.Sum(content => content switch
    {
        TextContent text => text.Text.Length,
        TextReasoningContent thinking => thinking.Text.Length,
        FunctionCallContent call => JsonSerializer.Serialize(call.Arguments, AIJsonUtilities.DefaultOptions).Length,
        _ => 0,
    });

    private static ChatOptions? Prepare(ChatOptions? options, int? limit, bool isNearlyUsed)
    {
        if (options?.Tools is null && limit is null && !isNearlyUsed) return options;

        // Inner clients get only the declarations, so that they do not run the functions themselves.
        var prepared = options?.Clone() ?? new ChatOptions();
        prepared.Tools = prepared.Tools?.Select(tool => tool is AIFunction function ? function.AsDeclarationOnly() : tool).ToList();
        prepared.MaxOutputTokens = limit ?? prepared.MaxOutputTokens;

        // This is not a separate message, since many models allow only one system message, which must come first.
        if (isNearlyUsed) prepared.Instructions = $"{prepared.Instructions}\n\nYour budget is nearly used up. Come to an end now: answer with what you have.".TrimStart();
        return prepared;
    }

    /// <summary>Sends a request. If the server refuses a part that the task can do without, the request is sent again without that part.</summary>
    /// <param name="messages">The conversation with its files, shortened to fit.</param>
    private IAsyncEnumerable<ChatResponseUpdate> SendAsync(
        IReadOnlyList<ChatMessage> conversation,
        IReadOnlyList<ChatMessage> messages,
        ChatOptions? options,
        int? limit,
        bool isNearlyUsed,
        CancellationToken cancellationToken)
    {
        var (sentLimit, hasEarlierFiles) = (limit, _files.HasEarlier(conversation));
        return Resend.StreamAsync(
            () => base.GetStreamingResponseAsync(messages, Prepare(options, sentLimit, isNearlyUsed), cancellationToken), ChangeAsync, cancellationToken);

        async ValueTask<bool> ChangeAsync(Exception error, Refusal refusal)
        {
            // Thinking without a valid signature is that of another model. Anthropic refuses it.
            if (refusal.Kind == RefusalKind.Invalid && refusal.Mentions("signature", "redacted_thinking") && messages.Any(Attachments.HasThinking))
            {
                messages = [.. messages.Select(Attachments.Remove)];
                return true;
            }

            // The budget may allow more than the model can write, the context can hold or the account can pay. The server's own limit is lower then.
            if (sentLimit is not null && options?.MaxOutputTokens is null && MayBeAboutLimit(refusal))
            {
                sentLimit = null;
                return true;
            }

            // Otherwise a file that this model cannot read would end the conversation for good.
            if (hasEarlierFiles && (refusal.Kind == RefusalKind.Invalid || refusal.Status == 413))
            {
                _logger.LogWarning("The language model refused a request with files. It is sent again without those of earlier messages.");
                messages = await _fit.FitAsync(await _files.LoadAsync(conversation, hasEarlier: false), options);
                hasEarlierFiles = false;
                return true;
            }

            if (refusal.Kind != RefusalKind.TooLong || await _fit.ShortenRefusedAsync(messages, options, refusal) is not { } shortened) return false;

            messages = shortened;
            sentLimit = limit;
            return true;
        }

        bool MayBeAboutLimit(Refusal refusal) => refusal.Kind switch
        {
            RefusalKind.TooLong => true,
            RefusalKind.Invalid => refusal.Status is 400 or 422,
            RefusalKind.Temporary when refusal.Wait is not null => limit > LargeLimit,
            _ => refusal.Mentions("max_tokens"),
        };
    }

    private async ValueTask<bool> MoveNextAsync(IAsyncEnumerator<ChatResponseUpdate> answer, CancellationToken cancellationToken)
    {
        try
        {
            return await answer.MoveNextAsync();
        }
        catch (Exception error) when (error is not PermanentTaskException && !cancellationToken.IsCancellationRequested)
        {
            // The message may contain prompts and keys, so it is only logged at the level Trace.
            _logger.LogTrace(error, "The language model failed.");
            throw ModelFailure.Of(error);
        }
    }

    private Usage CostOf(long inputTokens, long outputTokens) => new()
    {
        InputTokens = inputTokens,
        OutputTokens = outputTokens,
        Cost = (inputTokens * _model.InputPrice + outputTokens * _model.OutputPrice) / PricedTokens,
    };

    private ChatResponseUpdate Note(ChatResponseUpdate update)
    {
        // Some servers use the same id for all answers, or a new one for each word. Both would garble the history.
        update.Role = update.Role == ChatRole.Tool ? update.Role : ChatRole.Assistant;
        update.MessageId = $"{_context.TaskId}-{_calls}";
        _hasSpoken |= update.Text != "";
        return update;
    }

    private AITool Guard(AITool tool)
    {
        var capability = tool.GetService<NetworkFunction>()?.Capability;
        var name = capability ?? tool.Name;
        return !(capability is null ? _context.MayUse(name) : _context.MayCall(capability)) ? new RefusedFunction(tool.Name, name, _context)
            : tool.GetService<ApprovalRequiredAIFunction>() is { } function ? new ApprovedFunction(function, _context)
            : tool;
    }
}
