using System.Text.Unicode;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Inspection;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.Models.Servers;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Requests;

/// <summary>
/// Shortens a conversation to a number of tokens. It goes through the requests of the conversation from the first one, and cuts only where one was too
/// long. So every node finds the same cuts without storing them, and between two cuts each request begins with the one before, which providers cache.
/// </summary>
internal sealed class HistoryFit
{
    /// <summary>Precedes the first message after those that are left out.</summary>
    public const string LeftOut = "[Earlier messages are left out here, since the conversation is too long for you.]\n\n";

    // A cut frees a third of the room, so that the next one is far away.
    private const double FillAfterwards = 2.0 / 3;

    // The room that the model needs to work with what it has just asked for. Later turns get most of it back for the rest of the conversation.
    private const double ShareOfNewest = 0.5;
    private const double ShareOfEarlier = 0.125;

    // In tokens: a content that is not worth cutting, what stays of a larger one, and the note alone.
    private const int Small = 250;
    private const int Beginning = 100;
    private const int Note = 40;

    private readonly IReadOnlyList<ChatMessage> _messages;
    private readonly long[] _sizes;
    private readonly long _limit;
    private readonly int _question;
    private readonly List<Part> _parts = [];
    private long _size;

    // The messages before these indexes are left out, and have lost their thinking.
    private int _start;
    private int _thinkingStart;

    private HistoryFit(IReadOnlyList<ChatMessage> messages, long[] sizes, long limit, int question)
    {
        _messages = messages;
        _sizes = sizes;
        _limit = limit;
        _question = question;
    }

    private enum Kind
    {
        Result,
        Retrieved,
        Said,
    }

    /// <summary>Cuts the largest results first, then retrieved text, and then leaves out the oldest turns. Returns the list itself if it fits.</summary>
    /// <param name="tokens">The size to aim for. The result is larger if instructions and the question are.</param>
    /// <param name="question">The index of the message that the model is to answer.</param>
    public static IReadOnlyList<ChatMessage> Shorten(IReadOnlyList<ChatMessage> messages, long tokens, int question)
    {
        long[] sizes = [.. messages.Select(TokenEstimate.Of)];
        return sizes.Sum() <= tokens ? messages : new HistoryFit(messages, sizes, tokens, question).Shorten();
    }

    /// <summary>Whether a context provider has added a message in this run.</summary>
    public static bool IsRetrieved(ChatMessage message) => message.GetAgentRequestMessageSourceType() == AgentRequestMessageSourceType.AIContextProvider;

    public static TextContent LeaveOut(DataContent file) =>
        MessageFiles.Describe(new HostedFileContent(file.MediaType) { MediaType = file.MediaType, Name = file.Name }, "is left out here");

    // The note is no message of its own, since the templates of some models require that roles alternate.
    public static ChatMessage AddNote(ChatMessage message)
    {
        var noted = message.Clone();
        noted.Contents = message.Contents is [TextContent first, ..]
            ? [new TextContent(LeftOut + first.Text), .. message.Contents.Skip(1)]
            : [new TextContent(LeftOut), .. message.Contents];
        return noted;
    }

    private static AIContent Cut(AIContent content, long tokens) => content switch
    {
        FunctionResultContent result =>
            result.With(ToolResult.PartsOf(result.Result) is { } parts ? Cut(parts, tokens) : Cut($"{result.Result}", tokens, "result")),
        TextContent text => new TextContent(Cut(text.Text, tokens, "text")),
        _ => LeaveOut((DataContent)content),
    };

    /// <summary>Keeps the first files that fit, and gives the text the rest of the room.</summary>
    private static object Cut(List<AIContent> parts, long tokens)
    {
        List<AIContent> files = [];
        foreach (var (index, part) in parts.Index().Where(one => one.Item is not TextContent).ToList())
        {
            if (tokens - TokenEstimate.Of(part) < Beginning)
            {
                parts[index] = new TextContent("[A file is left out here]");
                continue;
            }

            tokens -= TokenEstimate.Of(part);
            files.Add(part);
        }

        var text = Cut(ToolResult.TextOf(parts.Except(files)), tokens, "result");
        List<AIContent> kept = [new TextContent(text), .. files];

        // Files are loaded only for references in the form in which they were stored.
        return files.Count == 0 ? text : files.Exists(file => file is DataContent) ? kept : ToolResult.Write(kept);
    }

    private static string Cut(string text, long tokens, string what)
    {
        Utf8.FromUtf16(text, new byte[(tokens - Note) * TokenEstimate.BytesPerToken], out var length, out _);
        return length == text.Length ? text : $"{text.AsSpan(0, length)}\n[Cut off here: the {what} has {text.Length} characters, which is too long for you.]";
    }

    private List<ChatMessage> Shorten()
    {
        var newest = 0;
        for (var index = 0; index < _messages.Count; index++)
        {
            Add(index);
            if (_messages[index].Role == ChatRole.Assistant) newest = index + 1;

            var endsRequest = index == _messages.Count - 1 || (newest <= index && _messages[index + 1].Role == ChatRole.Assistant);
            if (endsRequest && _size > _limit) MakeRoom(newest, end: index + 1);
        }

        return Build();
    }

    private void Add(int index)
    {
        var message = _messages[index];
        _size += _sizes[index];
        if (_sizes[index] <= Note) return;

        for (var place = 0; place < message.Contents.Count; place++)
        {
            var content = message.Contents[place];
            Kind? kind = content is FunctionResultContent ? Kind.Result
                : content is not (TextContent or DataContent) ? null
                : WasRetrieved(index) ? Kind.Retrieved
                : index < _question && message.Role != ChatRole.System ? Kind.Said
                : null;
            if (kind is { } known && TokenEstimate.Of(content) is > Note and var tokens) _parts.Add(new Part(index, place, known, tokens));
        }
    }

    /// <param name="newest">The first message after the last answer of the model.</param>
    /// <param name="end">The number of messages that the request had.</param>
    private void MakeRoom(int newest, int end)
    {
        var (target, isCurrent) = ((long)(_limit * FillAfterwards), end > _question);
        var newParts = Math.Max(1, _parts.Count(part => part.Message >= newest && part.Tokens > Small));
        var ofNewest = (long)(_limit * (isCurrent ? ShareOfNewest : ShareOfEarlier)) / newParts;
        CutParts(target, part => part.Kept <= Small ? part.Kept
            : Math.Max(Beginning, part.Kind == Kind.Said ? (long)(_limit * ShareOfEarlier) : part.Message >= newest ? ofNewest : 0));
        LeaveOutTurns(target, Math.Min(end - 1, _question));
        if (_size <= _limit) return;

        // One turn is too long by itself. Thinking stays with its call, unless it leaves too little room for the results.
        RemoveThinking(end);
        CutParts(target, part => part.Message < newest ? Note : part.Kept);
        if (_size > _limit) LeaveOutTurns(target, Math.Min(newest, end - 1));

        var room = _limit - _size + _parts.Where(part => part.Message >= newest && part.Tokens > Small).Sum(part => part.Kept);
        CutParts(_limit, _ => Math.Max(Beginning, room / newParts));
    }

    /// <param name="leastOf">The tokens that a part keeps in any case.</param>
    private void CutParts(long target, Func<Part, long> leastOf)
    {
        foreach (var part in _parts.OrderBy(part => part.Kind == Kind.Retrieved).ThenByDescending(part => part.Kept))
        {
            if (_size <= target) return;
            if (leastOf(part) is var least && least >= part.Kept) continue;

            var kept = _messages[part.Message].Contents[part.Place] is DataContent ? Note : Math.Max(least, part.Kept - (_size - target));
            Reduce(part.Message, part.Kept - kept);
            part.Kept = kept;
        }
    }

    /// <param name="last">The last message with which the rest may begin.</param>
    private void LeaveOutTurns(long target, int last)
    {
        for (var next = _start + 1; next <= last && _size > target; next++)
        {
            if (_messages[next].Role != ChatRole.User || WasRetrieved(next)) continue;

            for (; _start < next; _start++)
                if (!MustStay(_start)) Reduce(_start, _sizes[_start]);
        }

        _parts.RemoveAll(part => IsLeftOut(part.Message));
    }

    private void RemoveThinking(int end)
    {
        var first = Math.Max(_start, _thinkingStart);
        var thinking = Enumerable.Range(first, end - first).Select(index => TokenEstimate.ThinkingBytesOf(_messages[index]) / TokenEstimate.BytesPerToken);
        if (thinking.Sum() <= _limit / 2) return;

        foreach (var (offset, tokens) in thinking.Index()) Reduce(first + offset, tokens);
        _thinkingStart = end;
    }

    private void Reduce(int index, long tokens)
    {
        _sizes[index] -= tokens;
        _size -= tokens;
    }

    private bool IsLeftOut(int index) => index < _start && !MustStay(index);

    // After the question, messages of the user steer the answer, unless they are those of other members of a team.
    private bool MustStay(int index) => index == _question || (_messages[index].Role == ChatRole.System && !IsRetrieved(_messages[index]))
        || (index > _question && _messages[index].Role == ChatRole.User && _messages[index].AuthorName is null);

    // The history does not say where a message came from. Context providers put theirs after that of the user, without an id.
    private bool WasRetrieved(int index) => IsRetrieved(_messages[index])
        || (index > 0 && index < _question && _messages[index] is { MessageId: null, AuthorName: null } message && message.Role == ChatRole.User
            && _messages[index - 1].Role == ChatRole.User && message.GetAgentRequestMessageSourceType() == AgentRequestMessageSourceType.ChatHistory);

    private List<ChatMessage> Build()
    {
        var cuts = _parts.Where(part => part.Kept < part.Tokens).ToLookup(part => part.Message);
        List<ChatMessage> kept = [];
        for (var index = 0; index < _messages.Count; index++)
        {
            if (IsLeftOut(index)) continue;

            var message = _messages[index];
            if (cuts.Contains(index))
            {
                message = message.Clone();
                message.Contents = [.. message.Contents];
                foreach (var part in cuts[index]) message.Contents[part.Place] = Cut(message.Contents[part.Place], part.Kept);
            }

            if (index < _thinkingStart) message = Attachments.Remove(message);
            kept.Add(index == _start && kept.Count < index ? AddNote(message) : message);
        }

        return kept;
    }

    /// <summary>A content that can be cut.</summary>
    private sealed class Part(int message, int place, Kind kind, long tokens)
    {
        public int Message => message;

        public int Place => place;

        public Kind Kind => kind;

        public long Tokens { get; } = tokens;

        public long Kept { get; set; } = tokens;
    }
}
