using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.Playwright;
using static BrowserTests.Chats.ChatWindow;

namespace BrowserTests.Chats;

/// <summary>How a manager decides about the requests of two people in the web component of an inbox.</summary>
internal sealed partial class ChatStories
{
    private async Task DecideAsync()
    {
        const string Markup = "I need a **chair** <img src=/leak> [now](/leak)";
        var manager = await OpenAsync("manager");
        await manager.Page.SetViewportSizeAsync(390, 844);
        await manager.Page.GotoAsync(new Uri(App.Url, "approvals").ToString());
        await manager.SeeAsync("No questions are waiting for you.");

        var (ida, ben) = (await OpenBesideAsync("ida"), await OpenBesideAsync("ben"));
        Model.Answer(ModelServer.Say("Shall I order a new one?"));
        await ida.SendAsync("The screen of my laptop is broken.");
        await ida.SeeAnswerAsync("Shall I order a new one?");
        Model.Answer(ModelServer.Call("order", new { item = "Laptop", amount = 2400, costCenter = "K-17" }, "That is above your limit, so I ask a manager."));
        await ida.SendAsync("Yes, I need it for the fair on Monday.");
        await ida.SeeAsync("Waiting for a decision by manager.");
        Model.Answer(ModelServer.Call("order", new { item = "Chair <b>XL</b>", amount = 900, costCenter = "K-4" }, Markup));
        await ben.SendAsync(Markup);
        await ben.SeeAsync("Waiting for a decision by manager.");
        await ben.ClickAsync("Chats");
        await ben.Page.Locator(".thread .badge", new() { HasText = "Waiting" }).WaitForAsync();
        await ben.ClickAsync("Chats");

        // The manager's page has not been reloaded.
        await manager.SeeAsync("Open questions: 2");
        await CheckAsync(manager, "inbox");
        await manager.Page.Locator(".thread", new() { HasText = "Ben ·" }).ClickAsync();
        await manager.SeeAsync(Markup);
        Expect(await manager.Page.Locator("agent-inbox").Locator("img, a, b").CountAsync() == 0, "A requester's markup has become an element.");
        await manager.SeeNoneOfAsync("broken");
        await ben.ClickAsync("Stop");
        await manager.SeeAsync("This question is no longer open.");

        await manager.ClickAsync("All questions");
        await manager.Page.Locator(".thread", new() { HasText = "Ida ·" }).ClickAsync();
        await manager.SeeAsync("The screen of my laptop is broken.");
        await manager.SeeAsync("The call that waits: order");
        await CheckAsync(manager, "inbox-question");

        await manager.Page.GetByLabel("Amount").FillAsync("1800");
        await manager.Page.GetByLabel("Cost center").FillAsync("sales");
        await manager.ClickAsync("Approve");
        await manager.Page.GetByRole(AriaRole.Alert).GetByText("costCenter").WaitForAsync();
        await CheckAsync(manager, "inbox-refused");

        Model.Answer(ModelServer.Say("It is ordered."));
        await manager.Page.GetByLabel("Cost center").FillAsync("K-9");
        await manager.ClickAsync("Approve");
        await manager.SeeAsync("Your answer is stored.");
        await manager.SeeAsync("No questions are waiting for you.");
        await ida.SeeAnswerAsync("That is above your limit, so I ask a manager.", "It is ordered.");
        Expect(App.Orders is ["Laptop 1800 K-9"], $"The orders are {string.Join(", ", App.Orders)}.");

        await ida.ClickAsync("Helpful");
        await ida.Page.Locator("[aria-pressed=true]").WaitForAsync();
        await ida.Page.ReloadAsync();
        await ida.Button("Helpful").And(ida.Page.Locator("[aria-pressed=true]")).WaitForAsync();

        await ida.Page.GotoAsync(new Uri(App.Url, "approvals").ToString());
        await ida.SeeAsync("No questions are waiting for you.");
        Expect(ida.Faults.Concat(ben.Faults).Concat(manager.Faults).ToList() is [], "A page has an error in a script.");
    }

    private async Task<ChatWindow> OpenBesideAsync(string person)
    {
        var chat = new ChatWindow(await visitor.OpenWindowAsync());
        await chat.Page.Context.AddCookiesAsync([new Cookie { Name = "person", Value = person, Url = App.Url.ToString() }]);
        await chat.Page.GotoAsync(App.Url.ToString());
        return chat;
    }
}
