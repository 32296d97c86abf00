using Microsoft.Extensions.AI;

namespace AgentNet.Models.Requests;

/// <summary>Separates the thinking at the beginning of a message, such as `&lt;think&gt;...&lt;/think&gt;`, from the answer. The text arrives in parts.</summary>
/// <param name="mayLackBeginning">
/// Whether the opening tag may be missing, because the template of the model ends with it. Then all text is held back until the closing tag.
/// </param>
internal sealed class ThinkingSplitter(bool mayLackBeginning)
{
    private const string DefaultEnd = "</think>";

    private static readonly (string Begin, string End)[] Tags = [("<think>", "</think>"), ("<thinking>", "</thinking>"), ("<thought>", "</thought>"), ("[THINK]", "[/THINK]")];

    private State _state = State.Beginning;
    private string _end = "";

    // Text that may be the beginning of a tag. It waits for the next part.
    private string _held = "";

    private enum State
    {
        Beginning,
        Thinking,
        AfterThinking,
        Answering,
    }

    public IEnumerable<AIContent> Split(TextContent content)
    {
        if (_state == State.Answering) return [content];

        var text = _held + content.Text;
        _held = "";
        if (_state == State.Beginning && !BeginsToThink(ref text)) return text == "" ? [] : [new TextContent(text)];

        var thought = "";
        if (_state == State.Thinking)
        {
            var end = text.IndexOf(_end, StringComparison.Ordinal);
            var length = end < 0 ? text.Length - LengthOfTagAtEnd(text) : end;
            thought = text[..length];
            if (end < 0) _held = text[length..];
            else _state = State.AfterThinking;
            text = end < 0 ? "" : text[(end + _end.Length)..];
        }

        // Models leave empty lines between thinking and answer.
        text = text.TrimStart();
        if (text != "") _state = State.Answering;
        return [.. thought == "" ? [] : new AIContent[] { new TextReasoningContent(thought) }, .. text == "" ? [] : new AIContent[] { new TextContent(text) }];
    }

    private bool BeginsToThink(ref string text)
    {
        var beginning = text.TrimStart();
        foreach (var (begin, end) in Tags)
        {
            if (!beginning.StartsWith(begin, StringComparison.Ordinal)) continue;

            (_state, _end, text) = (State.Thinking, end, beginning[begin.Length..]);
            return true;
        }

        if (mayLackBeginning && text.Contains(DefaultEnd, StringComparison.Ordinal))
        {
            (_state, _end) = (State.Thinking, DefaultEnd);
            return true;
        }

        if (mayLackBeginning || Array.Exists(Tags, tag => tag.Begin.StartsWith(beginning, StringComparison.Ordinal))) (_held, text) = (text, "");
        else _state = State.Answering;
        return false;
    }

    /// <summary>Stops looking for tags, because the server itself separates the thinking. Returns the text that was held back.</summary>
    public IEnumerable<AIContent> Pass()
    {
        if (_state != State.Beginning) return [];

        var held = End().ToList();
        (_state, _held) = (State.Answering, "");
        return held;
    }

    /// <summary>Returns the text that was still held back at the end of the message.</summary>
    public IEnumerable<AIContent> End() => (_held, _state) switch
    {
        ("", _) => [],
        (var thought, State.Thinking) => [new TextReasoningContent(thought)],
        var (text, _) => [new TextContent(text)],
    };

    private int LengthOfTagAtEnd(string text)
    {
        for (var length = Math.Min(_end.Length - 1, text.Length); length > 0; length--)
            if (text.EndsWith(_end[..length], StringComparison.Ordinal)) return length;
        return 0;
    }
}
