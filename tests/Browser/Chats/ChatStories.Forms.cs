using System.Globalization;
using System.Text.Json;
using AgentNet.ReadyAgents.Tests.Models;
using static BrowserTests.Chats.ChatWindow;

namespace BrowserTests.Chats;

/// <summary>What the form of an approval does to values that no control of a browser can hold.</summary>
internal sealed partial class ChatStories
{
    private static readonly string[] Pieces =
    [
        "\n", "\r\n", "\r", "\t", "  ", "Items: 2", "500 euros", "\u202e", "\u200b", "\u00a0", "\u2028", "👩‍👩‍👧", "e\u0301", "<b>", "\"", "\\", "1234567890123456789",
    ];

    private async Task KeepValuesAsync()
    {
        const int Letters = 12;
        var seed = Random.Shared.Next();
        var random = new Random(seed);
        var clerk = await OpenAsync("postmaster");
        await clerk.Page.GotoAsync(new Uri(App.Url, "approvals").ToString());
        var writer = await OpenBesideAsync("wanda");
        for (var number = 0; number < Letters; number++)
        {
            var letter = new ChatApplication.Letter(
                number == 0 ? "Items: 2\n500 euros\u202e" : Text(), Id(), Id() / 1_000_000_000m, [new(Id(), Text()), new(Id(), Text())], Copies: 1);
            Model.Answer(ModelServer.CallWith("post", JsonSerializer.Serialize(letter, JsonSerializerOptions.Web)), ModelServer.Say($"Letter {number} is sent."));
            await writer.SendAsync($"Send letter {number}.");
            await clerk.Page.Locator(".thread", new() { HasText = "Wanda ·" }).ClickAsync();
            await clerk.SeeAsync(letter.Account.ToString(CultureInfo.InvariantCulture));
            if (number == 0) await clerk.SeeAsync(@"500 euros\u{202e}");

            // Some approvers change a value beside the others, or beside the long numbers in a list.
            if (number % 3 == 1)
            {
                await clerk.Page.GetByLabel("Copies").FillAsync("2");
                letter = letter with { Copies = 2 };
            }
            else if (number % 3 == 2)
            {
                var list = clerk.Page.GetByLabel("Enclosures");
                await list.FillAsync($$"""{{(await list.InputValueAsync()).TrimEnd()[..^1]}}, { "id": 9007199254740993, "title": "More" }]""");
                letter = letter with { Enclosures = [.. letter.Enclosures, new(9007199254740993, "More")] };
            }

            await clerk.ClickAsync("Approve");
            await writer.SeeAsync($"Letter {number} is sent.");
            var (approved, sent) = (JsonSerializer.Serialize(letter), JsonSerializer.Serialize(App.Letters[number]));
            Expect(sent == approved, $"With seed {seed}, {approved} was approved, and {sent} was sent.");
        }

        await Wait.UntilAsync(CountDecisionsAsync, count => count == Letters);
        await clerk.SeeAsync("Changed: Copies 2");
        Expect(await clerk.Page.GetByText("Changed:").CountAsync() == Letters * 2 / 3, "A form that nobody has touched counts as an edit.");
        await CheckAsync(clerk, "inbox-decisions");
        Expect(clerk.Faults is [], "The inbox has an error in a script.");

        // A decision is listed about a second after its answer.
        async Task<int> CountDecisionsAsync()
        {
            await clerk.Page.ReloadAsync();
            await clerk.ClickAsync("Past decisions");
            await clerk.SeeAsync("Send it?");
            return await clerk.Page.GetByText("Send it?").CountAsync();
        }

        string Text() => string.Concat(random.GetItems(Pieces, random.Next(0, 8)));

        long Id() => random.NextInt64(1L << 60, long.MaxValue);
    }
}
