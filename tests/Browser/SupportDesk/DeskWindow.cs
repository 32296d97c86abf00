using BrowserTests.Chats;
using Microsoft.Playwright;

namespace BrowserTests.SupportDesk;

/// <summary>A window in which one of the demo accounts is signed in.</summary>
internal sealed class DeskWindow(IPage page) : ChatWindow(page)
{
    public static async Task<DeskWindow> SignInAsync(IPage page, Uri node, string name)
    {
        var window = new DeskWindow(page);
        await page.GotoAsync(node.ToString());
        await window.ClickAsync($"Sign in as {name}");
        await window.SeeAsync($"{name} · switch account");
        await page.WaitForLoadStateAsync();
        return window;
    }

    public Task OpenQuestionAsync(string text) => Page.Locator("agent-inbox .thread", new() { HasText = text }).ClickAsync();

    /// <summary>Reloads the page until it shows a text, since only the chat and the inbox update themselves.</summary>
    public Task ReloadUntilAsync(string text) => Wait.UntilAsync(
        async () =>
        {
            await Page.ReloadAsync();
            return await Page.Locator("main").InnerTextAsync();
        },
        shown => shown.Contains(text, StringComparison.Ordinal));
}
