using System.Text.Json.Serialization;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Inspection;
using AgentNet.Exchanges;
using AgentNet.People;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>An exchange as a person sees it. Streams and the transcript both build it from updates, so their ids agree.</summary>
/// <param name="threadPath">The path below which the files of the thread are served.</param>
internal sealed class ExchangeView(string id, string threadPath, AgentChatOptions options)
{
    private readonly Dictionary<(string MessageId, string CallId), CallView> _callsByMessage = [];
    private string _messageId = "";
    private bool _isStepOpen;

    public string Id => id;

    public bool SendsCustomEvents => options.SendCustomEvents;

    public DateTimeOffset? SentAt { get; private set; }

    public ExchangeState State { get; private set; }

    /// <summary>Why the exchange has failed, and what it has done before.</summary>
    public ErrorView? Error { get; private set; }

    /// <summary>True if the answer has ended at its length limit, and otherwise null.</summary>
    public bool? IsCutOff { get; private set; }

    /// <summary>Whether the answer waits for its model. Only a stream knows that, and only after a first delay.</summary>
    public bool? IsDelayed { get; private set; }

    /// <summary>True if the answer is paused until an operator or an update lets it go on, and otherwise null.</summary>
    public bool? IsHeld { get; set; }

    /// <summary>The roles for whose answers a paused exchange waits, or null. The person does not see those questions.</summary>
    public IReadOnlyList<string>? WaitsForRoles { get; set; }

    public string? ReplacedBy { get; private set; }

    /// <summary>Null if the person has sent nothing, since the agent writes first.</summary>
    public MessageView? Message { get; private set; }

    public List<StepView> Steps { get; } = [];

    /// <summary>The open questions that the person may answer.</summary>
    public IReadOnlyList<QuestionView> Questions { get; private set; } = [];

    [JsonIgnore]
    public int FinishedSteps => Steps.Count - (_isStepOpen ? 1 : 0);

    /// <summary>The step to which text is added.</summary>
    [JsonIgnore]
    public StepView Step => Steps[^1];

    [JsonIgnore]
    public IEnumerable<CallView> Calls => Steps.SelectMany(step => step.Calls);

    public static IEnumerable<ExchangeUpdate> UpdatesOf(Exchange exchange) => exchange.Answer.SelectMany(UpdatesOf).Concat(
        from call in exchange.Calls.All
        where call is { IsUndone: true, Entry: not null }
        select new ExchangeUpdate.ToolUndone(ExchangeServices.MessageIdOf(exchange.TaskId, call.Entry!.Value), call.Content.CallId));

    /// <summary>Shows a stored exchange, without its questions.</summary>
    public ExchangeView Load(Exchange exchange)
    {
        foreach (var update in UpdatesOf(exchange).Where(IsShown)) Apply(update);
        var input = exchange.Input.Where(message => message.Role == ChatRole.User).ToList();
        var files = input.SelectMany(message => message.Contents).OfType<HostedFileContent>().Select(ViewOf);
        var text = string.Join('\n', input.Select(message => message.Text));
        Message = exchange.IsBegunByCode ? null : new MessageView(input.LastOrDefault()?.MessageId ?? $"message-{id}", text, [.. files]);
        SentAt = exchange.SentAt;
        ReplacedBy = exchange.ReplacedBy;
        State = exchange.State;
        if (State is not (ExchangeState.Running or ExchangeState.Paused)) End(exchange.Problem, exchange.IsCutOff, exchange.Calls.HasEffects);
        return this;
    }

    public bool IsShown(ExchangeUpdate update) => update switch
    {
        ExchangeUpdate.ReasoningAdded added => options.ShowReasoning && added.Text != "",
        ExchangeUpdate.TextAdded added => added.Text != "",
        ExchangeUpdate.ToolCalled or ExchangeUpdate.ToolEdited or ExchangeUpdate.ToolReturned or ExchangeUpdate.ToolUndone => options.ShowToolCalls,

        // The message has an exchange of its own, and its sender shows it already.
        ExchangeUpdate.Steered => false,
        _ => true,
    };

    public void Apply(ExchangeUpdate update)
    {
        State = ExchangeState.Running;
        Questions = [];
        IsHeld = null;
        switch (update)
        {
            case ExchangeUpdate.StepStarted started:
                Steps.Add(new StepView($"{id}-{Steps.Count + 1}", started.Member));
                _messageId = started.MessageId;
                _isStepOpen = true;
                break;
            case ExchangeUpdate.ReasoningAdded added:
                Step.AddReasoning(added.Text);
                break;
            case ExchangeUpdate.TextAdded added:
                Step.AddText(added.Text);
                break;
            case ExchangeUpdate.SourcesAdded added:
                Step.Sources.AddRange(SourceView.Of(added.Citations));
                break;
            case ExchangeUpdate.FileAdded added:
                Step.Files.Add(ViewOf(added.File));
                break;
            case ExchangeUpdate.ToolCalled { Call: var call }:
                var arguments = ToJson(call.Arguments ?? (object)new { });
                Step.Calls.Add(new CallView($"{Step.Id}-{Step.Calls.Count + 1}", call.Name, arguments, call.CallId, Step.Member));
                _callsByMessage[(_messageId, call.CallId)] = Step.Calls[^1];
                Step.Calls[^1].Proposed = ProposedOf(call);
                break;
            case ExchangeUpdate.ToolEdited { Call: var edited } when FindCall(edited.CallId) is { } shown:
                shown.Arguments = ToJson(edited.Arguments);
                shown.Proposed = ProposedOf(edited);
                break;
            case ExchangeUpdate.StepFinished:
                _isStepOpen = false;
                break;
            case ExchangeUpdate.StepRetracted when _isStepOpen:
                Steps.Remove(Step);
                _isStepOpen = false;
                break;
            case ExchangeUpdate.ToolReturned returned when FindCall(returned.Result.CallId) is { } called:
                (called.Result, called.Files) = ViewOf(returned.Result);
                if (ReplacedCalls.Explain(called.Result?.AsText()) is { } reused) called.Result = JsonSerializer.SerializeToElement(reused);
                called.State = CallResults.StateOf(returned.Result.Result);
                break;
            case ExchangeUpdate.ToolUndone undone:
                FindCall(undone)?.State = ToolCallState.Undone;
                break;
            case ExchangeUpdate.Delayed delayed:
                IsDelayed = delayed.IsDelayed;
                break;
            case ExchangeUpdate.Paused paused:
                State = ExchangeState.Paused;
                IsHeld = paused.IsHeld ? true : null;
                Ask(paused.Questions);
                break;
            case ExchangeUpdate.Ended ended:
                State = ended.State;
                End(ended.Problem, ended.IsCutOff, ended.HasEffects);
                break;
        }
    }

    public void Ask(IEnumerable<(OpenQuestion Question, string? CallId)> questions) =>
        Questions = [.. questions.Select(open => QuestionView.Of(open.Question, FindCall(open.CallId)))];

    public CallView? FindCall(string? modelId) => Calls.LastOrDefault(call => call.ModelId == modelId);

    public CallView? FindCall(ExchangeUpdate.ToolUndone undone) => _callsByMessage.GetValueOrDefault((undone.MessageId, undone.CallId));

    public FileView ViewOf(HostedFileContent file) =>
        new($"{threadPath}/files/{Uri.EscapeDataString(file.FileId)}", file.MediaType ?? "application/octet-stream", file.Name);

    private static JsonElement ToJson(object? value) => JsonSerializer.SerializeToElement(value, AIJsonUtilities.DefaultOptions);

    private static JsonElement? ProposedOf(FunctionCallContent call) =>
        call.AdditionalProperties?.GetValueOrDefault(ExchangeCall.ProposedProperty) is { } proposed ? ToJson(proposed) : null;

    private static IEnumerable<ExchangeUpdate> UpdatesOf(ChatMessage message)
    {
        var updates = message.Contents.Select(content => (ExchangeUpdate?)(content switch
        {
            TextReasoningContent reasoning => new ExchangeUpdate.ReasoningAdded(reasoning.Text),
            TextContent text => new ExchangeUpdate.TextAdded(text.Text),
            HostedFileContent file => new ExchangeUpdate.FileAdded(file),
            FunctionCallContent call => new ExchangeUpdate.ToolCalled(call),
            FunctionResultContent result => new ExchangeUpdate.ToolReturned(result),
            _ => null,
        })).OfType<ExchangeUpdate>();
        if (Citations.Of(message) is [_, ..] citations) updates = updates.Append(new ExchangeUpdate.SourcesAdded(citations));
        return message.Role == ChatRole.Assistant
            ? [new ExchangeUpdate.StepStarted(message.MessageId ?? "", message.AuthorName), .. updates, new ExchangeUpdate.StepFinished()]
            : updates;
    }

    /// <summary>Files that the conversation has not stored have no address, and stay in the result.</summary>
    private (JsonElement Result, List<FileView>? Files) ViewOf(FunctionResultContent content)
    {
        if (ToolResult.PartsOf(content.Result) is not { } parts || parts.Exists(part => part is DataContent)) return (ToJson(content.Result), null);

        var files = parts.OfType<HostedFileContent>().Select(ViewOf).ToList();
        return (ToJson(ToolResult.TextOf(parts)), files.Count == 0 ? null : files);
    }

    private void End(Problem? problem, bool isCutOff, bool hasEffects)
    {
        foreach (var call in Calls.Where(call => call.State == ToolCallState.Pending)) call.State = ToolCallState.Interrupted;
        IsCutOff = isCutOff ? true : null;
        if (problem is null) return;

        var done = string.Join(", ", Calls.Where(call => ExchangeCalls.HasEffect(call.Name, call.State)).Select(call => call.Name).Distinct());
        var effects = done != "" ? $" These calls were completed before: {done}." : hasEffects ? " A part of the work was completed before." : "";
        Error = new ErrorView(problem.Code, problem.Message + effects);
    }
}
