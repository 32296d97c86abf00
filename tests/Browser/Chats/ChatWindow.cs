using Microsoft.Playwright;

namespace BrowserTests.Chats;

/// <summary>A window with the web component of a chat.</summary>
internal class ChatWindow
{
    public ChatWindow(IPage page)
    {
        Page = page;
        page.PageError += (_, error) => Faults.Add(error);
        page.Console += (_, message) =>
        {
            if (message.Text.Contains("Content Security Policy", StringComparison.Ordinal)) Faults.Add(message.Text);
        };
    }

    public IPage Page { get; }

    /// <summary>Uncaught errors of scripts, and what the page's policy has refused.</summary>
    public List<string> Faults { get; } = [];

    public ILocator Field => Page.GetByLabel("Message", new() { Exact = true });

    /// <summary>The newest exchange.</summary>
    public ILocator Last => Page.Locator("article[id]").Last;

    public static void Expect(bool isTrue, string otherwise)
    {
        if (!isTrue) throw new InvalidOperationException(otherwise);
    }

    public ILocator Button(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    public Task ClickAsync(string button) => Button(button).ClickAsync();

    /// <summary>Waits until the page shows a text. What only a screen reader gets does not count.</summary>
    public Task SeeAsync(string text) => Page.GetByText(text).And(Page.Locator(":not(.unseen *):visible")).First.WaitForAsync();

    public async Task SendAsync(string text, FilePayload? file = null)
    {
        await Field.FillAsync(text);
        if (file is not null) await (await Page.RunAndWaitForFileChooserAsync(() => ClickAsync("Attach files"))).SetFilesAsync(file);
        await Field.PressAsync("Enter");
    }

    /// <summary>Waits until the newest answer is complete, and has exactly these texts.</summary>
    public Task SeeAnswerAsync(params string[] steps) => Wait.UntilAsync(
        () => Last.And(Page.Locator("[data-state=completed]")).Locator(".answer").AllInnerTextsAsync(), shown => shown.SequenceEqual(steps));

    /// <summary>Checks the markup of the page and of the component.</summary>
    public async Task SeeNoneOfAsync(params string[] texts)
    {
        var content = await Page.ContentAsync() + await Page.Locator(".log, .opened").EvaluateAllAsync<string>("logs => logs.map(log => log.innerHTML).join()");
        if (Array.Find(texts, content.Contains) is { } found) throw new InvalidOperationException($"{Page.Url} contains '{found}'.");
    }

    public Task SeePictureAsync(string name) =>
        Wait.UntilAsync(() => Page.GetByAltText(name).Last.EvaluateAsync<bool>("picture => picture.naturalWidth > 0"));
}
