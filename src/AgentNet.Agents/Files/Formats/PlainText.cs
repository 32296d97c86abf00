using System.Text;

namespace AgentNet.ReadyAgents.Files.Formats;

/// <summary>
/// Collects the text of a document without its markup, up to a limit: a small file can unpack to gigabytes. A row of a table has a bar after each cell,
/// also after an empty one, up to its last cell with text.
/// </summary>
internal sealed class PlainText(int maxLength)
{
    // The limit of Excel and LibreOffice.
    private const int MaxColumns = 16_384;

    private readonly StringBuilder _text = new();
    private int _rowStart;
    private int _cellStart;

    // The bars are written only when more text follows in the row.
    private int _missingBars;

    public bool IsEmpty => _text.Length == 0;

    public void Append(string text)
    {
        if (_missingBars > 0)
        {
            if (string.IsNullOrWhiteSpace(text)) return;

            if (_text.Length > _rowStart) Write(" ");
            for (; _missingBars > 0; _missingBars--) Write("| ");
            _cellStart = _text.Length;
        }

        Write(text);
    }

    /// <summary>Separates two words, unless there is white space already.</summary>
    public void EndWord()
    {
        if (_text.Length > 0 && !char.IsWhiteSpace(_text[^1])) Append(" ");
    }

    /// <summary>Moves on in a row of a table.</summary>
    public void EndCell(int columns = 1)
    {
        while (_text.Length > _rowStart && char.IsWhiteSpace(_text[^1])) _text.Length--;
        _missingBars = Math.Min(_missingBars + Math.Clamp(columns, 0, MaxColumns), MaxColumns);
    }

    /// <summary>Ends a cell that stands for several equal ones.</summary>
    public void RepeatCell(int times)
    {
        var cell = times > 1 && _missingBars == 0 ? After(_cellStart) : "";
        for (; times > 1 && cell != ""; times--)
        {
            EndCell();
            Append(cell);
        }

        EndCell(times);
    }

    /// <summary>Ends a row, or the text before one.</summary>
    /// <param name="times">The number of equal rows for which it stands.</param>
    public void EndRow(int times = 1)
    {
        var row = times > 1 ? After(_rowStart) : "";
        _missingBars = 0;
        EndParagraph();
        for (; times > 1 && row != ""; times--)
        {
            Write(row);
            EndParagraph();
        }

        _rowStart = _cellStart = _text.Length;
    }

    public void EndLine() => EndWith("\n");

    /// <summary>Adds an empty line, which ends a sentence even without a full stop.</summary>
    public void EndParagraph() => EndWith("\n\n");

    public override string ToString() => _text.ToString().Trim();

    private string After(int start) => start < _text.Length ? _text.ToString(start, _text.Length - start).Trim() : "";

    private void Write(string text)
    {
        if (_text.Length + text.Length > maxLength) throw new UnreadableFileException($"its text is longer than {maxLength} characters; split the file");

        _text.Append(text);
    }

    private void EndWith(string lineBreaks)
    {
        while (_text.Length > 0 && _text[^1] is ' ' or '\t') _text.Length--;
        if (_text.Length == 0 || _missingBars > 0) return;

        var present = _text[^1] != '\n' ? 0 : _text.Length > 1 && _text[^2] == '\n' ? 2 : 1;
        if (present < lineBreaks.Length) Write(lineBreaks[present..]);
    }
}
