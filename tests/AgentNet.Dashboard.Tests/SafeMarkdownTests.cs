using AgentNet.Dashboard.People;
using AngleSharp.Html.Parser;

namespace AgentNet.Dashboard.Tests;

public sealed class SafeMarkdownTests
{
    [Theory]
    [InlineData("**Two** items", "<strong>Two</strong>")]
    [InlineData("| a |\n|---|\n| 1 |", "<td>1</td>")]
    [InlineData("[help](https://example.com/help)", "href=\"https://example.com/help\"")]
    [InlineData("[help](https://example.com/help)", "noopener")]
    [InlineData("[receipt](/receipts/17) follows", "receipt follows")]
    [InlineData("![chart](https://example.com/a.png)", ">chart</a>")]
    public void Markdown_is_rendered(string text, string html) => SafeMarkdown.Render(text).Value.ShouldContain(html);

    [Theory]
    [InlineData("<script>alert(1)</script> <img src=x onerror=alert(1)>")]
    [InlineData("[a](javascript:alert(1)) [b](JaVaScRiPt&#58;alert(1)) [c](data:text/html,x) <javascript:alert(1)>")]
    [InlineData("[a][1] ![b][1]\n\n[1]: javascript:alert(1)")]
    [InlineData("[a](sign-out) [b](//example.com) []() ftp://example.com/a")]
    [InlineData("![a](https://example.com/a.png) [![b](https://example.com/b.png)](javascript:alert(1)) ![![c](x)](y)")]
    [InlineData("[a](https://example.com){onclick=alert(1)} [b](https://example.com/\"onclick=\"alert(1))")]
    [InlineData("```\" onclick=\"alert(1)\nx\n```")]
    public void Nothing_in_it_runs_or_loads(string text)
    {
        var elements = new HtmlParser().ParseDocument(SafeMarkdown.Render(text).Value).Body!.QuerySelectorAll("*");

        elements.Select(element => element.LocalName).ShouldBeSubsetOf(["p", "a", "pre", "code"]);
        elements.SelectMany(element => element.Attributes).Select(attribute => attribute.Name).ShouldBeSubsetOf(["href", "title", "target", "rel", "class"]);
        elements.Where(element => element.LocalName == "a").ShouldAllBe(link => link.GetAttribute("href")!.StartsWith("https://example.com"));
    }

    [Theory]
    [InlineData("> ", 2000)]
    [InlineData("[", 20_000)]
    [InlineData("*a ", 50_000)]
    public void A_text_that_is_too_deep_or_too_long_is_still_shown(string part, int count) =>
        SafeMarkdown.Render($"{string.Concat(Enumerable.Repeat(part, count))}<b>end").Value.ShouldContain("&lt;b&gt;end");

    [Fact]
    public void A_short_text_does_not_become_a_table_of_millions_of_cells()
    {
        var text = $"{Repeat("|a")}|\n{Repeat("|-")}|\n{Repeat("|\n")}";

        SafeMarkdown.Render(text).Value.Length.ShouldBeLessThan(10 * text.Length);

        static string Repeat(string part) => string.Concat(Enumerable.Repeat(part, 2500));
    }
}
