using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Requests;
using AgentNet.Exchanges;
using AgentNet.Models.Requests;
using AgentNet.Models.Teams;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Answers;

/// <summary>Passes on the answer of a hosted agent and its members as it is written, and adds their calls to the transcript.</summary>
internal sealed class AnswerCollector(AIAgent agent, TeamMembers members, TaskContext context, ModelFiles files) : ICallObserver
{
    // A middleware may never pass a message on.
    private static readonly TimeSpan DeliveryTimeout = TimeSpan.FromSeconds(2);

    private readonly SemaphoreSlim _passing = new(1);
    private readonly MessageOrder _order = new(context.TaskId);
    private readonly AnswerText _text = new(context);
    private readonly Dictionary<string, TaskCompletionSource> _undelivered = [];
    private readonly Dictionary<string, string?> _memberNames = new() { [agent.Id] = null };
    private readonly HashSet<string?> _passed = [];

    private Task _delayedText = Task.CompletedTask;

    public bool HasFile { get; private set; }

    /// <summary>Whether the agent's own model has ended with an empty answer. That is stored only if it is an ordinary ending.</summary>
    public bool EndsEmpty { get; private set; }

    /// <summary>Returns the text of the answer.</summary>
    /// <param name="isJson">Whether only the last message counts, since text before a function call would break the JSON.</param>
    public async Task<string> CollectAsync(IAsyncEnumerable<AgentResponseUpdate> updates, bool isJson)
    {
        await foreach (var update in updates)
        {
            // A workflow swallows a sleep or a failure, so a middleware may go on as if the team had answered.
            var member = MemberOf(update);
            if (member is null && context.Models.Failure is not null) continue;

            // The team passes the original on to its next member, who needs the file and not a reference.
            var shown = member is null || !update.Contents.Any(content => content is DataContent) ? update : new(update.Role, [.. update.Contents])
            {
                AgentId = update.AgentId, AuthorName = update.AuthorName, MessageId = update.MessageId, RawRepresentation = update.RawRepresentation,
            };
            await files.StoreAsync(shown.Contents);
            await PassAsync(() => _order.Add(shown, member));
        }

        await PassAsync(_order.EndRun);
        await SendTextAsync();
        return isJson ? _text.LastMessage : _text.Whole;
    }

    public void Answered(ModelRun run, string messageId, ChatResponse answer)
    {
        if (run.Policy.AnswersTask) EndsEmpty = EmptyAnswers.Is(answer);
        if (run.Policy.WritesTranscript) context.Exchange?.IsCutOff = answer.FinishReason == ChatFinishReason.Length;
        if (run is { Prefix: not "", Policy.WritesTranscript: true } && run.Agent?.Agent.Id != agent.Id) _ = DeliverAsync(messageId, answer);
    }

    public Task WaitForMessageAsync(string messageId) => DeliverAsync(messageId, answer: null);

    public Task BeginCallAsync(ModelCall call) => WriteAsync(call, (transcript, invocation) => transcript.BeginCallAsync(invocation));

    public Task BeginApprovalAsync(ModelCall call) => WriteAsync(call, (transcript, invocation) => transcript.BeginApprovalAsync(invocation));

    public Task EndApprovalAsync(ModelCall call) =>
        WriteAsync(call, (transcript, invocation) => transcript.EndApprovalAsync(invocation, call.Amendment?.Arguments));

    public Task AddResultAsync(ModelCall call, object? result, HostedFileContent? file) =>
        WriteAsync(call, (transcript, invocation) => transcript.AddResultAsync(invocation, result, file));

    /// <summary>The transcript has only the outer call of an agent that runs as a function.</summary>
    private async Task WriteAsync(ModelCall call, Func<ITranscript, ExchangeWriter.Invocation, Task> write)
    {
        using var awake = context.TaskHistory.KeepAwake(endsByItself: true);
        await (call.Policy.WritesTranscript
            ? write(context.Transcript, call.Invocation)
            : context.Transcript.HaltIfEndedAsync());
    }

    /// <summary>Returns null for the hosted agent itself.</summary>
    public string? MemberOf(AgentResponseUpdate update)
    {
        if (update.AgentId is not { } id) return update.AuthorName is { } author && author != agent.Name && members.ByName.ContainsKey(author) ? author : null;
        if (_memberNames.TryGetValue(id, out var known)) return known;

        // A class of the program may pass its run on to another agent.
        var isOwn = AnswerId.IsOf(context.TaskId, update.MessageId) && AnswerId.IsOfFirstRun(context.TaskId, update.MessageId);
        return _memberNames[id] = isOwn ? null : members.ByName.FirstOrDefault(member => member.Value.Id == id).Key ?? update.AuthorName ?? "agent";
    }

    /// <summary>Keeps the task awake until the stream, which lags behind the members of a team, has delivered a message.</summary>
    /// <param name="answer">Null if the message is from a keyed member.</param>
    private async Task DeliverAsync(string messageId, ChatResponse? answer)
    {
        using var awake = context.TaskHistory.KeepAwake(endsByItself: true);
        var delivered = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            await PassAsync(() =>
            {
                if (answer is not null) _order.AddAnswer(messageId, answer);
                _undelivered[messageId] = delivered;
            });
            await delivered.Task.WaitAsync(DeliveryTimeout, context.Transcript.Ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        catch (Exception error)
        {
            context.Models.Fail(error);
        }
    }

    /// <summary>Changes the order of the messages, and passes on what has its turn then.</summary>
    private async Task PassAsync(Action change)
    {
        await _passing.WaitAsync();
        try
        {
            change();
            foreach (var (update, member) in _order.Take()) await (update is null ? EndMessageAsync() : AddAsync(update, member));
            foreach (var (id, delivered) in _undelivered)
                if (_order.HasEnded(id) && _undelivered.Remove(id)) delivered.SetResult();
        }
        finally
        {
            _passing.Release();
        }
    }

    private async Task AddAsync(AgentResponseUpdate update, string? member)
    {
        // The output of a workflow may repeat the conversation.
        var isRepeated = (!_passed.Add(update.MessageId) || update.Role == ChatRole.User) && update.RawRepresentation is WorkflowEvent;
        if (!isRepeated) await context.Transcript.AddAsync(update.MessageId, member, update.Role, update.Contents);
        if (update.Role == ChatRole.User) return;

        HasFile |= update.Contents.Any(MessageFiles.IsStored);
        await _text.AddAsync(update.MessageId, member, update.Text);
        if (_text.HasUnsent && _delayedText.IsCompleted) _delayedText = SendTextLaterAsync();
    }

    /// <summary>The model may fall silent, so the rest of a text does not wait for its next token.</summary>
    private async Task SendTextLaterAsync()
    {
        const ConfigureAwaitOptions Apart = ConfigureAwaitOptions.ForceYielding | ConfigureAwaitOptions.SuppressThrowing;
        await Task.Delay(AnswerText.PartInterval, context.CancellationToken).ConfigureAwait(Apart);
        if (!context.HasEnded && !context.CancellationToken.IsCancellationRequested) await SendTextAsync().ConfigureAwait(Apart);
    }

    private async Task SendTextAsync()
    {
        await _passing.WaitAsync();
        try
        {
            _delayedText = Task.CompletedTask;
            await _text.SendAsync();
        }
        finally
        {
            _passing.Release();
        }
    }

    private async Task EndMessageAsync()
    {
        using var awake = context.TaskHistory.KeepAwake(endsByItself: true);
        await context.Transcript.EndMessageAsync();
        await _text.SendAsync();
    }
}
