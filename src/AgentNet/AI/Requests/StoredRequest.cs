using System.Runtime.CompilerServices;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests.Tools;
using AgentNet.Durable;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Warnings;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>One request to a model. Its answer is stored before any of its functions runs, and a replay gets that answer.</summary>
/// <param name="paused">The request whose answer this one continues.</param>
internal sealed class StoredRequest(
    TaskModels models, DurableChatClient client, IReadOnlyList<ChatMessage> messages, ChatOptions? options, bool isStreaming, StoredRequest? paused = null)
{
    private static readonly AsyncLocal<TaskContext?> Sending = new();

    private readonly TaskContext _context = models.Context;
    private IReadOnlyList<ChatMessage> _steering = [];
    private ChatResponse? _answer;
    private RequestFailures? _failures;

    public ModelRun Run { get; } = paused?.Run ?? models.Runs.Find(client, messages, options);

    /// <summary>How often the provider has paused the answer that this request continues.</summary>
    public int Pauses { get; } = paused?.Pauses + 1 ?? 0;

    public DurableChatClient Client => client;

    public IReadOnlyList<ChatMessage> Messages => messages;

    public bool IsStreaming => isStreaming;

    /// <summary>The options for the model, without the functions that the task may not use.</summary>
    public ChatOptions? Options { get; private set; }

    /// <summary>1 for the first request of its run.</summary>
    public int Number { get; private set; }

    public string Step => RunNames.StepOf(Run.Prefix, Number);

    /// <summary>The answer that an earlier attempt has stored.</summary>
    public ChatResponse? Known { get; private set; }

    public static bool IsSending(TaskContext context) => Sending.Value == context;

    /// <summary>Layers above replace the contents of an update, before the answer is stored.</summary>
    private static ChatResponseUpdate Copy(ChatResponseUpdate update)
    {
        var copy = update.Clone();
        copy.Contents = [.. update.Contents];
        return copy;
    }

    public async Task<ChatResponse> GetAsync(CancellationToken cancellationToken)
    {
        var joined = await StreamAsync(cancellationToken).ToChatResponseAsync(cancellationToken);
        return Run.Policy.IsHosted || _answer is null || PausedAnswers.Continues(_answer) ? joined : _answer;
    }

    public async IAsyncEnumerable<ChatResponseUpdate> StreamAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await Run.HaltIfEndedAsync();
        using (var work = _context.TaskHistory.KeepAwake())
        {
            models.Names.AddBusy(Run, 1);
            try
            {
                await BeginAsync();
                if (Known is null && Run.Resumed is not null) throw new ResumedRun.EndException();
                if (Known is null) await _context.TaskHistory.HaltIfFindingUndosAsync();
                if (Known is null) await _context.TaskHistory.HaltIfDryAsync("a request to a model", work);
                if (Known is null) await _context.TaskHistory.CrashIfWantedAsync(Step, work);
                await using var answer = AnswerAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
                while (await MoveNextAsync(answer, work)) yield return answer.Current;
            }
            finally
            {
                models.Names.AddBusy(Run, -1);
                if (_answer is not null) _failures?.NoteAnswer();
                if (_answer is not null && Run.Loop is null) models.NoteAnswer(Step);
            }
        }

        if (_answer is not null) await DeliverAsync(_answer);
        if (_context.TaskHistory.Pause is not null) await _context.TaskHistory.HaltIfEndedAsync();
        if (_answer is null || !PausedAnswers.Continues(_answer)) yield break;

        var written = Known is null ? _answer.Messages : PausedAnswers.Restore(Known, client.Model);
        var continuation = new StoredRequest(models, client, [.. messages, .. _steering, .. written], options, isStreaming, this);
        await foreach (var update in continuation.StreamAsync(cancellationToken)) yield return update;
    }

    /// <param name="sent">The messages, if they were fitted to the model.</param>
    public ModelMeter CreateMeter(IReadOnlyList<ChatMessage>? sent = null)
    {
        var name = Run.Agent is null && paused is null ? Run.Prefix[..^1] : Step;
        var meter = new ModelMeter(_context, client.Model, client.Entry, sent ?? messages, Options, name) { IsStored = Run.IsStored };
        meter.Step.Member = Run.MemberName;
        meter.Step.InstructionsHash = PromptRecorder.HashOf(Options?.Instructions);
        return meter;
    }

    private async Task SaveAsync(ChatResponse answer)
    {
        _answer = answer;
        if (!Run.IsStored || _context is { HasEnded: true, TaskHistory.Pause: null }) return;

        if (!Run.Policy.MayChangePrompt && !models.Names.CheckForChange(Run))
        {
            _answer = null;
            return;
        }

        try
        {
            if (!SharesCommit(answer) || !_context.TaskHistory.TryDeferValue(Step, JsonSerializer.SerializeToUtf8Bytes(answer, ChatInput.Json)))
                await _context.Steps.SaveAsync(Step, JsonSerializer.SerializeToElement(answer, ChatInput.Json));
        }
        catch (Exception wrong) when (wrong is JsonException or NotSupportedException)
        {
            _context.TaskHistory.Advise(CodeWarnings.NotDurable(Step, $"its answer cannot be written as JSON. {wrong.Message}"));
        }
    }

    /// <summary>Whether the transcript gets an answer next, before any code of the program can depend on it.</summary>
    private bool SharesCommit(ChatResponse answer)
    {
        if (!Run.Policy.LeadsCalls || _context.Exchange is null) return false;

        var calls = ModelCall.FindAll(answer);
        return Run.Host!.PassesAnswerOn(isLast: calls.Count == 0)
            && calls.TrueForAll(call => FindTool(call.Name) is AIFunction tool && tool.GetService<ApprovalRequiredAIFunction>() is null);
    }

    private async Task BeginAsync()
    {
        await _context.TaskHistory.WriteDeferredAsync();
        if (models.Runs.FindUnstoredCall() is { } unstored)
        {
            _context.TaskHistory.Advise(CodeWarnings.NotDurable(
                unstored.Content.Name, "its function loop is unknown. Call AsDurable() on the client that UseFunctionInvocation().Build() returns."));
        }

        // A loop runs approved calls before its first request.
        if (Run.Loop is not null && FunctionHook.AddTo(Run.Loop) && FindApprovedCall() is { } approved)
            _context.TaskHistory.Advise(CodeWarnings.NotDurable(approved.Name, "it ran before its agent was known. Call agent.ChatClient.AsDurable() first."));

        Number = Run.TakeNumber();
        if (Number == Run.Loop?.MaximumIterationsPerRequest + 1)
        {
            models.Logger.LogWarning(
                "An agent has called functions in {Limit} answers, and must now answer without them. To allow more, raise "
                + "MaximumIterationsPerRequest in UseFunctionInvocation().",
                Number - 1);
        }

        var isMember = Run is { Policy: { WritesTranscript: true, AnswersTask: false }, Loop: not null, Resumed: null };
        Options = new ToolRules(_context, Run).Apply(options);
        if (isMember) Options = Run.Host!.AddNotes(Options, Run.Loop!);
        _answer = Known = (await _context.Steps.FindAsync(Step))?.Deserialize<ChatResponse>(ChatInput.Json);
    }

    private async ValueTask<bool> MoveNextAsync(IAsyncEnumerator<ChatResponseUpdate> answer, TaskHistory.Work work)
    {
        // An iterator loses these at each yield.
        Sending.Value = _context;
        work.Enter();
        try
        {
            return await answer.MoveNextAsync();
        }
        catch (Exception error)
        {
            Run.ReturnNumber(Number);
            models.NoteFailure(error, isOfAgent: Run.Agent is not null);
            if (error is TaskSleepsException || Run.Member is { FailsInSilence: true }) models.Fail(error);
            if (!Run.Policy.IsHosted) models.Prompts.AddFailure(Step, $"The request failed with {error.GetType().Name}.", error);
            if (_failures is not null) await _failures.AddAsync(error);
            throw;
        }
    }

    private async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync([EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (Run.IsStored && Run.Policy.StoresFailures && !StepScope.IsEntered(_context)) await (_failures = new RequestFailures(_context, Step)).RepeatAsync();

        // The loop above adds what it gets from here to the conversation, also a message of the user.
        using var sender = Run.Host?.CreateSender(this)
            ?? new PlainSender(_context, client.Model, client.Pipeline, messages, Options, isStreaming, RecordAsync);
        _steering = await sender.SteerAsync();
        foreach (var steering in _steering) yield return new(ChatRole.User, steering.Contents) { MessageId = steering.MessageId };

        if (Known is not null)
        {
            // As from a server, the reason comes after the text. Code may stop reading there.
            foreach (var update in Known.ToChatResponseUpdates())
            {
                update.FinishReason = null;
                yield return sender.Show(update);
            }

            if (Known.FinishReason is { } reason) yield return sender.Show(new ChatResponseUpdate { FinishReason = reason });
            yield break;
        }

        await using var meter = await sender.PrepareAsync(cancellationToken);
        var request = new MeteredRequest(sender, meter, Options);
        var answer = request.SendAsync(cancellationToken);
        List<ChatResponseUpdate> updates = [];
        var isWithReader = false;
        try
        {
            await foreach (var update in Handoffs.AreOffered(Options) ? Handoffs.KeepAloneAsync(answer) : answer)
            {
                updates.Add(Copy(sender.Show(update)));
                isWithReader = true;
                yield return update;
                isWithReader = false;
            }
        }
        finally
        {
            if (isWithReader && !Run.Policy.IsHosted) await LeaveAsync(updates.ToChatResponse());
        }

        if (request.IsStopped) yield break;

        var whole = sender.Whole ?? updates.ToChatResponse();
        var isCutOff = PausedAnswers.MarkOrCutOff(whole, Pauses);
        await KeepAsync(whole, sender, meter);
        if (isCutOff) yield return sender.Show(new ChatResponseUpdate { FinishReason = ChatFinishReason.Length });
    }

    private async ValueTask<ModelMeter> RecordAsync()
    {
        var meter = CreateMeter();
        if (Run.IsStored) await models.Prompts.AddAsync(Step, meter.Step, messages, Options);
        return meter;
    }

    /// <summary>An answer that is rejected or lost costs the same, so its usage does not wait for it. Both are stored before anything else happens.</summary>
    private async Task KeepAsync(ChatResponse answer, RequestSender sender, ModelMeter meter)
    {
        var reporting = meter.ReportAnswerAsync();
        try
        {
            sender.Check(answer, meter);
            await SaveAsync(answer);
        }
        finally
        {
            await reporting;
        }
    }

    /// <summary>Handles a stream that the code has not read to its end.</summary>
    private async Task LeaveAsync(ChatResponse read)
    {
        if (_context.CancellationToken.IsCancellationRequested) return;

        if (read.FinishReason is not null && _context.TaskHistory.Pause is null) await SaveAsync(read);
        else _context.TaskHistory.Advise(CodeWarnings.NotDurable(Step, "its answer was not read to the end. Read all of it, or ask inside a step."));
    }

    private async Task DeliverAsync(ChatResponse answer)
    {
        var calls = ModelCall.FindAll(answer).Select((call, index) => new ModelCall(Run, Number, index, call, FindTool(call.Name) as AIFunction)).ToList();
        foreach (var call in calls)
        {
            if (Run.Resumed is null) models.NoteCall(Run.MemberName, call.Content);
            if (Run.Loop is null && call.Function is { } function) await UnrecordedCalls.CheckBeforeLoopAsync(_context, call.Content, function);
        }

        models.Runs.Expect(calls);
        if (calls.Count == 0 && Run.Loop is not null) models.NoteAnswer(Step);
        foreach (var call in calls.Where(call => FindTool(call.Content.Name) is null)) HandleUnknown(call);
        if (Run.Resumed is null) Run.Host?.Calls.Answered(Run, Run.MessageIdOf(Number), answer);
    }

    private FunctionCallContent? FindApprovedCall() => Run.Agent?.RequestMessages.SelectMany(message => message.Contents)
        .OfType<ToolApprovalResponseContent>().FirstOrDefault(response => response.Approved)?.ToolCall as FunctionCallContent;

    private AITool? FindTool(string name) => (options?.Tools ?? []).Concat(Run.Loop?.AdditionalTools ?? []).FirstOrDefault(tool => tool.Name == name);

    /// <summary>The model may have made the function up, or an update has removed it. A call that has had an effect must not seem to fail.</summary>
    private void HandleUnknown(ModelCall call)
    {
        var (history, name) = (_context.TaskHistory, call.Content.Name);
        var hasBegun = history.HasValue(Slots.OfStep(call.Step)) || history.Expects(call.Step) || Run.Resumed?.Approvals is not null;
        if (!hasBegun) Run.CheckForLoop(call, "unknown");
        else if (options is not null && (Run.IsOfCaller || Run.Owns(options))) options.Tools = [.. options.Tools ?? [], new RemovedFunction(name)];
        else history.HoldFor(CodeWarnings.FunctionChanged(name, "the agent has no function of this name"));
    }
}
