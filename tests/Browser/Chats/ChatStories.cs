using System.Text.Json.Nodes;
using AgentNet.People;
using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.AspNetCore.Http;
using Microsoft.Playwright;
using static BrowserTests.Chats.ChatWindow;

namespace BrowserTests.Chats;

/// <summary>What customers do with the web component of a chat, and how the staff find them in the dashboard.</summary>
/// <param name="pictures">The folder for pictures; null for none.</param>
internal sealed partial class ChatStories(Visitor visitor, string? pictures) : IAsyncDisposable
{
    private static readonly FilePayload Photo = new()
    {
        Name = "lamp.png", MimeType = "image/png", Buffer = File.ReadAllBytes(RepositoryRoot.Find("docs/pictures/support-desk.png")),
    };

    private ChatApplication? _app;

    public List<(string Name, Func<Task> Story)> All =>
    [
        ("a chat shows Markdown, and nothing in it runs or loads", ShowMarkdownAsync),
        ("a chat has threads and a history", UseThreadsAsync),
        ("a customer sees and deletes a note", DeleteNoteAsync),
        ("a chat resumes and stops an answer", ResumeAsync),
        ("a chat takes files, and says why it refuses a message", RefuseAsync),
        ("a chat asks questions", AnswerQuestionsAsync),
        ("a chat asks to connect an account", ConnectAccountAsync),
        ("an approval in a chat has an edit or a reason", ApproveAsync),
        ("a manager decides about the requests of two people", DecideAsync),
        ("a form changes only what its approver has touched", KeepValuesAsync),
        ("an order is approved and paid once while its node is killed, and another expires", PurchaseAsync),
        ("an inbox has pages, and a link opens a question of a later one", TurnPagesAsync),
        ("another site uses a chat with a token, its colors and its texts", UseTokenAsync),
        ("a chat shows what its agent writes first", WriteFirstAsync),
        ("a chat tries again, regenerates, edits and continues", TryAgainAsync),
        ("the staff find a customer", FindCustomerAsync),
        ("a chat waits for a model that is down", WaitForModelAsync),
    ];

    private ChatApplication App => _app!;

    private ModelServer Model => App.Model;

    public ValueTask DisposeAsync() => _app?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task ShowMarkdownAsync()
    {
        var chat = await OpenAsync("mark");
        List<string> requests = [];
        chat.Page.Request += (_, request) => requests.Add(request.Url);
        var answer = ModelServer.Say(
            "## Your order\n\nIt has **two** items &amp; a [receipt](/receipts/17).\n\n",
            "| Item | Price |\n|---|--:|\n| Desk lamp | 49.00 |\n| Teapot | 24.50 |\n\n",
            "1. Pack it.\n2. Write `R-17` on the box.\n\n```\nlabel print --order 17 --format a4 --carrier post\n```\n\n");
        Model.Answer(async http =>
        {
            var citation = """[{"type":"url_citation","url_citation":{"url":"https://example.com/returns","title":"Returns","start_index":0,"end_index":5}}]""";
            await ModelServer.SendAsync(http, new() { ["annotations"] = JsonNode.Parse(citation) });
            await answer(http);
        });
        await chat.SendAsync("What is in **order** 17?");
        await chat.Button("Regenerate").WaitForAsync();

        await chat.SeeAsync("What is in **order** 17?");
        await chat.SeeAsync("It has two items & a receipt.");
        await chat.SeeAsync("Returns · example.com");
        await chat.Page.GetByRole(AriaRole.Cell, new() { Name = "49.00" }).WaitForAsync();
        await chat.Page.Locator("[aria-live=polite]", new() { HasText = "It has two items" }).WaitForAsync();
        await CheckAsync(chat, "chat");

        Model.Answer(ModelServer.Say(
            "<img src=/leak onerror=alert(1)> <script>alert(2)</script>\n\n[Run](javascript:alert(3)) [this](JaVa&#115;cript:alert(4)) ",
            "[page](data:text/html,x) ![Chart](/leak?secret=17)"));
        await chat.SendAsync("Read this page.");
        await chat.SeeAsync("<script>alert(2)</script>");
        await chat.SeeAsync("Run this page Chart");
        var links = await chat.Page.Locator("agent-chat a").EvaluateAllAsync<string[]>("links => links.map(link => link.pathname)");
        Expect(links is ["/receipts/17", "/returns", "/leak"], $"The links are {string.Join(", ", links)}.");
        Expect(await chat.Page.Locator("agent-chat").Locator("img, script").CountAsync() == 0, "Markup of the model has become an element.");
        Expect(!requests.Exists(url => url.Contains("leak", StringComparison.Ordinal)), "The page has loaded a picture of the model.");
    }

    private async Task UseThreadsAsync()
    {
        var chat = await OpenAsync("tom");
        Model.Answer(ModelServer.Say("Fine."));
        for (var number = 1; number <= 21; number++) await chat.SendAsync($"Message {number}.");
        await chat.Page.Locator("[data-state=completed]", new() { HasText = "Message 21." }).WaitForAsync();
        await chat.Page.ReloadAsync();
        await chat.SeeAsync("Message 21.");
        await chat.SeeNoneOfAsync("Message 1.");
        await chat.ClickAsync("Show earlier messages");
        await chat.SeeAsync("Message 1.");
        await chat.SendAsync("Message 22.");
        await chat.Page.Locator("[data-state=completed]", new() { HasText = "Message 22." }).WaitForAsync();
        var shown = await chat.Page.Locator(".message p").AllInnerTextsAsync();
        Expect(shown.SequenceEqual(Enumerable.Range(1, 22).Select(number => $"Message {number}.")), $"The history is {string.Join(' ', shown)}");

        await chat.ClickAsync("New chat");
        await chat.SeeAsync("How can I help?");
        await chat.SendAsync("About my teapot");
        await chat.SeeAnswerAsync("Fine.");
        await chat.ClickAsync("Chats");
        await chat.Button("Delete About my teapot").WaitForAsync();
        await CheckAsync(chat, "chat-threads");

        chat.Page.Dialog += (_, dialog) => _ = dialog.AcceptAsync();
        await chat.ClickAsync("Delete About my teapot");
        await chat.Button("Delete About my teapot").WaitForAsync(new() { State = WaitForSelectorState.Detached });
        await chat.Page.Locator(".thread", new() { HasText = "Message 1." }).ClickAsync();
        await chat.SeeAsync("Message 22.");
        await chat.SeeNoneOfAsync("teapot");
    }

    private async Task DeleteNoteAsync()
    {
        var chat = await OpenAsync("nora");
        var note = new { fileName = "50% off?.md", content = "Likes <b>teal</b>.", description = "Colors" };
        Model.Answer(ModelServer.Call("file_memory_write", note), ModelServer.Say("Noted."));
        await chat.SendAsync("I like teal.");
        await chat.SeeAnswerAsync("Noted.");
        await chat.SeeAsync("Updating notes about you: done");
        await chat.ClickAsync("Chats");
        await chat.Page.GetByText("What the assistant remembers").ClickAsync();
        await chat.Page.Locator(".note", new() { HasText = note.content }).WaitForAsync();
        await CheckAsync(chat, "chat-notes");

        chat.Page.Dialog += (_, dialog) => _ = dialog.AcceptAsync();
        await chat.ClickAsync("Delete the note Colors");
        await chat.Page.Locator(".notes").WaitForAsync(new() { State = WaitForSelectorState.Hidden });
    }

    private async Task ResumeAsync()
    {
        var chat = await OpenAsync("rita");
        var mayFinish = new TaskCompletionSource();
        Model.Answer(WriteHalfAsync, WriteHalfAsync);
        await chat.SendAsync("Where is my parcel?");
        await chat.SeeAsync("Your parcel");
        await chat.Page.ReloadAsync();
        await chat.SeeAsync("Your parcel");

        // A message that was not sent returns to the field.
        await chat.Page.Context.SetOfflineAsync(true);
        await chat.SendAsync("Hello?");
        await chat.SeeAsync("The service cannot be reached.");
        Expect(await chat.Field.InputValueAsync() == "Hello?", "The message is lost.");
        mayFinish.SetResult();
        await chat.Page.Context.SetOfflineAsync(false);
        await chat.SeeAnswerAsync("Your parcel comes today.");

        mayFinish = new TaskCompletionSource();
        await chat.ClickAsync("Send");
        await chat.Last.And(chat.Page.Locator("[data-state=running]")).GetByText("Your parcel").WaitForAsync();
        await chat.Button("Stop").PressAsync("Enter");
        await chat.SeeAsync("Cancelled.");
        await chat.Page.Locator("article:focus").WaitForAsync();

        async Task WriteHalfAsync(HttpContext http)
        {
            await ModelServer.SendAsync(http, new() { ["content"] = "Your parcel" });
            await mayFinish.Task.WaitAsync(http.RequestAborted);
            await ModelServer.Say(" comes today.")(http);
        }
    }

    private async Task RefuseAsync()
    {
        var chat = await OpenAsync("fay");
        Model.Answer(ModelServer.Say("I see."));
        await chat.SendAsync("", Photo);
        await chat.SeePictureAsync("lamp.png");
        await chat.SendAsync("And the list.", new FilePayload { Name = "list.txt", MimeType = "text/plain", Buffer = [.. "One lamp"u8] });
        var download = await chat.Page.RunAndWaitForDownloadAsync(() => chat.ClickAsync("list.txt"));
        Expect(await File.ReadAllTextAsync((await download.PathAsync())!) == "One lamp", "The file has changed.");

        await chat.SendAsync(new string('x', 501));
        await chat.SeeAsync("Write at most 500 characters.");
        await chat.SendAsync("The bill.", new FilePayload { Name = "bill.zip", MimeType = "application/zip", Buffer = [1, 2, 3] });
        await chat.Page.GetByRole(AriaRole.Alert).GetByText("bill.zip").WaitForAsync();
        await CheckAsync(chat, "chat-files");
        await chat.ClickAsync("Remove bill.zip");

        await chat.Page.Context.ClearCookiesAsync();
        await chat.ClickAsync("Send");
        await chat.SeeAsync("You are signed out.");
    }

    private async Task AnswerQuestionsAsync()
    {
        var chat = await OpenAsync("quinn");
        Model.Answer([.. ((string[])["ask_color", "ask_return", "replace"]).Select(name => ModelServer.Call(name, new { })), ModelServer.Say("Done.")]);
        await chat.SendAsync("I want another lamp.");
        await chat.ClickAsync("Teal");
        await chat.Page.GetByLabel("Item count").FillAsync("2");
        await chat.Page.GetByLabel("Way").SelectOptionAsync(new SelectOptionValue { Index = 2 });
        await CheckAsync(chat, "chat-form");
        await chat.ClickAsync("Send answer");

        // The customer does not see the question for the staff, and the page goes on by itself after their answer.
        var inbox = App.Get<InboxClient>();
        var asked = await Wait.UntilAsync(() => inbox.GetAsync(), open => open.Any(question => question.Text == "Replace the lamp?"));
        await chat.SeeAsync("Waiting for a decision by staff.");
        await chat.SeeNoneOfAsync("Replace the lamp?");
        await inbox.AnswerAsync(asked.Single(question => question.Person == "quinn").Id, "yes");
        await chat.SeeAnswerAsync("Done.");
        var results = string.Join('\n', Model.LastRequest);
        Expect(results.Contains("Teal", StringComparison.Ordinal) && results.Contains("ItemCount = 2, Way = Voucher", StringComparison.Ordinal), results);
    }

    private async Task ConnectAccountAsync()
    {
        var chat = await OpenAsync("olga");
        Model.Answer(ModelServer.Call("read_mail", new { }), ModelServer.Say("I cannot."), ModelServer.Call("read_mail", new { }), ModelServer.Say("None."));
        await chat.SendAsync("Any mail?");
        await chat.ClickAsync("Decline");
        await chat.SeeAnswerAsync("I cannot.");

        await chat.SendAsync("Try again.");
        await chat.SeeAsync("Connect your mail account to continue.");
        await CheckAsync(chat, "chat-consent");
        var tab = await chat.Page.Context.RunAndWaitForPageAsync(() => chat.Page.GetByRole(AriaRole.Link, new() { Name = "Connect account" }).ClickAsync());
        await tab.GetByText("Your mail account is connected.").WaitForAsync();
        await tab.CloseAsync();

        await chat.SeeAnswerAsync("None.");
        var results = string.Join('\n', Model.LastRequest);
        Expect(results.Contains("has declined", StringComparison.Ordinal) && results.Contains("No new mail.", StringComparison.Ordinal), results);
    }

    private async Task ApproveAsync()
    {
        var chat = await OpenAsync("abe");
        Model.Answer(ModelServer.Call("refund", new { amount = 500 }), ModelServer.Say("It is on its way."));
        await chat.SendAsync("I want my money back.");
        await chat.Page.GetByLabel("Amount").FillAsync("50");
        await chat.Page.Keyboard.PressAsync("Enter");
        await CheckAsync(chat, "chat-approval");
        await chat.ClickAsync("Approve");
        await chat.SeeAnswerAsync("It is on its way.");

        Model.Answer(ModelServer.Call("refund", new { amount = 70 }), ModelServer.Say("As you wish."));
        await chat.SendAsync("And for the teapot?");
        await chat.Page.GetByLabel("Reason").FillAsync("I keep the teapot.");
        await chat.ClickAsync("Decline");
        await chat.SeeAnswerAsync("As you wish.");
        await chat.SeeAsync("refund: declined");
        Expect(App.Refunds is [50], $"The refunds are {string.Join(", ", App.Refunds)}.");
        Expect(Model.LastRequest.Last().Contains("I keep the teapot.", StringComparison.Ordinal), "The model did not get the reason.");
    }

    private async Task UseTokenAsync()
    {
        var chat = await OpenAsync(person: null);
        await chat.SeeAsync("Wie kann ich helfen?");
        Model.Answer(ModelServer.Say("Schön."));
        await chat.SendAsync("Hallo", Photo);
        await chat.SeeAnswerAsync("Schön.");
        await chat.SeePictureAsync("lamp.png");
        await chat.SendAsync(new string('x', 501));
        await chat.SeeAsync("Das ist zu lang.");

        // The refused message disappears with the next frame.
        await Wait.UntilAsync(() => chat.Page.Locator(".message").CountAsync(), count => count == 1);
        var color = await chat.Page.Locator(".message").EvaluateAsync<string>("message => getComputedStyle(message).backgroundColor");
        Expect(color == "rgb(0, 110, 90)" && !await chat.Button("Chats").IsVisibleAsync(), $"The color is {color}, or the only thread has a list.");
        await CheckAsync(chat, "chat-themed");
    }

    /// <summary>Opens the chat in a new window. Without a person, it opens the other site.</summary>
    private async Task<ChatWindow> OpenAsync(string? person)
    {
        if (_app is null) await (_app = new ChatApplication()).StartAsync();

        await visitor.StartAnewAsync();
        var chat = new ChatWindow(visitor.Page);
        if (person is not null) await chat.Page.Context.AddCookiesAsync([new Cookie { Name = "person", Value = person, Url = App.Url.ToString() }]);
        await visitor.GoToAsync(person is null ? App.OtherSite : App.Url);
        return chat;
    }

    private async Task CheckAsync(ChatWindow chat, string name)
    {
        Expect(chat.Faults.Count == 0, string.Join('\n', chat.Faults));
        await Visitor.CheckAsync(chat.Page, pictures, name);

        // The check itself adds styles, which the page's policy refuses.
        chat.Faults.Clear();
    }
}
