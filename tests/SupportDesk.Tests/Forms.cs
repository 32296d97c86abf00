using AngleSharp.Html.Parser;

namespace SupportDesk.Tests;

internal static class Forms
{
    /// <summary>Posts the first form of a page as a browser does, with its antiforgery token.</summary>
    public static async Task SubmitAsync(this HttpClient browser, string page, params (string Name, string Value)[] fields)
    {
        const string Token = "__RequestVerificationToken";
        var form = new HtmlParser().ParseDocument(await browser.GetStringAsync(page)).QuerySelector("form[method=post]")!;
        var values = fields.ToDictionary();
        values[Token] = form.QuerySelector($"[name={Token}]")!.GetAttribute("value")!;
        (await browser.PostAsync(form.GetAttribute("action") ?? page, new FormUrlEncodedContent(values))).EnsureSuccessStatusCode();
    }
}
