using Microsoft.Playwright;

namespace BrowserTests;

/// <summary>A user with a browser.</summary>
internal sealed class Visitor : IAsyncDisposable
{
    // Machines that run tests may be slow.
    private const int Patience = 60_000;

    private readonly IPlaywright _playwright;
    private readonly IBrowser _browser;

    private Visitor(IPlaywright playwright, IBrowser browser) => (_playwright, _browser) = (playwright, browser);

    public IPage Page { get; private set; } = null!;

    public static async Task<Visitor> OpenAsync(string chromium)
    {
        var playwright = await Playwright.CreateAsync();
        var visitor = new Visitor(playwright, await playwright.Chromium.LaunchAsync(new() { ExecutablePath = chromium, Args = ["--no-sandbox"] }));
        await visitor.StartAnewAsync();
        return visitor;
    }

    /// <summary>Replaces all windows by a new one.</summary>
    public async Task StartAnewAsync(bool isDark = false)
    {
        foreach (var context in _browser.Contexts.ToList()) await context.CloseAsync();
        Page = await OpenWindowAsync(isDark);
    }

    /// <summary>Opens another window without cookies.</summary>
    public async Task<IPage> OpenWindowAsync(bool isDark = false)
    {
        var context = await _browser.NewContextAsync(new()
        {
            ColorScheme = isDark ? ColorScheme.Dark : ColorScheme.Light,
            ViewportSize = new() { Width = 1280, Height = 800 },
            TimezoneId = "UTC",
        });
        context.SetDefaultTimeout(Patience);
        return await context.NewPageAsync();
    }

    public Task GoToAsync(Uri address) => Page.GotoAsync(address.ToString());

    public Task ClickAsync(string button) => Page.GetByRole(AriaRole.Button, new() { Name = button, Exact = true }).First.ClickAsync();

    /// <summary>Waits until the page shows a text.</summary>
    public Task SeeAsync(string text) => Page.GetByText(text).First.WaitForAsync();

    public async Task<string> TakePictureAsync(string file)
    {
        await Page.ScreenshotAsync(new() { Path = file });
        return file;
    }

    /// <summary>Checks that the page is accessible. With a folder, it takes a wide and light picture, and a narrow and dark one.</summary>
    public Task CheckAsync(string? pictures, string name) => CheckAsync(Page, pictures, name);

    /// <summary>Does the same for any window.</summary>
    public static async Task CheckAsync(IPage page, string? pictures, string name)
    {
        var violations = await Accessibility.CheckAsync(page);
        if (pictures is not null) await page.ScreenshotAsync(new() { Path = Path.Combine(pictures, $"{name}-narrow.png") });
        await page.SetViewportSizeAsync(1280, 800);
        await page.EmulateMediaAsync(new() { ColorScheme = ColorScheme.Light });
        await page.Mouse.MoveAsync(0, 0);
        if (pictures is not null) await page.ScreenshotAsync(new() { Path = Path.Combine(pictures, $"{name}.png") });
        if (violations.Count > 0) throw new InvalidOperationException(string.Join("\n        ", violations));
    }

    public async ValueTask DisposeAsync()
    {
        await _browser.DisposeAsync();
        _playwright.Dispose();
    }
}
