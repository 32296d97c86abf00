using AgentNet.Agents;
using AgentNet.People;
using AgentNet.ReadyAgents.Tests.Models;
using static BrowserTests.Chats.ChatWindow;

namespace BrowserTests.Chats;

/// <summary>Answers that do not simply end, or that no customer has asked for.</summary>
internal sealed partial class ChatStories
{
    private async Task TryAgainAsync()
    {
        var chat = await OpenAsync("eve");
        Model.Answer(ModelServer.Call("find_order", new { }), ModelServer.Call("find_parcel", new { }), ModelServer.Refuse(401));
        await chat.SendAsync("Where is my lamp?", Photo);
        await chat.Page.Locator("[data-state=failed] .error", new() { HasText = "find_order" }).WaitForAsync();
        await chat.Page.ReloadAsync();
        await chat.SeeAsync("find_parcel: failed");
        await CheckAsync(chat, "chat-failed");

        Model.Answer(ModelServer.Say("On its way."));
        await chat.ClickAsync("Try again");
        await chat.SeeAnswerAsync("On its way.");
        await chat.SeeAsync("An earlier answer has done this");

        Model.Answer(ModelServer.Say("Almost there."));
        await chat.ClickAsync("Regenerate");
        await chat.SeeAnswerAsync("Almost there.");

        Model.Answer(ModelServer.SayTooMuch("It began in"), ModelServer.Say("Leeds."));
        await chat.ClickAsync("Edit");
        await chat.SendAsync("Where is my teapot?");
        await chat.SeeAnswerAsync("It began in");
        await chat.SeePictureAsync("lamp.png");
        await chat.SeeNoneOfAsync("Where is my lamp?", "On its way.", "Almost there.");
        Expect(!Model.LastRequest.Any(message => message.Contains("my lamp", StringComparison.Ordinal)), "The model still has the old message.");

        await chat.SeeAsync("The answer has reached its maximum length.");
        await chat.ClickAsync("Continue");
        await chat.SeeAnswerAsync("Leeds.");

        chat = await OpenAsync("capped");
        await chat.SendAsync("Hello");
        await chat.SeeAsync("The request is larger than the limit 'daily' allows");
    }

    private async Task WriteFirstAsync()
    {
        var chat = await OpenAsync(person: null);
        await chat.Page.Locator("article, .empty:text('Wie kann ich helfen?')").First.WaitForAsync();
        Model.Answer(ModelServer.Say("Your claim is settled."));
        using (CurrentPerson.Use("anna"))
        {
            await App.Get<ThreadClient>().PostAsync("support@main", "received", "We have your claim.", newThreadTitle: "Your claim");
            await chat.SeeAnswerAsync("We have your claim.");
            await App.Get<ThreadClient>().InstructAsync("support@main", "settled", "Say that it is settled. Do not mention the fraud check.");
            await chat.SeeAnswerAsync("Your claim is settled.");
        }

        await chat.SeeNoneOfAsync("fraud", "Regenerate");
    }

    private async Task WaitForModelAsync()
    {
        var chat = await OpenAsync("otto");
        Model.Answer(ModelServer.Refuse(503));
        await chat.SendAsync("Anyone there?");
        await chat.SeeAsync("Your message is kept");
        await chat.Page.ReloadAsync();
        await chat.SeeAsync("Your message is kept");

        Model.Answer(ModelServer.Say("Yes, again."));
        await chat.SeeAnswerAsync("Yes, again.");
    }
}
