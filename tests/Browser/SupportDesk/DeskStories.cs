using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.AspNetCore.Http;
using Microsoft.Playwright;
using static BrowserTests.Chats.ChatWindow;

namespace BrowserTests.SupportDesk;

/// <summary>What customers and the staff do with the sample SupportDesk.</summary>
/// <param name="pictures">The folder for the picture of the guide; null for none.</param>
internal sealed class DeskStories(Visitor visitor, string? pictures)
{
    private const string Lamp = """
        <svg width="300" height="220" viewBox="0 0 150 110">
          <path d="M0 0h150v110H0z" fill="#f6ead7"/><path d="M0 94h150v16H0z" fill="#c99a6b"/>
          <path d="M72 52h6v38h-6zM57 88h36v7H57z" fill="#3d4252"/><path d="M58 14h34l14 42H44z" fill="#2f8f83"/>
          <path d="M80 14l-7 13 10 8-9 11 4 10" fill="none" stroke="#f6ead7" stroke-width="2.5"/>
        </svg>
        """;

    public List<(string Name, Func<Task> Story)> All =>
    [
        ("the support desk works without a model", UseDemoAsync),
        ("the support desk outlives a reload and its agent's node", KillAgentNodeAsync),
    ];

    private async Task UseDemoAsync()
    {
        await using var nodes = new DeskNodes();
        var node = await nodes.StartAsync("n1");
        await visitor.StartAnewAsync();
        var photo = await DrawPhotoAsync();
        var ada = await DeskWindow.SignInAsync(visitor.Page, node, "Ada");
        var sam = await DeskWindow.SignInAsync(await visitor.OpenWindowAsync(), node, "Sam");
        await ada.SeeAsync("a script answers");

        await ada.Page.GetByLabel("Item").FillAsync("Reading chair");
        await ada.ClickAsync("Order");
        await sam.ReloadUntilAsync("Order 3, Reading chair");
        await sam.ClickAsync("Ship");
        await ada.ReloadUntilAsync("On its way as parcel P-0003.");
        await ada.SendAsync("Where are my orders?");
        await ada.SeeAnswerAsync("Let me look that up.", "Order 1, Desk lamp: Delivered on Monday.\nOrder 3, Reading chair: On its way as parcel P-0003.");

        await ada.SendAsync("Please refund order 1. The shade is cracked.", photo);
        await ada.SeeAsync("Waiting for a decision");
        await ada.SeePictureAsync("lamp.png");
        if (pictures is not null)
        {
            await ada.Page.SetViewportSizeAsync(1060, 760);
            await ada.Page.Mouse.ClickAsync(0, 0);
            await visitor.TakePictureAsync(Path.Combine(pictures, "support-desk.png"));
        }

        await sam.OpenQuestionAsync("Refund order 1, Desk lamp?");
        await sam.SeePictureAsync("lamp.png");
        Expect(ada.Faults.Count == 0, string.Join('\n', ada.Faults));
        var violations = (await Task.WhenAll(Accessibility.CheckAsync(ada.Page), Accessibility.CheckAsync(sam.Page))).SelectMany(found => found).ToList();
        await ada.SendAsync("Thank you.");
        await ada.SeeAsync("it is broken.”");
        await sam.ClickAsync("Approve");
        await ada.SeeAsync("Our staff have approved, and order 1 is refunded.");
        await ada.Button("Stop").First.WaitForAsync(new() { State = WaitForSelectorState.Detached });

        // Both pages show the markup as text. Stopping the answer also withdraws its question.
        await ada.SendAsync("Refund order 3 <b>now</b>");
        await ada.SeeAsync("Refund order 3 <b>now</b>");
        await sam.SeeAsync("Refund order 3 <b>now</b>");
        await ada.ClickAsync("Stop");
        await ada.SeeAsync("Cancelled.");
        await sam.SeeAsync("No questions are waiting for you.");

        await ada.SendAsync("Here is the bill.", new FilePayload { Name = "bill.zip", MimeType = "application/zip", Buffer = [1, 2, 3] });
        await ada.Page.GetByRole(AriaRole.Alert).GetByText("bill.zip").WaitForAsync();
        await ada.ClickAsync("Remove bill.zip");
        await ada.SendAsync("Hello");
        await ada.Page.Locator("article:last-child", new() { HasText = "Hello" }).GetByText("I am").WaitForAsync();
        await ada.ClickAsync("Stop");
        await ada.Page.Locator("article:last-child", new() { HasText = "Cancelled." }).WaitForAsync();
        Expect(violations.Count == 0, string.Join('\n', violations));
    }

    private async Task KillAgentNodeAsync()
    {
        const string Half = "Your money for the lamp is";
        await using var model = new ModelServer();
        await using var nodes = new DeskNodes();
        string[] settings = [$"--Models:default:Endpoint={model.Url}", "--Models:default:Name=small"];

        // The first node creates the shop's tables and the key of cookies.
        Dictionary<string, Uri> addresses = new() { ["n1"] = await nodes.StartAsync("n1", settings) };
        var others = await Task.WhenAll(nodes.StartAsync("n2", settings), nodes.StartAsync("n3", settings));
        addresses["n2"] = others[0];
        addresses["n3"] = others[1];

        await visitor.StartAnewAsync();
        var photo = await DrawPhotoAsync();
        var ada = await DeskWindow.SignInAsync(visitor.Page, addresses["n1"], "Ada");
        var bob = await DeskWindow.SignInAsync(await visitor.OpenWindowAsync(), addresses["n2"], "Bob");
        var sam = await DeskWindow.SignInAsync(await visitor.OpenWindowAsync(), addresses["n3"], "Sam");
        await ada.SeeNoneOfAsync("a script answers");

        model.Answer(ModelServer.Call("refund", new { orderId = 1, reason = "Bob says so." }), ModelServer.Say("Your order is the teapot."));
        await bob.SendAsync("Give me the money for order 1.");
        await bob.SeeAnswerAsync("Your order is the teapot.");
        Expect(model.LastRequest.Last().StartsWith("tool: You have no order 1", StringComparison.Ordinal), "Bob has reached Ada's order.");

        // The first answer after the refund never ends, and the second has other words.
        var writer = new TaskCompletionSource<string>();
        var mayFinish = new TaskCompletionSource();
        var refund = ModelServer.Call("refund", new { orderId = 1, reason = "Cracked." }, "One moment.");
        model.Answer(refund, WriteHalfAsync, WriteAgainAsync);
        await ada.SendAsync("The shade is cracked.", photo);
        await sam.OpenQuestionAsync("Refund order 1, Desk lamp?");
        await sam.ClickAsync("Approve");
        await ada.SeeAsync(Half);

        // Each cookie must be valid on the other nodes too.
        var doomed = await writer.Task;
        var survivors = addresses.Where(node => node.Key != doomed).Select(node => node.Value).ToList();
        await ada.Page.GotoAsync(survivors[0].ToString());
        await bob.Page.GotoAsync(survivors[1].ToString());
        await ada.Page.ReloadAsync();
        await ada.SeeAsync(Half);
        nodes.Kill(doomed);

        // The transcript would hide a fault of the stream, so the page is checked before the answer ends.
        await ada.SeeAsync("It is");
        await ada.SeeNoneOfAsync(Half);
        mayFinish.SetResult();
        await ada.SeeAnswerAsync("One moment.", "It is refunded.");
        await ada.ReloadUntilAsync("Refunded.");
        await ada.SeeAnswerAsync("One moment.", "It is refunded.");
        Expect(nodes.Query("SELECT group_concat(OrderId) FROM Payouts") is "1", "There was not exactly one refund.");
        await sam.Page.GotoAsync(new Uri(survivors[0], "staff").ToString());
        await sam.SeeAsync("No questions are waiting for you.");

        await bob.Page.ReloadAsync();
        await bob.SeeAnswerAsync("Your order is the teapot.");
        await bob.SeeNoneOfAsync("lamp", "cracked", "It is refunded", "staff have approved", "<img");
        await ada.SeeNoneOfAsync("eapot", "Give me the money");
        Expect(!model.LastRequest.Any(message => message.Contains("teapot", StringComparison.Ordinal)), "Ada's model has read Bob's chat.");

        var file = new Uri((await ada.Page.Locator("article img").GetAttributeAsync("src"))!).AbsolutePath;
        var exchange = $"{file.Split("/files/")[0]}/exchanges/{await ada.Last.GetAttributeAsync("id")}";
        foreach (var path in new[] { exchange, $"{exchange}/stream?format=ai-sdk", file })
        {
            const string Status = "path => fetch(path).then(response => response.status)";
            var statuses = (await ada.Page.EvaluateAsync<int>(Status, path), await bob.Page.EvaluateAsync<int>(Status, path));
            Expect(statuses == (200, 404), $"Ada and Bob get {statuses} for {path}.");
        }

        async Task WriteHalfAsync(HttpContext http)
        {
            writer.SetResult(http.Request.Headers.Authorization.ToString()["Bearer ".Length..]);
            await ModelServer.SendAsync(http, new() { ["content"] = Half });
            await ModelServer.Hang(http);
        }

        async Task WriteAgainAsync(HttpContext http)
        {
            await ModelServer.SendAsync(http, new() { ["content"] = "It is" });
            await mayFinish.Task.WaitAsync(http.RequestAborted);
            await ModelServer.Say(" refunded.")(http);
        }
    }

    private async Task<FilePayload> DrawPhotoAsync()
    {
        await visitor.Page.SetContentAsync(Lamp);
        return new FilePayload { Name = "lamp.png", MimeType = "image/png", Buffer = await visitor.Page.Locator("svg").ScreenshotAsync() };
    }
}
