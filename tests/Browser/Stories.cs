using System.Text.RegularExpressions;
using AgentNet.Messages;

namespace BrowserTests;

/// <summary>What users do with the dashboard.</summary>
internal sealed class Stories(Network network, Visitor visitor)
{
    private static readonly CustomerQuestion Question = new("Ada Lovelace", "Where is my parcel?");

    /// <param name="pictures">The folder for pictures; null for none.</param>
    public List<(string Name, Func<Task> Story)> All(string? pictures) =>
    [
        ("a link signs in once", SignInByLinkAsync),
        ("a guest sees all and has no buttons", VisitAsGuestAsync),
        ("a capability runs from a form", RunCapabilityAsync),
        ("a task is followed live", FollowTaskAsync),
        ("a person approves", ApproveAsync),
        .. new RetryStories(network, visitor, pictures).All,
        ("every page is accessible", CheckAccessibilityAsync),
        .. pictures is null ? Array.Empty<(string, Func<Task>)>() : [("pictures are taken", () => TakePicturesAsync(pictures))],
        ("the page outlives its node and shows the recovery", KillNodeAsync),
    ];

    private async Task SignInByLinkAsync()
    {
        await visitor.GoToAsync(network.SignInLink);
        await visitor.SeeAsync("Nothing is wrong.");
        await visitor.StartAnewAsync();
        await visitor.GoToAsync(network.SignInLink);
        await visitor.SeeAsync("This link was used before");
    }

    private async Task VisitAsGuestAsync()
    {
        await visitor.Page.GetByLabel("Key").FillAsync(Network.ReadOnlyKey);
        await visitor.ClickAsync("Sign in");
        await visitor.SeeAsync("read-only");
        await visitor.GoToAsync(new Uri(network.SignInLink, "agents/calculator"));
        await visitor.SeeAsync("calculator-1");
        if (await visitor.Page.Locator("main button").CountAsync() is > 0 and var buttons) throw new InvalidOperationException($"There are {buttons} buttons.");
    }

    private async Task RunCapabilityAsync()
    {
        await visitor.StartAnewAsync();
        await visitor.GoToAsync(new Uri(network.Dashboard, "agents/support"));
        await visitor.ClickAsync("Try");
        await visitor.Page.GetByLabel("customer").FillAsync("Ada");
        await visitor.Page.GetByLabel("text").FillAsync("Where is my parcel?");
        await visitor.ClickAsync("Run");
        await visitor.SeeAsync("Thank you for your question.");
    }

    private async Task FollowTaskAsync()
    {
        var seen = new TaskCompletionSource();
        Writer.Pauses["returns"] = seen.Task;
        var task = await network.Shop.Tasks.SubmitAsync(new TaskRequest { Capability = "write", Input = Payload.FromObject("returns") });
        await visitor.GoToAsync(new Uri(network.Dashboard, $"tasks/{task.Id}"));
        await visitor.Page.Locator("header .state", new() { HasText = "running" }).WaitForAsync();
        seen.SetResult();
        await visitor.Page.Locator("header .state.good").WaitForAsync();
        await visitor.SeeAsync("Kind regards, your support team");
    }

    private async Task ApproveAsync()
    {
        var task = await network.AskAsync(Question with { Refund = 12.5 });
        await visitor.GoToAsync(new Uri(network.Dashboard, "inbox"));
        await visitor.SeeAsync("May Ada Lovelace get 12.50 € back?");
        await visitor.ClickAsync("yes");
        await network.Shop.Tasks.WaitAsync(task).WaitAsync(TimeSpan.FromMinutes(1));
        await visitor.SeeAsync("No agent is waiting for an answer.");
    }

    private async Task CheckAccessibilityAsync()
    {
        var violations = 0;
        await network.FillPagesAsync();
        await visitor.StartAnewAsync();
        foreach (var (page, text) in Network.FilledPages) await CheckAsync(network.Dashboard, page, text);

        // A question in front of a page.
        await visitor.GoToAsync(new Uri(network.Dashboard, "conversations/writer@ada"));
        await visitor.ClickAsync("Forget everything");
        await visitor.SeeAsync("Forget writer@ada?");
        await CheckPageAsync("conversations/writer@ada with a question");

        await visitor.StartAnewAsync();
        await CheckAsync(network.SignInLink, "sign-in?refused=key", "This key is not valid here.");
        await visitor.Page.GetByLabel("Key").FillAsync(Network.ReadOnlyKey);
        await visitor.ClickAsync("Sign in");
        await visitor.SeeAsync("read-only");
        foreach (var (page, text) in Network.EmptyPages) await CheckAsync(network.SignInLink, page, text);
        if (violations > 0) throw new InvalidOperationException($"There are {violations} violations.");

        async Task CheckAsync(Uri dashboard, string page, string text)
        {
            await visitor.GoToAsync(new Uri(dashboard, $"./{page}"));
            await visitor.SeeAsync(text);
            await CheckPageAsync(page);
        }

        async Task CheckPageAsync(string page)
        {
            foreach (var violation in await Accessibility.CheckAsync(visitor.Page))
            {
                violations++;
                Console.WriteLine($"        /{page}, {violation}");
            }
        }
    }

    /// <summary>The page is served by the node that it kills.</summary>
    private async Task KillNodeAsync()
    {
        await visitor.GoToAsync(new Uri(network.Dashboard, "cluster"));
        await visitor.Page.Locator("tr", new() { HasText = "this node" }).GetByRole(Microsoft.Playwright.AriaRole.Button).ClickAsync();
        await visitor.Page.GetByText("Kill, and watch").ClickAsync();
        await visitor.ClickAsync("Kill");
        await visitor.Page.WaitForURLAsync(new Regex($"^(?!{Regex.Escape(network.Dashboard.ToString())}).*killed="));
        await visitor.Page.Locator(".recovery li:not(.todo)", new() { HasText = "Its agents are awake elsewhere." }).WaitForAsync();
        await visitor.Page.Locator(".recovery li:not(.todo)", new() { HasText = "is back, as a new process." }).WaitForAsync();
    }

    private async Task TakePicturesAsync(string folder)
    {
        Directory.CreateDirectory(folder);
        await network.AskAsync(Question with { Refund = 12.5 });
        var task = await network.AskAsync(Question);
        await network.Shop.Tasks.WaitAsync(task);
        foreach (var isDark in new[] { false, true })
        {
            await visitor.StartAnewAsync(isDark);
            foreach (var page in new[] { "", "tasks", $"tasks/{task}", "agents", "agents/support?try=answer-customer", "cluster", "inbox" })
            {
                await visitor.GoToAsync(new Uri(network.Dashboard, page));
                await visitor.Page.Locator("main .card, main .tile").First.WaitForAsync();
                await visitor.Page.WaitForTimeoutAsync(1500);
                var name = page switch { "" => "overview", _ when page.EndsWith(task) => "task", _ when page.Contains('?') => "agent", _ => page };
                await visitor.TakePictureAsync(Path.Combine(folder, $"{name}{(isDark ? "-dark" : "")}.png"));
            }
        }
    }
}
