using System.Runtime.CompilerServices;
using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Models.Servers;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Logging;

namespace AgentNet.Models.Requests;

/// <summary>Sends a request of an added agent or its member, so that it fits the context of the model, and explains its failures.</summary>
internal sealed class ModelSender(TaskContext context, ModelHost host, HostedRun run, StoredRequest request) : RequestSender
{
    // Azure counts the limit of an answer against the tokens of a minute, so a request with a larger limit may never be accepted.
    private const int LargeLimit = 16_000;

    private readonly ILogger _logger = context.Models.Logger;
    private readonly string _messageId = request.Run.MessageIdOf(request.Number);
    private List<ChatMessage> _conversation = [.. request.Messages];
    private IReadOnlyList<ChatMessage>? _fitted;
    private ContextFit? _unaccepted;
    private IDisposable? _memory;
    private object? _ending;

    public override bool CutsOffAnswers => true;

    private RunPolicy Policy => request.Run.Policy;

    public override async ValueTask<IReadOnlyList<ChatMessage>> SteerAsync()
    {
        if (Policy.AnswersTask && context.Turn.Update.IsHandedOver) _conversation = host.View.AddPaused(_conversation);
        if (request.Run.Prefix != "" || request.Run.Resumed is not null) return [];

        _conversation = host.View.AddPaused(_conversation);

        // Nothing may follow a paused answer, whose provider has not finished its own calls.
        if (request.Pauses > 0) return [];

        var steering = await host.View.SteerAsync(request.Number, isAnswered: request.Known is not null);
        _conversation.AddRange(steering);
        return steering;
    }

    public override async ValueTask<ModelMeter> PrepareAsync(CancellationToken cancellationToken)
    {
        if (Policy.WritesTranscript && request.Number == 1) host.Shapes.CheckWay();
        _memory = run.Files.Hold(cancellationToken);
        return request.CreateMeter(_fitted = await run.Fit.FitAsync(_conversation, request.Options, run.Files));
    }

    public override string Stop(Budget budget) => host.Stop(budget);

    public override IAsyncEnumerable<ChatResponseUpdate> SendAsync(ModelMeter? meter, int? limit, bool isNearlyUsed, CancellationToken cancellationToken)
    {
        var fit = _unaccepted = meter!.Fallback is { } fallback ? run.FitFor(fallback) : run.Fit;
        var recorded = new RecordedRequest(context, request, meter, run.Files);
        var reasoning = new ReasoningFit(meter.Fallback ?? request.Client, request.Run.MemberName);
        return ResendAsync(recorded, reasoning, fit, fit == run.Fit ? _fitted : null, limit, isNearlyUsed, cancellationToken);
    }

    public override ValueTask ReceiveAsync(ChatResponseUpdate update)
    {
        if (_unaccepted is { } fit)
        {
            _unaccepted = null;
            fit.Accept();
            run.Refused.Accept();
        }

        if (update.FinishReason is not null) _ending ??= update.RawRepresentation;
        return Policy.AnswersTask ? run.Files.StoreAsync(update.Contents) : default;
    }

    public override void NoteFailure(Exception error)
    {
        if (error is not PermanentTaskException) context.WaitingCaller?.Failure = error;

        // The message may contain prompts and keys, so it is only logged at the level Trace.
        _logger.LogTrace(error, "The language model failed.");
    }

    public override Exception Explain(Exception error)
    {
        if (error is PermanentTaskException) return error;
        if (ModelFailure.IsOfClient(error))
        {
            // The application's own middleware has refused, for example for a quota. Its caller gets that exception, as without the node.
            if (context.WaitingCaller is { HasLeft: false })
                return new PermanentTaskException(Problem.AgentError, $"The chat client has thrown {error.GetType().Name} to its caller.");

            _logger.LogWarning(
                "The client of a language model has thrown {Type}. Its message may contain a prompt, so it is logged only at the level Trace. "
                + "(task {TaskId}, user {Person})\n{Stack}",
                error.GetType().FullName, Tenant.LoggedTask, Tenant.LoggedPerson, error.StackTrace);
        }

        return ModelFailure.Of(error);
    }

    public override ChatResponseUpdate Show(ChatResponseUpdate update)
    {
        if (!host.HasSpoken && update.Text != "") host.HasSpoken = true;
        if (!host.HasCalled && update.Contents.Any(content => content is ToolCallContent)) host.HasCalled = true;

        // Some servers use the same id for all answers, or a new one for each word. Both would garble the history.
        update.Role = update.Role == ChatRole.Tool ? update.Role : ChatRole.Assistant;
        update.MessageId = _messageId;
        return update;
    }

    public override void Check(ChatResponse answer, ModelMeter meter)
    {
        context.WaitingCaller?.Failure = null;
        if (Policy.IsOwnCall && ModelFailure.FindDeclined(answer) is not null) return;
        try
        {
            var model = meter.Fallback ?? request.Client;
            if (GeminiModel.HasBrokenCall(model, answer)) throw ModelFailure.Temporary("it wrote a call that cannot be read");

            var mayContinue = AgentId.IsConversation(context.AgentId) && request.Options?.ResponseFormat is not ChatResponseFormatJson;
            var mayBeEmpty = EmptyAnswers.IsEnding(answer, _conversation, request.Options, _ending);
            ModelFailure.Check(answer, isOfMember: !Policy.AnswersTask, mayContinue, mayBeEmpty);
        }
        catch (Exception error)
        {
            context.Models.Prompts.AddFailure(request.Step, error.Message, rejected: request.Run.IsStored ? answer : null);
            throw;
        }
    }

    public override void Dispose() => _memory?.Dispose();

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
    private async IAsyncEnumerable<ChatResponseUpdate> ResendAsync(
        RecordedRequest recorded,
        ReasoningFit reasoning,
        ContextFit fit,
        IReadOnlyList<ChatMessage>? fitted,
        int? limit,
        bool isNearlyUsed,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The results of the last calls were written meanwhile.
        await (context.Exchange?.Stored ?? Task.CompletedTask);

        var (conversation, options) = (_conversation, request.Options);
        var messages = fitted ?? await fit.FitAsync(conversation, options, run.Files);
        var (sentLimit, hasEarlierFiles) = (limit, run.Files.HasEarlier(conversation));
        var updates = Resend.StreamAsync(
            () => recorded.SendAsync(AddNotes(LeaveOutRefused()), Prepare(options, sentLimit, isNearlyUsed), cancellationToken),
            ChangeAsync,
            cancellationToken);
        await foreach (var update in updates)
        {
            reasoning.Note(update);
            yield return update;
        }

        if (reasoning.End() is { } last) yield return last;

        IReadOnlyList<ChatMessage> LeaveOutRefused() => run.Refused.LeaveOut(reasoning.LeaveOut(messages));

        // Fitting would leave out the index as the oldest message.
        IReadOnlyList<ChatMessage> AddNotes(IReadOnlyList<ChatMessage> sent) => Policy.WritesTranscript ? host.View.AddNotes(sent, options) : sent;

        async ValueTask<bool> ChangeAsync(Exception error, Refusal refusal)
        {
            if (reasoning.TryLeaveOutAll(messages, refusal)) return true;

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
                messages = await fit.FitAsync(conversation, options, run.Files, hasEarlier: false);
                hasEarlierFiles = false;
                return true;
            }

            // What only a fallback refuses must stay in the conversation.
            if (fit == run.Fit && run.Refused.TryNext(messages, fit.FindQuestion(messages), refusal)) return true;
            if (refusal.Kind != RefusalKind.TooLong) return false;
            if (await fit.ShortenRefusedAsync(conversation, messages, options, run.Files, hasEarlierFiles, refusal) is not { } shortened) return false;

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
}
