using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges.Transcript;

/// <summary>Follows the calls of an exchange through its entries. Without a <see cref="CallNote"/>, the calls of a message run one after the other.</summary>
internal sealed class ExchangeCalls
{
    private readonly OrderedDictionary<string, ExchangeCall> _calls = [];
    private int _index;

    public IEnumerable<ExchangeCall> All => _calls.Values;

    public bool HasNotes { get; private set; }

    /// <summary>Whether a member of a team has written a message.</summary>
    public bool HasMembers { get; private set; }

    /// <summary>The call that runs or waits unless a note says otherwise: the first one without a result in the newest message that has one.</summary>
    public ExchangeCall? Current => All.Where(call => call is { Result: null, Entry: not null }).MaxBy(call => call.Entry);

    /// <summary>Whether a call has completed, and was not undone.</summary>
    public bool HasEffects => All.Any(call => HasEffect(call.Content.Name, call.State));

    /// <summary>A handoff of Agent Framework only chooses the next member.</summary>
    public static bool HasEffect(string function, ToolCallState state) =>
        state == ToolCallState.Completed && !function.StartsWith("handoff_to_", StringComparison.Ordinal);

    /// <param name="entries">All entries of an exchange, with its input.</param>
    public static ExchangeCalls Of(IEnumerable<TranscriptEntry> entries)
    {
        var calls = new ExchangeCalls();
        foreach (var entry in entries.Skip(1)) calls.Add(entry);
        return calls;
    }

    public ExchangeCall? Find(string key) => _calls.GetValueOrDefault(key);

    /// <summary>Whether a call may be running or waiting, as opposed to having ended or not having had its turn.</summary>
    public bool IsRunning(ExchangeCall call) =>
        call.Result is null && (call.IsNoted || call == All.First(other => other.Entry == call.Entry && other.Result is null));

    /// <summary>Adds the next entry of the answer.</summary>
    public void Add(TranscriptEntry entry)
    {
        _index++;
        if (entry.AwaitsApproval is not null) Current?.AwaitsApproval = entry.AwaitsApproval;
        if (entry.Call is { } note) Add(note);
        if (entry.Messages is not [var message]) return;

        HasMembers |= message.AuthorName is not null;
        foreach (var content in message.Contents.OfType<FunctionCallContent>())
            GetOrAdd(ExchangeCall.KeyOf(message.MessageId ?? $"{_index}", content.CallId), content).Entry ??= _index;
        if (message.Contents is not [FunctionResultContent result, ..]) return;

        var call = Find(message.MessageId ?? "") ?? All.LastOrDefault(open => open.Result is null && open.Content.CallId == result.CallId);
        call?.Result = message;
        call?.IsResultShown = true;
    }

    private void Add(CallNote note)
    {
        HasNotes = true;
        if ((note.Content is null ? Find(note.Key) : GetOrAdd(note.Key, note.Content)) is not { } call) return;

        call.IsNoted = true;
        call.Step ??= note.Step;
        call.AwaitsApproval = note.AwaitsApproval ?? call.AwaitsApproval;
        call.Result ??= note.Result;
        if (note.Edits is { } edits) call.Edit(edits);
        call.IsUndone |= note.IsUndone == true;
    }

    private ExchangeCall GetOrAdd(string key, FunctionCallContent content) => Find(key) ?? (_calls[key] = new ExchangeCall(key, content));
}
