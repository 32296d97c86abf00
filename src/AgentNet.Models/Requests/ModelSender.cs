using System.Runtime.CompilerServices;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Metering;
using AgentNet.ModelSteps;
using AgentNet.ReadyAgents.Models.Servers;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Logging;

namespace AgentNet.ReadyAgents.Models;

/// <summary>Sends the requests of one run of a hosted agent or its member, within the task's budget and the context of the model.</summary>
internal sealed class ModelSender(TaskContext context, ModelHost host, ModelRun run, DurableChatClient client)
{
    // An answer is cut off here when it exceeds its limit by this factor. Its length is only estimated, at four characters a token. Servers
    // that respect the limit never get this far.
    private const double Tolerance = 1.25;

    // Azure counts the limit of an answer against the tokens of a minute, so a request with a larger limit may never be accepted.
    private const int LargeLimit = 16_000;

    private readonly ILogger _logger = context.Models.Logger;
    private readonly PromptRecorder _prompts = context.Models.Prompts;
    private readonly ContextFit _fit = (run.IsOwn ? host.OwnFit : null) ?? new ContextFit(ContextWindow.Of(client.Pipeline), context);
    private readonly ModelFiles _files = new(context.Exchange);
    private readonly RefusedHistory _refused = new(AgentId.IsConversation(context.AgentId) ? run.Agent?.Session?.StateBag : null, context.Models.Logger);
    private ContextFit? _fallbackFit;

    public async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(StoredRequest request, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var messageId = run.MessageIdOf(request.Number);
        List<ChatMessage> conversation = [.. request.Messages];
        if (run.Prefix == "")
        {
            // The loop above adds what it gets from here to the conversation, also a message of the user.
            conversation = host.View.AddPaused(conversation);
            foreach (var steering in await host.View.SteerAsync(request.Number, isAnswered: request.Known is not null))
            {
                conversation.Add(steering);
                yield return new ChatResponseUpdate(ChatRole.User, steering.Contents) { MessageId = steering.MessageId };
            }
        }

        foreach (var update in request.Known?.ToChatResponseUpdates() ?? []) yield return Note(update);
        if (request.Known is not null) yield break;

        await foreach (var update in AskAsync(request, conversation, messageId, cancellationToken)) yield return Note(update);

        ChatResponseUpdate Note(ChatResponseUpdate update)
        {
            if (!host.HasSpoken && update.Text != "") host.HasSpoken = true;
            if (!host.HasCalled && update.Contents.Any(content => content is FunctionCallContent)) host.HasCalled = true;
            return Label(update, messageId);
        }
    }

    // Some servers use the same id for all answers, or a new one for each word. Both would garble the history.
    private static ChatResponseUpdate Label(ChatResponseUpdate update, string messageId)
    {
        update.Role = update.Role == ChatRole.Tool ? update.Role : ChatRole.Assistant;
        update.MessageId = messageId;
        return update;
    }

    private async IAsyncEnumerable<ChatResponseUpdate> AskAsync(
        StoredRequest request, List<ChatMessage> conversation, string messageId, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var options = request.Options;
        using var memory = _files.Hold(cancellationToken);
        var question = await _fit.FitAsync(conversation, options, _files);
        await using var meter = request.CreateMeter(question);
        var updates = new List<ChatResponseUpdate>();
        int? limit;
        bool hasNext;
        while (true)
        {
            var reserved = await meter.ReserveAsync(options?.MaxOutputTokens, longest: 0, cancellationToken);
            if (reserved is { OutputTokens: 0 })
            {
                yield return new ChatResponseUpdate(ChatRole.Assistant, host.Stop(reserved.Budget)) { FinishReason = ChatFinishReason.Stop };
                yield break;
            }

            // The results of the last calls were written meanwhile.
            if (context.Exchange is { } exchange) await exchange.Stored;

            limit = reserved?.OutputTokens is { } granted and < int.MaxValue ? (int)granted : null;
            var fit = meter.Fallback is { } fallback ? _fallbackFit ??= new ContextFit(ContextWindow.Of(fallback), context) : _fit;
            var recorded = new RecordedRequest(context, request, meter, _files);
            var fitted = fit == _fit ? question : null;
            var sending = SendAsync(recorded, fit, conversation, fitted, options, limit, reserved?.NearlyUsed == true, cancellationToken);
            await using var answer = sending.GetAsyncEnumerator(cancellationToken);
            if (await MoveNextAsync(meter, answer, hasOutput: false, cancellationToken) is not { } hasFirst) continue;

            fit.Accept();
            _refused.Accept();
            hasNext = hasFirst;
            for (var written = 0.0; hasNext && !(written > limit * Tolerance);)
            {
                if (run.IsOwn) await _files.StoreAsync(answer.Current.Contents);
                updates.Add(Label(StoredRequest.Copy(answer.Current), messageId));
                yield return answer.Current;
                written = meter.WrittenTokens;
                hasNext = await MoveNextAsync(meter, answer, hasOutput: true, cancellationToken) == true;
            }

            break;
        }

        var response = updates.ToChatResponse();
        if (hasNext || (response.FinishReason == ChatFinishReason.Length && limit is not null && limit != options?.MaxOutputTokens))
        {
            updates.Add(new ChatResponseUpdate(ChatRole.Assistant, "\n\n[Cut short: the budget allows no longer answer.]"));
            yield return updates[^1];
            response = updates.ToChatResponse();
            response.FinishReason = ChatFinishReason.Stop;
        }

        // An answer that is rejected or lost costs the same, so its usage does not wait for it. Both are stored before anything else happens.
        var reporting = meter.DisposeAsync();
        try
        {
            Check(request, meter.Fallback ?? request.Client, response);
            await request.SaveAsync(response);
        }
        finally
        {
            await reporting;
        }
    }

    private void Check(StoredRequest request, IChatClient model, ChatResponse response)
    {
        try
        {
            // These providers always say why an answer ends.
            var endsWithReason = model.GetService<ChatClientMetadata>()?.ProviderName is "openai" or "anthropic";
            var mayContinue = AgentId.IsConversation(context.AgentId) && request.Options?.ResponseFormat is not ChatResponseFormatJson;
            ModelFailure.Check(response, endsWithReason && (run.IsOwn || request.IsStreaming), isOfMember: !run.IsOwn, mayContinue);
        }
        catch (Exception error)
        {
            _prompts.AddFailure(request.Step, error.Message, rejected: run.IsStored ? response : null);
            throw;
        }
    }

    private static ChatOptions? Prepare(ChatOptions? options, int? limit, bool isNearlyUsed)
    {
        if (options?.Tools is null && limit is null && !isNearlyUsed) return options;

        // Inner clients get only the declarations, so that they do not run the functions themselves.
        var prepared = options?.Clone() ?? new ChatOptions();
        prepared.Tools = prepared.Tools?.Select(tool => tool is AIFunction function ? function.AsDeclarationOnly() : tool).ToList();
        prepared.MaxOutputTokens = limit ?? prepared.MaxOutputTokens;

        // This is not a separate message, since many models allow only one system message, which must come first.
        if (isNearlyUsed)
            prepared.Instructions = $"{prepared.Instructions}\n\nYour budget is nearly used up. Come to an end now: answer with what you have.".TrimStart();
        return prepared;
    }

    /// <summary>Sends a request. If the server refuses a part that the task can do without, the request is sent again without that part.</summary>
    /// <param name="fitted">The conversation with its files, shortened to fit. Null if that is still to be done.</param>
    private async IAsyncEnumerable<ChatResponseUpdate> SendAsync(
        RecordedRequest request,
        ContextFit fit,
        IReadOnlyList<ChatMessage> conversation,
        IReadOnlyList<ChatMessage>? fitted,
        ChatOptions? options,
        int? limit,
        bool isNearlyUsed,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var messages = fitted ?? await fit.FitAsync(conversation, options, _files);
        var (sentLimit, hasEarlierFiles) = (limit, _files.HasEarlier(conversation));
        var updates = Resend.StreamAsync(
            () => request.SendAsync(AddNotes(_refused.LeaveOut(messages)), Prepare(options, sentLimit, isNearlyUsed), cancellationToken),
            ChangeAsync,
            cancellationToken);
        await foreach (var update in updates) yield return update;

        // Fitting would leave out the index as the oldest message.
        IReadOnlyList<ChatMessage> AddNotes(IReadOnlyList<ChatMessage> sent) => run.IsOwn ? host.View.AddNotes(sent, options) : sent;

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
                messages = await fit.FitAsync(conversation, options, _files, hasEarlier: false);
                hasEarlierFiles = false;
                return true;
            }

            // What only a fallback refuses must stay in the conversation.
            if (fit == _fit && _refused.TryNext(messages, refusal)) return true;
            if (refusal.Kind != RefusalKind.TooLong) return false;
            if (await fit.ShortenRefusedAsync(conversation, messages, options, _files, hasEarlierFiles, refusal) is not { } shortened) return false;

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

    /// <summary>Returns null if the request has failed, and must be reserved and sent again.</summary>
    private async ValueTask<bool?> MoveNextAsync(
        ModelMeter meter, IAsyncEnumerator<ChatResponseUpdate> answer, bool hasOutput, CancellationToken cancellationToken)
    {
        try
        {
            return await meter.MoveNextAsync(answer);
        }
        catch (Exception error) when (error is not TaskSleepsException && !cancellationToken.IsCancellationRequested)
        {
            // The message may contain prompts and keys, so it is only logged at the level Trace.
            _logger.LogTrace(error, "The language model failed.");
            if (await meter.TryAgainAsync(error, hasOutput, cancellationToken)) return null;
            if (error is PermanentTaskException) throw;
            if (ModelFailure.IsOfClient(error))
            {
                _logger.LogWarning(
                    "The client of a language model has thrown {Type}. Its message may contain a prompt, so it is logged only at the level Trace.\n{Stack}",
                    error.GetType().FullName, error.StackTrace);
            }

            throw ModelFailure.Of(error);
        }
    }
}
