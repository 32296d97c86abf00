using System.Text;

namespace AgentNet.AI.Exchanges.Streaming;

/// <summary>The reasoning and the text of a message that is being written.</summary>
internal sealed class Draft
{
    private readonly StringBuilder _reasoning = new();
    private readonly StringBuilder _text = new();

    public int Length => _reasoning.Length + _text.Length;

    public int ReasoningLength => _reasoning.Length;

    public int TextLength => _text.Length;

    public string Text => _text.ToString();

    /// <summary>Returns what a part adds to this draft: nothing if the draft has all of it, or lacks what came before it.</summary>
    public (string Reasoning, string Text) FindNew(AnswerPart part)
    {
        var (reasoning, text) = (_reasoning.Length - part.ReasoningOffset, _text.Length - part.TextOffset);
        if (reasoning < 0 || text < 0) return ("", "");

        return (part.Reasoning[Math.Min(reasoning, part.Reasoning.Length)..], part.Text[Math.Min(text, part.Text.Length)..]);
    }

    public void Append(string reasoning, string text)
    {
        _reasoning.Append(reasoning);
        _text.Append(text);
    }

    public void Clear()
    {
        _reasoning.Clear();
        _text.Clear();
    }

    public bool StartsWith(Draft other) => StartsWith(_reasoning, other._reasoning) && StartsWith(_text, other._text);

    /// <summary>Returns what this draft has beyond another one, with which it starts.</summary>
    public (string Reasoning, string Text) After(Draft other) => (After(_reasoning, other._reasoning), After(_text, other._text));

    private static bool StartsWith(StringBuilder text, StringBuilder start) => text.Length >= start.Length && start.Equals(text.ToString(0, start.Length));

    private static string After(StringBuilder text, StringBuilder start) => text.ToString(start.Length, text.Length - start.Length);
}
