using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Inspection;
using Microsoft.Extensions.AI;
using static AgentNet.AI.Exchanges.ExchangeUpdate;

namespace AgentNet.AI.Exchanges.Streaming;

/// <summary>
/// Turns the entries and parts of an answer into updates for one reader. Entries are final. Parts are a draft of the next entry, which another
/// attempt may write anew: the reader keeps what it has for as long as the new draft agrees with it.
/// </summary>
internal sealed class AnswerProgress(string taskId)
{
    private readonly Draft _draft = new();
    private readonly Draft _shown = new();
    private readonly HashSet<ExchangeCall> _shownEdits = [];
    private long _writer;
    private string? _member;
    private bool _isStarted;
    private bool _isAgreed;

    /// <summary>The index of the next entry.</summary>
    public int Next { get; private set; } = 1;

    public ExchangeCalls Calls { get; } = new();

    public bool IsJoined { get; private set; }

    public bool IsCutOff { get; private set; }

    public RunOutcome? Outcome { get; private set; }

    public List<ExchangeUpdate> Add(AnswerPart part)
    {
        if (part.Index != Next || part.Writer < _writer) return [];
        if (part.Writer > _writer) BeginDraft();
        _writer = part.Writer;

        // After a gap, the message continues with a part that covers the gap, or arrives whole with its entry.
        var (reasoning, text) = _draft.FindNew(part);
        return reasoning == "" && text == "" ? [] : Append(part.Member == "" ? null : part.Member, reasoning, text, isWhole: false);
    }

    /// <summary>Adds a part of an agent without a model. Such parts arrive once and in order.</summary>
    /// <param name="isFirst">Whether an attempt begins with it.</param>
    public List<ExchangeUpdate> AddText(string text, bool isFirst)
    {
        if (isFirst) BeginDraft();
        return Append(member: null, "", text, isWhole: false);
    }

    public List<ExchangeUpdate> Add(TranscriptEntry entry)
    {
        IsJoined |= entry.JoinedTo is not null;
        IsCutOff |= entry.IsCutOff == true;
        Outcome ??= entry.Outcome;
        Calls.Add(entry);
        if (entry.Call is not null) BeginDraft();
        var updates = entry.Messages switch
        {
            [var message] when message.Role == ChatRole.User => [.. Retract(), new Steered(message)],
            [var message] when message.Role == ChatRole.Tool => [.. Retract(), .. message.Contents.Select(Describe).OfType<ExchangeUpdate>()],
            [var message] => Finish(message),
            _ when entry.Call is { IsUndone: true } note && Calls.Find(note.Key) is { Entry: { } index } call =>
                [new ToolUndone(ExchangeServices.MessageIdOf(taskId, index), call.Content.CallId)],
            _ => entry.Call is null ? Retract() : [],
        };
        foreach (var call in Calls.All.Where(call => call is { Edited: not null, Entry: not null }))
            if (_shownEdits.Add(call)) updates.Add(new ToolEdited(call.Content));
        Next++;
        return updates;
    }

    /// <summary>Ends a draft that will get no entry.</summary>
    public List<ExchangeUpdate> End(bool keepsDraft) => keepsDraft && _isStarted ? [new StepFinished()] : Retract();

    private List<ExchangeUpdate> Finish(ChatMessage message)
    {
        BeginDraft();
        var reasoning = string.Concat(message.Contents.OfType<TextReasoningContent>().Select(content => content.Text));
        var updates = Append(message.AuthorName, reasoning, message.Text, isWhole: true);
        if (Citations.Of(message) is [_, ..] citations) updates.Add(new SourcesAdded(citations));
        updates.AddRange(message.Contents.Select(Describe).OfType<ExchangeUpdate>());
        var others = message.Contents.Where(content => content is not (TextContent or TextReasoningContent or { Annotations: not null }));
        updates.Add(new StepFinished { Others = others.Where(content => Describe(content) is null).ToList() is [_, ..] some ? some : null });
        Clear();
        return updates;
    }

    private void BeginDraft()
    {
        _draft.Clear();
        _isAgreed = false;
    }

    private List<ExchangeUpdate> Append(string? member, string reasoning, string text, bool isWhole)
    {
        _draft.Append(reasoning, text);
        List<ExchangeUpdate> updates = [];

        // Only a new draft is compared with what the reader has. Once it has caught up, its pieces are passed on as they come.
        if (!_isAgreed)
        {
            if (!isWhole && _draft.Length < _shown.Length && _shown.StartsWith(_draft)) return updates;
            if (member != _member || !_draft.StartsWith(_shown)) updates = Retract(keepsDraft: true);
            (reasoning, text) = _draft.After(_shown);
            _isAgreed = true;
        }

        if (!_isStarted) updates.Add(new StepStarted(ExchangeServices.MessageIdOf(taskId, Next), member));
        if (reasoning != "") updates.Add(new ReasoningAdded(reasoning));
        if (text != "") updates.Add(new TextAdded(text));
        _isStarted = true;
        _member = member;
        _shown.Append(reasoning, text);
        return updates;
    }

    private List<ExchangeUpdate> Retract(bool keepsDraft = false)
    {
        List<ExchangeUpdate> updates = _isStarted ? [new StepRetracted()] : [];
        Clear(keepsDraft);
        return updates;
    }

    private void Clear(bool keepsDraft = false)
    {
        if (!keepsDraft) BeginDraft();
        _shown.Clear();
        _isStarted = false;
    }

    private static ExchangeUpdate? Describe(AIContent content) => content switch
    {
        FunctionCallContent call => new ToolCalled(call),
        FunctionResultContent result => new ToolReturned(result),
        _ => MessageFiles.IsStored(content) ? new FileAdded((HostedFileContent)content) : null,
    };
}
