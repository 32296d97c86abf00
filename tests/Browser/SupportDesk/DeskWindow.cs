using Microsoft.Playwright;

namespace BrowserTests.SupportDesk;

/// <summary>A window in which one of the demo accounts is signed in.</summary>
internal sealed class DeskWindow(IPage page)
{
    public IPage Page => page;

    /// <summary>The newest answer in the chat.</summary>
    public ILocator Answer => page.Locator("article:last-child > p:nth-child(2)");

    public static async Task<DeskWindow> SignInAsync(IPage page, Uri node, string name)
    {
        var window = new DeskWindow(page);
        await page.GotoAsync(node.ToString());
        await window.ClickAsync($"Sign in as {name}");
        await window.SeeAsync($"{name} · switch account");
        await page.WaitForLoadStateAsync();
        return window;
    }

    public Task ClickAsync(string button) => page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).ClickAsync();

    public Task SeeAsync(string text) => page.GetByText(text).First.WaitForAsync();

    public async Task SendAsync(string text, FilePayload? file = null)
    {
        await page.GetByLabel("Message").FillAsync(text);
        if (file is not null) await page.GetByLabel("Photo").SetInputFilesAsync(file);
        await ClickAsync("Send");
    }

    /// <summary>Waits until the newest answer has ended, and checks its whole text.</summary>
    public async Task SeeAnswerAsync(string text)
    {
        await Answer.Filter(new() { HasText = text.Split('\n')[^1] }).WaitForAsync();
        await page.Locator("article:last-child button").WaitForAsync(new() { State = WaitForSelectorState.Detached });
        if (await Answer.TextContentAsync() is var shown && shown != text) throw new InvalidOperationException($"The answer is '{shown}', not '{text}'.");
    }

    public async Task SeeNoneOfAsync(params string[] texts)
    {
        var content = await page.ContentAsync();
        if (Array.Find(texts, content.Contains) is { } found) throw new InvalidOperationException($"{page.Url} contains '{found}'.");
    }

    /// <summary>Reloads the page until it shows a text, since only the chat updates itself.</summary>
    public Task ReloadUntilAsync(string text) => Wait.UntilAsync(
        async () =>
        {
            await page.ReloadAsync();
            return await page.Locator("main").InnerTextAsync();
        },
        shown => shown.Contains(text, StringComparison.Ordinal));
}
