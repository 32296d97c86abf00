using System.Runtime.CompilerServices;
using System.Text.Json;
using AgentNet.Messages;
using AgentNet.Metering;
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
    private readonly ModelPrices _prices;
    private int _calls;
    private bool _hasSpoken;

    private DurableChatClient(
        IChatClient model, TaskContext context, ContextFit fit, ModelFiles files, ConversationView view, ModelPrices prices, ILogger logger)
        : base(model)
    {
        (_context, _fit, _logger) = (context, fit, logger);
        (_files, _view) = (files, view);
        _functions = new FunctionRunner(context, logger);
        _prompts = model.GetRequiredService<PromptRecorder>();
        _prices = prices;
    }

    /// <param name="model">The agent's own client. It gets only declarations of functions, so it cannot call them itself.</param>
    public static IChatClient Create(
        IChatClient model, TaskContext context, ContextFit fit, ModelFiles files, ConversationView view, IServiceProvider services, ILoggerFactory loggers)
    {
        // Otherwise the agent's own client would answer calls of functions that it does not know, and repeat the request, here without a budget or an end.
        if (model.GetService<FunctionInvokingChatClient>() is { } own) own.TerminateOnUnknownCalls = true;

        var recorder = new PromptRecorder(AnswerReader.Over(model), context, files, services.GetRequiredService<PromptStore>());
        var prices = services.GetRequiredService<ModelPrices>();
        var client = new DurableChatClient(recorder, context, fit, files, view, prices, loggers.CreateLogger<DurableChatClient>());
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
        await using var meter = new ModelMeter(_context, _prices, InnerClient, this.GetService<MeteredChatClient>()?.Entry, question, options, name);
        _prompts.Begin(meter.Step, options);
        var reserved = await meter.ReserveAsync(options?.MaxOutputTokens, longest: 0, cancellationToken);
        if (reserved is { OutputTokens: 0 })
        {
            var reason = $"the budget of {reserved.Budget.Describe()} is used up";
            if (!_hasSpoken) throw new PermanentTaskException(Problem.BudgetExceeded, $"There is no answer yet, and {reason}. Give the task a larger budget.");
            yield return Note(new ChatResponseUpdate(ChatRole.Assistant, $"[Stopped here: {reason}.]") { FinishReason = ChatFinishReason.Stop });
            yield break;
        }

        int? limit = reserved?.OutputTokens is { } granted and < int.MaxValue ? (int)granted : null;
        var updates = new List<ChatResponseUpdate>();
        bool hasNext;
        var sending = SendAsync(conversation, question, options, limit, reserved?.NearlyUsed == true, cancellationToken);
        await using (var answer = sending.GetAsyncEnumerator(cancellationToken))
        {
            hasNext = await MoveNextAsync(meter, answer, cancellationToken);
            _fit.Accept();
            for (var written = 0.0; hasNext && !(written > limit * Tolerance);)
            {
                await _files.StoreAsync(answer.Current.Contents);
                updates.Add(Note(answer.Current));
                yield return answer.Current;
                written = meter.WrittenTokens;
                hasNext = await MoveNextAsync(meter, answer, cancellationToken);
            }
        }

        var response = updates.ToChatResponse();
        if (hasNext || (response.FinishReason == ChatFinishReason.Length && limit is not null && limit != options?.MaxOutputTokens))
        {
            updates.Add(Note(new ChatResponseUpdate(ChatRole.Assistant, "\n\n[Cut short: the budget allows no longer answer.]")));
            yield return updates[^1];
            response = updates.ToChatResponse();
            response.FinishReason = ChatFinishReason.Stop;
        }

        // The usage is recorded before the answer is checked and stored, since an answer that is rejected or lost costs the same.
        await meter.DisposeAsync();

        // These providers always say why an answer ends.
        var endsWithReason = this.GetService<ChatClientMetadata>()?.ProviderName is "openai" or "anthropic";
        _prompts.Check(response, () => ModelFailure.Check(response, endsWithReason));
        _functions.NoteUnknown(_calls, response, options);
        await _context.Steps.SaveAsync(name, JsonSerializer.SerializeToElement(response, AIJsonUtilities.DefaultOptions));
    }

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

    private async ValueTask<bool> MoveNextAsync(ModelMeter meter, IAsyncEnumerator<ChatResponseUpdate> answer, CancellationToken cancellationToken)
    {
        try
        {
            return await meter.MoveNextAsync(answer);
        }
        catch (Exception error) when (error is not PermanentTaskException && !cancellationToken.IsCancellationRequested)
        {
            // The message may contain prompts and keys, so it is only logged at the level Trace.
            _logger.LogTrace(error, "The language model failed.");
            throw ModelFailure.Of(error);
        }
    }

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
            : tool.GetService<ApprovalRequiredAIFunction>() is { } approved ? new ApprovedFunction(ContextFunction.Bind(approved, _context), _context)
            : tool is AIFunction function ? ContextFunction.Bind(function, _context)
            : tool;
    }
}
