using System.Text;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using Mark = AgentNet.AI.Runs.RunPosition.Mark;

namespace AgentNet.AI.Runs;

/// <summary>
/// Gives a caller each part of an answer once. Each attempt, and the transcript, deliver the answer from its beginning, so
/// this leaves out what the caller has. If the last message turns out differently, a notice precedes the new one.
/// </summary>
internal sealed class AnswerCursor(RunPosition position, UpdatePipe pipe)
{
    private readonly Dictionary<string, Reading> _readings = [];
    private readonly Dictionary<string, List<AgentResponseUpdate>> _lastMessages = [];

    public RunPosition Position { get; set; } = position;

    /// <summary>Expects the answer from its beginning.</summary>
    public void Restart() => _readings.Clear();

    public void Add(string member, AgentResponseUpdate update)
    {
        var known = Position.Members.GetValueOrDefault(member).Length;
        if (!_readings.TryGetValue(member, out var reading)) _readings[member] = reading = new Reading { IsBehind = known > 0 };
        if (!reading.IsBehind)
        {
            Show(member, reading, update, update.Contents);
            return;
        }

        reading.Held.Add(update);
        foreach (var content in update.Contents) reading.Text.Append(TextOf(content));
        if (reading.Text.Length > known) CatchUp(member, reading);
    }

    /// <summary>Ends a complete answer, whose last message may be shorter than an interrupted one.</summary>
    public void Complete()
    {
        foreach (var (member, reading) in _readings)
            if (reading.IsBehind && reading.Text.Length > Position.Members[member].Start) CatchUp(member, reading);
    }

    private static string TextOf(AIContent content) => content switch
    {
        TextContent text => text.Text,
        FunctionCallContent call => $"({call.CallId}",
        FunctionResultContent => ")",
        _ => "",
    };

    /// <summary>Empties updates for code that joins them at the end. Code that has shown them already has got the notice.</summary>
    private static void Erase(List<AgentResponseUpdate> updates)
    {
        foreach (var update in updates)
        {
            foreach (var text in update.Contents.OfType<TextContent>()) text.Text = "";
            foreach (var reasoning in update.Contents.OfType<TextReasoningContent>()) reasoning.Text = "";
            foreach (var call in update.Contents.OfType<FunctionCallContent>().ToList()) update.Contents.Remove(call);
        }
    }

    private void CatchUp(string member, Reading reading)
    {
        reading.IsBehind = false;
        var shown = Position.Members[member];
        var isSame = reading.Text.Length >= shown.Length
            && Mark.At(shown.Start).Add(reading.Text.ToString(shown.Start, shown.Length - shown.Start)) == shown;
        if (!isSame) Retract(member, reading.Held.FindLast(update => update.Role != ChatRole.Tool) ?? reading.Held[^1]);

        var skipped = isSame ? shown.Length : shown.Start;
        var hasNews = false;
        foreach (var update in reading.Held)
        {
            List<AIContent> rest = [];
            foreach (var content in update.Contents)
            {
                var length = TextOf(content).Length;
                hasNews |= length > skipped || (skipped == 0 && update.MessageId is not null && update.MessageId != reading.MessageId);
                if (hasNews) rest.Add(skipped > 0 && content is TextContent text ? new TextContent(text.Text[skipped..]) : content);
                if (skipped > 0) reading.MessageId = update.MessageId ?? reading.MessageId;
                skipped = Math.Max(0, skipped - length);
            }

            if (hasNews) Show(member, reading, update, rest);
        }
    }

    private void Retract(string member, AgentResponseUpdate example)
    {
        Position = Position with { Members = Position.Members.SetItem(member, Mark.At(Position.Members[member].Start)) };
        _lastMessages.Remove(member, out var dead);
        var notice = (dead?.LastOrDefault() ?? example).With([RunUpdates.Notice("restarted", RunUpdates.Interrupted)], Position.ToToken());
        pipe.Write(notice, afterRead: () => Erase([.. dead ?? [], notice]));
    }

    private void Show(string member, Reading reading, AgentResponseUpdate update, IList<AIContent> contents)
    {
        var mark = Position.Members.GetValueOrDefault(member);
        if (update.MessageId is { } id && id != reading.MessageId)
        {
            reading.MessageId = id;
            mark = Mark.At(mark.Length);
            _lastMessages.Remove(member);
        }

        var usage = contents.OfType<UsageContent>().FirstOrDefault()?.Details;
        Position = Position with
        {
            Members = Position.Members.SetItem(member, contents.Aggregate(mark, (sum, content) => sum.Add(TextOf(content)))),
            InputTokens = Position.InputTokens + (usage?.InputTokenCount ?? 0),
            OutputTokens = Position.OutputTokens + (usage?.OutputTokenCount ?? 0),
            HasNotice = Position.HasNotice && contents.All(content => TextOf(content) == ""),
        };

        var shown = update.With(contents, Position.ToToken());
        if (!_lastMessages.TryAdd(member, [shown])) _lastMessages[member].Add(shown);
        pipe.Write(shown);
    }

    /// <summary>What the present source has delivered of one member.</summary>
    private sealed class Reading
    {
        /// <summary>Whether the caller has all of that, or a longer text in its place.</summary>
        public bool IsBehind { get; set; }

        public List<AgentResponseUpdate> Held { get; } = [];

        public StringBuilder Text { get; } = new();

        public string? MessageId { get; set; }
    }
}
