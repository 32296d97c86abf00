using System.Collections.Frozen;
using AgentNet.Common.Text;
using AngleSharp.Html;
using AngleSharp.Html.Parser;
using AngleSharp.Html.Parser.Tokens;
using AngleSharp.Text;

namespace AgentNet.ReadyAgents.Files.Formats;

/// <summary>
/// Reads the visible text of a page from its tokens. Building a DOM would take minutes for a page with a hundred thousand nested
/// elements.
/// </summary>
internal static class HtmlText
{
    // Elements whose content is not shown. The tokenizer needs their modes, since a script may contain "<p>".
    private static readonly FrozenDictionary<string, HtmlParseMode> Hidden = new Dictionary<string, HtmlParseMode>
    {
        ["script"] = HtmlParseMode.Script,
        ["style"] = HtmlParseMode.Rawtext,
        ["noscript"] = HtmlParseMode.Rawtext,
        ["noembed"] = HtmlParseMode.Rawtext,
        ["noframes"] = HtmlParseMode.Rawtext,
        ["iframe"] = HtmlParseMode.Rawtext,
    }.ToFrozenDictionary();

    private static readonly FrozenSet<string> Blocks =
    [
        "address", "article", "aside", "blockquote", "body", "caption", "dd", "details", "dialog", "div", "dl", "dt", "fieldset", "figcaption", "figure",
        "footer", "form", "h1", "h2", "h3", "h4", "h5", "h6", "header", "hr", "legend", "li", "main", "nav", "ol", "option", "p", "pre", "section",
        "summary", "title", "ul",
    ];

    public static string Read(string html, int maxLength)
    {
        var text = new PlainText(maxLength);
        var isPreformatted = false;
        string? hidden = null;
        string? ended = null;
        var tables = new Stack<HtmlTable>();
        using var tokenizer = new HtmlTokenizer(new TextSource(html), HtmlEntityProvider.Resolver) { SkipComments = true };
        while (tokenizer.Get() is { Type: not HtmlTokenType.EndOfFile } token)
        {
            var name = token.Name ?? "";
            if (token.Type == HtmlTokenType.Character)
            {
                if (hidden is null) Append(text, token.Data, isPreformatted);
            }
            else if (token.Type == HtmlTokenType.EndTag && name == hidden) hidden = null;
            else if (token.Type == HtmlTokenType.StartTag && Hidden.TryGetValue(name, out var mode)) (hidden, tokenizer.State) = (name, mode);
            else if (name is "title" or "textarea" && token.Type == HtmlTokenType.StartTag) tokenizer.State = HtmlParseMode.RCData;
            else if (name == "br") text.EndLine();
            else if (name is "table" or "tr" or "td" or "th" && token is HtmlTagToken tag) AddTableTag(text, tables, tag);
            else if (Blocks.Contains(name)) text.EndParagraph();
            else if (name == "a" && ended == "a") text.EndWord();

            if (name == "pre") isPreformatted = token.Type == HtmlTokenType.StartTag;
            ended = token.Type == HtmlTokenType.EndTag ? name : null;
        }

        return text.ToString();
    }

    /// <summary>Cells and rows count from their start tags, since their end tags are optional.</summary>
    private static void AddTableTag(PlainText text, Stack<HtmlTable> tables, HtmlTagToken tag)
    {
        var isStart = tag.Type == HtmlTokenType.StartTag;
        if (tag.Name is "table" or "tr") text.EndRow();
        if (tag.Name == "table" && isStart) tables.Push(new HtmlTable());
        else if (tag.Name == "table") tables.TryPop(out _);
        else if (!isStart || !tables.TryPeek(out var table)) text.EndWord();
        else if (tag.Name == "tr") table.BeginRow();
        else text.EndCell(table.BeginCell(tag));
    }

    private static void Append(PlainText text, string data, bool isPreformatted)
    {
        if (isPreformatted)
        {
            text.Append(data);
            return;
        }

        if (char.IsWhiteSpace(data[0])) text.EndWord();
        var line = Whitespace.Collapse(data);
        if (line == "") return;

        text.Append(line);
        if (char.IsWhiteSpace(data[^1])) text.Append(" ");
    }
}
