using AgentNet.Messages;
using AgentNet.People;
using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Tasks;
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

    /// <summary>The node is killed twice: while both questions wait, and between the payment and the answer. No chat is reloaded.</summary>
    private async Task PurchaseAsync()
    {
        const string Laptop = "Order Laptop for 2400 EUR?", Van = "Rent Van for 300 EUR?";
        await using var model = new ModelServer();
        await using var node = new PurchasingNode(model.Url);
        await node.StartAsync();
        await visitor.StartAnewAsync();
        var manager = await SignInAsync(visitor.Page, "manager", new Uri(node.Url, "approvals"));
        var ida = await SignInAsync(await visitor.OpenWindowAsync(), "ida", node.Url);
        var ben = await SignInAsync(await visitor.OpenWindowAsync(), "ben", node.Url);
        foreach (var window in (ChatWindow[])[manager, ida, ben]) await window.Page.SetViewportSizeAsync(390, 844);

        model.Answer(ModelServer.Call("order", new { item = "Laptop", amount = 2400 }, "That is above your limit, so I ask a manager."));
        await ida.SendAsync("I need a laptop for the fair on Monday.");
        await ida.SeeAsync("Waiting for a decision by manager.");
        await manager.SeeAsync(Laptop);
        await CheckAsync(ida, "purchase-waits");
        model.Answer(ModelServer.Call("rent", new { item = "Van", amount = 300 }), ModelServer.Say("Nobody has approved the van in time."));
        await ben.SendAsync("I need a van today.");
        var linkToVan = await FindLinkAsync($"Asked: {Van}");

        await node.KillAsync();
        await manager.SeeAsync("The connection is lost.");
        await node.StartAsync();

        await ben.SeeAsync("Nobody has approved the van in time.");
        await ben.SeeAsync("rent: approval expired");
        await FindLinkAsync($"Expired: {Van}");
        Expect(model.LastRequest.Last().Contains("Nobody has approved it in time."), "The model has not learned of the expiry.");
        await CheckAsync(ben, "purchase-expired");
        await manager.SeeAsync("Open questions: 1");
        await manager.Page.GotoAsync(linkToVan);
        await manager.SeeAsync("This question is no longer open.");

        await manager.Page.GotoAsync(await FindLinkAsync($"Asked: {Laptop}"));
        await manager.SeeAsync("I need a laptop for the fair on Monday.");
        await manager.Page.GetByLabel("Amount").FillAsync("1800");
        await CheckAsync(manager, "purchase-question");
        await manager.Page.SetViewportSizeAsync(390, 844);
        model.Answer(http => Task.Delay(Timeout.Infinite, http.RequestAborted), ModelServer.Say("The laptop is ordered, for 1800 EUR."));
        await manager.ClickAsync("Approve");
        await manager.SeeAsync("Your answer is stored.");
        await Wait.UntilAsync(() => model.RequestCount == 1);

        await node.KillAsync();
        await node.StartAsync();

        await ida.SeeAnswerAsync("That is above your limit, so I ask a manager.", "The laptop is ordered, for 1800 EUR.");
        await FindLinkAsync($"Answered: {Laptop}");
        Expect(node.Payments is ["Laptop 1800"], $"The payments are {string.Join(", ", node.Payments)}.");
        Expect(node.Mails.Count == 4, $"The mails are {string.Join(", ", node.Mails)}.");
        await manager.SeeAsync("No questions are waiting for you.");
        await CheckAsync(ida, "purchase-paid");
        await CheckAsync(manager, "purchase-done");

        async Task<string> FindLinkAsync(string subject)
        {
            var mails = await Wait.UntilAsync(() => node.Mails, mails => mails.Exists(mail => mail.Subject == subject));
            return new Uri(node.Url, mails.Find(mail => mail.Subject == subject).Link).ToString();
        }
    }

    private async Task TurnPagesAsync()
    {
        var clerk = await OpenAsync("clerk");
        await App.Get<TaskClient>().SubmitAsync([.. Enumerable.Range(1, 27).Select(number => new TaskRequest
        {
            Id = $"invoice-{number}", Capability = Question.Capability, Addressee = "role:clerk",
            Input = Payload.FromObject(new Question($"Who pays invoice {number}?")),
        })]);

        await clerk.Page.GotoAsync(new Uri(App.Url, "approvals?question=invoice-27").ToString());
        await clerk.SeeAsync("Open questions: 25+");
        await AnswerAsync(27);

        await clerk.ClickAsync("Show later questions");
        await clerk.SeeAsync("Later questions: 1");
        await CheckAsync(clerk, "inbox-later");
        await clerk.ClickAsync("Show the oldest questions");
        await clerk.SeeAsync("Who pays invoice 1?");
        await clerk.ClickAsync("Show later questions");
        await clerk.Page.Locator(".thread", new() { HasText = "invoice 26" }).ClickAsync();
        await AnswerAsync(26);

        // A page that has become empty gives way to the first one.
        await clerk.SeeAsync("Who pays invoice 1?");
        await clerk.Button("Show later questions").WaitForAsync(new() { State = WaitForSelectorState.Detached });
        for (var number = 1; number <= 25; number++) await App.Get<TaskClient>().CancelAsync(new CancelTasks { TaskId = $"invoice-{number}" });
        await clerk.SeeAsync("No questions are waiting for you.");

        async Task AnswerAsync(int invoice)
        {
            await clerk.Page.Locator(".opened", new() { HasText = $"Who pays invoice {invoice}?" }).GetByRole(AriaRole.Textbox).FillAsync("Sales");
            await clerk.ClickAsync("Send answer");
            await clerk.SeeAsync("Your answer is stored.");
        }
    }

    private static async Task<ChatWindow> SignInAsync(IPage page, string person, Uri address)
    {
        var window = new ChatWindow(page);
        await page.Context.AddCookiesAsync([new Cookie { Name = "person", Value = person, Url = new Uri(address, "/").ToString() }]);
        await page.GotoAsync(address.ToString());
        return window;
    }

    private async Task<ChatWindow> OpenBesideAsync(string person) => await SignInAsync(await visitor.OpenWindowAsync(), person, App.Url);
}
