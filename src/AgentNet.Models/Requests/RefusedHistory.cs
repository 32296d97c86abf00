using System.Text;
using AgentNet.AI.Metering;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.Logging;

namespace AgentNet.Models.Requests;

/// <summary>
/// Keeps earlier turns that a server refuses from blocking all later messages. Servers do not say which message it is, so the request is sent again
/// with more and more left out. A refusal in unknown words may mean a full context, so the oldest turns go first then, and the newest only if it is
/// refused without them too. The session keeps all messages, and remembers what has helped.
/// </summary>
/// <param name="state">The state of the session; null outside of a conversation.</param>
internal sealed class RefusedHistory(AgentSessionStateBag? state, ILogger logger)
{
    // A server may refuse a request by chance, so turns are left out from the start only after that has helped twice.
    private const string SuspectedKey = "agentnet.suspectedTurns";
    private const string RefusedKey = "agentnet.refusedTurns";

    private const string CutKey = "agentnet.cutTurns";

    // A cut may be needless by now, since the model has changed for example, so every tenth turn is sent whole first.
    private const int TurnsWithCut = 10;

    private const string NoResult = "The call has ended. Its result is left out, since the model's server refuses it.";
    private const string NoMessage = "[This message is left out, since the model's server refuses it or its answer.]";

    // Each of these maps the hash of a turn to whether all of it is left out, or only the results of its calls.
    private readonly Dictionary<string, bool>? _suspected = state?.GetValue<Dictionary<string, bool>>(SuspectedKey, ChatInput.Json);
    private readonly Dictionary<string, bool> _refused = state?.GetValue<Dictionary<string, bool>>(RefusedKey, ChatInput.Json) ?? [];
    private Dictionary<string, bool>? _guess;
    private Queue<Dictionary<string, bool>>? _guesses;
    private bool _isAccepted;

    private readonly Cut? _knownCut = state?.GetValue<Cut>(CutKey, ChatInput.Json);

    // The hash of the first turn that is sent, if a refusal in this run has asked for a cut.
    private string? _firstTurn;
    private string? _loggedCut;
    private bool _hasTriedAllCuts;

    private string? FirstTurn => _firstTurn ?? (_knownCut is { Uses: > 1 } cut && cut.Uses % TurnsWithCut != 0 ? cut.FirstTurn : null);

    public IReadOnlyList<ChatMessage> LeaveOut(IReadOnlyList<ChatMessage> messages)
    {
        if (_guess is null && _refused.Count == 0 && FirstTurn is null) return messages;

        var (turns, leftOut) = (Split(messages), WithRefused(_guess ?? []));
        var start = IndexOf(turns, FirstTurn);
        List<ChatMessage> kept = [.. turns[start..^1].SelectMany(turn =>
            !leftOut.TryGetValue(HashOf(turn), out var isWhole) ? turn : isWhole ? Summarize(turn) : turn.Select(WithoutResults))];
        if (start > 0 && kept.FindIndex(message => message.Role == ChatRole.User) is >= 0 and var first) kept[first] = HistoryFit.AddNote(kept[first]);
        return [.. turns[..start].SelectMany(turn => turn).Where(message => message.Role == ChatRole.System), .. kept, .. turns[^1]];
    }

    /// <summary>Chooses what the next request leaves out. Returns false if the earlier turns cannot be the reason.</summary>
    /// <param name="question">The index of the message that the model is to answer.</param>
    public bool TryNext(IReadOnlyList<ChatMessage> messages, int question, Refusal refusal)
    {
        if (state is null || !MayBeAboutMessages(refusal)) return false;

        // A turn that was the reason last time is tried before any cut.
        var isSuspectedNext = _suspected is not null && _guesses is null && !_isAccepted;
        if (refusal.Kind != RefusalKind.Filtered && !isSuspectedNext && TryCut(messages, question)) return true;
        if (_isAccepted) return false;

        _guesses ??= new(Guess([.. Split(messages).SkipLast(1).Where(turn => turn[0].Role == ChatRole.User)]));
        return _guesses.TryDequeue(out _guess);
    }

    /// <summary>Called when the server has accepted a request.</summary>
    public void Accept()
    {
        if (state is null) return;

        KeepCut();
        if (_isAccepted) return;

        _isAccepted = true;
        if (_suspected is not null) state.TryRemoveValue(SuspectedKey);
        if (_guess is null) return;

        logger.LogWarning("The language model refused a request, and accepted it without parts of {Count} earlier turns.", _guess.Count);
        if (_guess == _suspected) state.SetValue(RefusedKey, WithRefused(_guess), ChatInput.Json);
        else state.SetValue(SuspectedKey, _guess, ChatInput.Json);
    }

    private static bool MayBeAboutMessages(Refusal refusal) => refusal.Kind == RefusalKind.Filtered
        || (refusal is { Kind: RefusalKind.Invalid, Status: 400 or 422, IsAboutKey: false, IsAboutModel: false }
            && refusal.Param?.Split('.', '[')[0] is null or "messages" or "input" or "contents" or "prompt");

    /// <summary>Returns 0 unless an earlier turn has this hash.</summary>
    private static int IndexOf(List<List<ChatMessage>> turns, string? hash) =>
        hash is null ? 0 : Math.Max(0, turns.FindIndex(0, turns.Count - 1, turn => HashOf(turn) == hash));

    /// <summary>A turn begins with the messages of the user. Instructions before the first one are a turn of their own.</summary>
    private static List<List<ChatMessage>> Split(IReadOnlyList<ChatMessage> messages)
    {
        List<List<ChatMessage>> turns = [[]];
        foreach (var message in messages)
        {
            if (message.Role == ChatRole.User && turns[^1] is [.., var before] && before.Role != ChatRole.User) turns.Add([]);
            turns[^1].Add(message);
        }

        return turns;
    }

    private static IEnumerable<FunctionCallContent> CallsOf(List<ChatMessage> turn) =>
        turn.SelectMany(message => message.Contents).OfType<FunctionCallContent>();

    private static string HashOf(List<ChatMessage> turn) =>
        TaskIds.Hash(Encoding.UTF8.GetBytes(string.Join('\n', turn.Select(message => message.Text).Concat(CallsOf(turn).Select(call => call.CallId)))));

    private static IEnumerable<ChatMessage> Summarize(List<ChatMessage> turn) =>
    [
        .. turn.Where(message => message.Role == ChatRole.System),
        new(ChatRole.User, NoMessage),
        new(ChatRole.Assistant, CallsOf(turn).Any() ? $"[The answer has called {string.Join(", ", CallsOf(turn).Select(call => call.Name))}.]" : "[Left out.]"),
    ];

    private static ChatMessage WithoutResults(ChatMessage message) => message.Role != ChatRole.Tool
        ? message
        : new(ChatRole.Tool, [.. message.Contents.OfType<FunctionResultContent>().Select(result => new FunctionResultContent(result.CallId, NoResult))]);

    /// <summary>Leaves out the older half of the earlier turns that are still sent. Returns false if only the newest one is left.</summary>
    private bool TryCut(IReadOnlyList<ChatMessage> messages, int question)
    {
        if (_hasTriedAllCuts) return false;

        var turns = Split([.. messages.Take(question + 1)]);
        var start = Math.Max(IndexOf(turns, FirstTurn), turns.FindIndex(turn => turn.Exists(message => message.Role == ChatRole.User)));
        var next = IndexOf(turns, _knownCut?.FirstTurn) is var known && known > start ? known : (start + turns.Count - 1) / 2;

        // Turns that are equal word for word have one hash, so the cut can only be made at the first of them.
        while (next < turns.Count - 1 && IndexOf(turns, HashOf(turns[next])) <= start) next++;
        if (next >= turns.Count - 1)
        {
            _hasTriedAllCuts = true;
            _firstTurn = _knownCut?.FirstTurn;
            return false;
        }

        _firstTurn = HashOf(turns[next]);
        if (!_isAccepted) _guess = null;
        return true;
    }

    private void KeepCut()
    {
        if (FirstTurn is { } first) state!.SetValue(CutKey, new Cut(first, (_knownCut?.Uses ?? 0) + 1), ChatInput.Json);
        else if (_knownCut is not null) state!.TryRemoveValue(CutKey);

        if (_firstTurn is null || _firstTurn == _knownCut?.FirstTurn || _firstTurn == _loggedCut) return;

        _loggedCut = _firstTurn;
        logger.LogWarning(
            "The language model refused a request in unknown words, and accepted it without the oldest turns. If its context was full, set its ContextTokens.");
    }

    /// <summary>Begins with what loses least. The newest turn is the likeliest reason, since the server has accepted the others before.</summary>
    private IEnumerable<Dictionary<string, bool>> Guess(List<List<ChatMessage>> turns)
    {
        if (_suspected is not null) yield return _suspected;

        var withCalls = turns.FindAll(turn => CallsOf(turn).Any());
        if (withCalls.Count > 0 && withCalls[^1] == turns[^1]) yield return Newest(withCalls, 1, isWhole: false);
        if (turns.Count > 0) yield return Newest(turns, 1, isWhole: true);
        if (withCalls.Count > 0 && withCalls[0] != turns[^1]) yield return Newest(withCalls, withCalls.Count, isWhole: false);
        if (turns.Count > 1) yield return Newest(turns, 4, isWhole: true);
        if (turns.Count > 4) yield return Newest(turns, turns.Count, isWhole: true);

        static Dictionary<string, bool> Newest(List<List<ChatMessage>> all, int count, bool isWhole) =>
            all.TakeLast(count).Select(HashOf).Distinct().ToDictionary(hash => hash, _ => isWhole);
    }

    private Dictionary<string, bool> WithRefused(Dictionary<string, bool> guess) =>
        _refused.Concat(guess).GroupBy(turn => turn.Key).ToDictionary(same => same.Key, same => same.Any(turn => turn.Value));

    /// <param name="FirstTurn">The hash of the oldest turn that is sent.</param>
    /// <param name="Uses">The turns in a row that were accepted only with a cut.</param>
    private sealed record Cut(string FirstTurn, int Uses);
}
