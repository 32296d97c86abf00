using System.Globalization;
using AngleSharp.Html.Parser.Tokens;

namespace AgentNet.ReadyAgents.Files.Formats;

/// <summary>Finds the column of each cell of a table, in which earlier cells may span several columns and rows.</summary>
internal sealed class HtmlTable
{
    // The limit of browsers for the columns of one cell. Spans of rows are followed only within it.
    private const int MaxColumns = 1_000;

    // For each column, the first row that no cell from above covers.
    private readonly Dictionary<int, long> _freeFrom = [];
    private long _row;
    private int _column;
    private int _next;

    public void BeginRow()
    {
        _row++;
        _column = _next = 0;
    }

    /// <summary>Returns the number of columns from the cell before, or from the beginning of the row.</summary>
    public int BeginCell(HtmlTagToken cell)
    {
        var before = _column;
        _column = _next;
        while (_freeFrom.GetValueOrDefault(_column) > _row) _column++;
        _next = _column + Math.Min(SpanOf(cell, "colspan"), MaxColumns);
        if (SpanOf(cell, "rowspan") is > 1 and var rows)
            for (var column = _column; column < Math.Min(_next, MaxColumns); column++) _freeFrom[column] = _row + rows;
        return _column - before;
    }

    private static int SpanOf(HtmlTagToken cell, string name) =>
        int.TryParse(cell.GetAttribute(name), CultureInfo.InvariantCulture, out var span) && span > 1 ? span : 1;
}
