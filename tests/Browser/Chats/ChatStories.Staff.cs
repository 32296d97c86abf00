using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.Playwright;
using static BrowserTests.Chats.ChatWindow;

namespace BrowserTests.Chats;

/// <summary>How the staff see the chats of customers in the dashboard.</summary>
internal sealed partial class ChatStories
{
    private async Task FindCustomerAsync()
    {
        var chat = await OpenAsync("c-1042");
        Model.Answer(ModelServer.Call("find_parcel", new { }), ModelServer.Say("I cannot see your parcel right now."));
        await chat.SendAsync("Where is my parcel? It should have come on Monday.");
        await chat.SeeAnswerAsync("I cannot see your parcel right now.");
        await chat.ClickAsync("New chat");
        Model.Answer(ModelServer.Call("ask_color", new { }), ModelServer.Call("replace", new { }, "Let me ask our staff."));
        await chat.SendAsync("The shade of my lamp is cracked.");
        await chat.ClickAsync("Teal");
        await chat.SeeAsync("Waiting for a decision by staff.");
        Model.Answer(ModelServer.Call("refund", new { amount = 49 }));
        await chat.SendAsync("Or can I have my money back?");
        await chat.SeeAsync("Shall I refund this amount?");

        await visitor.StartAnewAsync();
        var page = visitor.Page;
        await visitor.GoToAsync(new Uri(App.Url, "dashboard/"));
        await page.Locator(".failures a", new() { HasText = "find_parcel" }).WaitForAsync();
        await visitor.CheckAsync(pictures, "overview-chats");

        await page.GetByRole(AriaRole.Link, new() { Name = "Users" }).ClickAsync();
        await page.GetByRole(AriaRole.Group, new() { Name = "Users" }).GetByText("c-1042").WaitForAsync();
        await visitor.CheckAsync(pictures, "people");

        await page.GetByRole(AriaRole.Link, new() { Name = "Threads" }).ClickAsync();
        await page.Locator("tr", new() { HasText = "The shade of my lamp" }).GetByRole(AriaRole.Link, new() { Name = "c-1042" }).WaitForAsync();
        await visitor.CheckAsync(pictures, "conversations");

        await page.GetByLabel("Id of a user").FillAsync("c-1042");
        await page.Keyboard.PressAsync("Enter");
        await page.Locator("tr", new() { HasText = "Replace the lamp?" }).GetByText("the role staff").WaitForAsync();
        await page.Locator("tr", new() { HasText = "Shall I refund" }).GetByText("the customer").WaitForAsync();
        await visitor.SeeAsync("Input tokens");
        await visitor.CheckAsync(pictures, "person");

        await page.GetByText("All tasks").ClickAsync();
        await visitor.SeeAsync("Only for c-1042");
        await page.Locator("tr", new() { HasText = "↳" }).First.WaitForAsync();
        Expect(await page.GetByText("attempts").CountAsync() == 0, "A task that has slept counts as tried again.");
        await visitor.CheckAsync(pictures, "tasks-of-person");

        await page.GoBackAsync();
        await page.GetByText("Open in the inbox").ClickAsync();
        await visitor.SeeAsync("This question is for the customer.");
        await visitor.SeeAsync("The question is for the role staff. See what");
        await visitor.CheckAsync(pictures, "inbox-of-person");

        await page.GoBackAsync();
        await page.Locator("tr", new() { HasText = "The shade of my lamp" }).GetByRole(AriaRole.Link, new() { Name = "support@" }).ClickAsync();
        await visitor.SeeAsync("Let me ask our staff.");
        await visitor.CheckAsync(pictures, "conversation");

        await page.GetByText("See what happened").First.ClickAsync();
        await page.GetByRole(AriaRole.Group, new() { Name = "List of steps" }).GetByText("ask_color").WaitForAsync();
        await visitor.CheckAsync(pictures, "task-of-chat");
    }
}
