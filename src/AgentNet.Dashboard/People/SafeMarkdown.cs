using System.Net;
using Markdig;
using Markdig.Extensions.EmphasisExtras;
using Markdig.Renderers.Html;
using Markdig.Syntax;
using Markdig.Syntax.Inlines;
using Microsoft.AspNetCore.Components;

namespace AgentNet.Dashboard.People;

/// <summary>Renders the Markdown of a model. Any user can steer a model, so the text cannot run code or load anything in an operator's browser.</summary>
internal static class SafeMarkdown
{
    // Some texts take the parser quadratic time.
    private const int MaxLength = 32_000;

    // The parser fills each row up to the widest one, so a short text can describe millions of cells.
    private const int MaxCells = 50_000;

    // UseAdvancedExtensions would let a text set any attribute, and embed frames.
    private static readonly MarkdownPipeline Pipeline = new MarkdownPipelineBuilder()
        .DisableHtml().UsePipeTables().UseAutoLinks().UseEmphasisExtras(EmphasisExtraOptions.Strikethrough).UseSoftlineBreakAsHardlineBreak().Build();

    public static MarkupString Render(string text)
    {
        if (text.Length > MaxLength || CountCells(text) > MaxCells) return RenderPlain(text);

        try
        {
            var document = Markdown.Parse(text, Pipeline);
            foreach (var heading in document.Descendants<HeadingBlock>()) heading.Level = 2;
            foreach (var link in document.Descendants<AutolinkInline>().ToList()) Disarm(link);
            foreach (var link in document.Descendants<LinkInline>().ToList()) Disarm(link);
            return new MarkupString(document.ToHtml(Pipeline));
        }
        catch (ArgumentException)
        {
            // The text is nested too deeply.
            return RenderPlain(text);
        }
    }

    /// <summary>Returns an upper limit. A table ends at an empty line.</summary>
    private static long CountCells(string text) => text.ReplaceLineEndings("\n").Split("\n\n").Select(block => block.Split('\n'))
        .Sum(lines => (long)lines.Length * lines.Max(line => line.AsSpan().Count('|')));

    private static MarkupString RenderPlain(string text) => new($"<p class=\"verbatim\">{WebUtility.HtmlEncode(text)}</p>");

    private static void Disarm(AutolinkInline link)
    {
        if (link.IsEmail || IsSafe(link.Url)) OpenApart(link);
        else link.ReplaceBy(new LiteralInline(link.Url));
    }

    /// <summary>An image becomes a link, since loading it would send its address to another server.</summary>
    private static void Disarm(LinkInline link)
    {
        if (link.FirstChild is null) link.AppendChild(new LiteralInline(link.Url ?? ""));
        if (!IsSafe(link.Url))
        {
            link.ReplaceBy(new ContainerInline());
            return;
        }

        link.IsImage = false;
        link.Title = link.Url;
        OpenApart(link);
    }

    /// <summary>A relative address would lead into the dashboard.</summary>
    private static bool IsSafe(string? url) =>
        Array.Exists(["https://", "http://", "mailto:"], start => url?.StartsWith(start, StringComparison.OrdinalIgnoreCase) == true);

    private static void OpenApart(Inline link)
    {
        link.GetAttributes().AddProperty("target", "_blank");
        link.GetAttributes().AddProperty("rel", "noopener noreferrer");
    }
}
