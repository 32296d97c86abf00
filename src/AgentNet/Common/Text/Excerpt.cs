namespace AgentNet.Common.Text;

/// <summary>One or more sentences of a text: their position, and the line (from 1) on which they begin.</summary>
internal readonly record struct Excerpt(int Start, int Length, int Line)
{
    public int End => Start + Length;

    public string In(string text) => text.Substring(Start, Length);

    /// <summary>Returns the excerpt without line breaks.</summary>
    public string Quote(string text) => Whitespace.Collapse(In(text));
}
