using AgentNet.AI.Requests;

namespace AgentNet.AI.Exchanges.Streaming;

/// <summary>Puts the parts of an answer together, and keeps the last message of its newest writer.</summary>
internal sealed class LatestDraft
{
    private readonly Draft _draft = new();
    private string _member = "";

    public long Writer { get; private set; }

    public int Index { get; private set; }

    public void Add(AnswerPart part)
    {
        var order = (part.Writer, part.Index).CompareTo((Writer, Index));
        if (order < 0) return;
        if (order > 0) _draft.Clear();
        (Writer, Index) = (part.Writer, part.Index);
        if (_draft.Length == 0) _member = part.Member;
        var (reasoning, text) = _draft.FindNew(part);
        _draft.Append(reasoning, text);
    }

    public AnswerPart ToPart()
    {
        var (reasoning, text) = _draft.After(new Draft());
        return new AnswerPart(Writer, Index, Reasoning: reasoning, Text: text) { Member = _member };
    }
}
