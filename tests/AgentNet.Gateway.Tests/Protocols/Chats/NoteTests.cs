using System.Text.Json;
using AgentNet.Agents;
using Microsoft.Extensions.DependencyInjection;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

public sealed class NoteTests(NoteApplication app) : IClassFixture<NoteApplication>
{
    private const string Fact = "Allergic to walnuts since childhood.";

    [Fact]
    public async Task A_fact_is_known_in_other_threads_of_that_person_only_until_they_are_forgotten()
    {
        var (ada, ben) = (app.Open(), app.Open());
        await WriteAsync(ada, "diet.md", Fact, "What the user cannot eat");
        await WriteAsync(ben, "pets.md", "Has a tortoise.");
        await ada.CallAsync(HttpMethod.Delete, $"threads/{ada.Thread}");

        (await GetRequestAsync(Another(ada)))[1].ShouldEndWith("- diet.md: What the user cannot eat");
        (await ReadAsync(Another(ada), "diet.md")).ShouldBe(Fact);
        (await GetRequestAsync(ben)).ShouldNotContain(text => text.Contains("diet.md"));
        (await ReadAsync(ben, "diet.md")).ShouldContain("not found");

        await app.Services.GetRequiredService<ConversationClient>().ForgetPersonAsync(ada.User!);

        (await ListAsync(ada)).ShouldBeEmpty();
        (await GetRequestAsync(Another(ada))).Length.ShouldBe(2);
        (await ReadAsync(Another(ada), "diet.md")).ShouldContain("not found");
        (await ListAsync(ben)).ShouldBe(["pets.md: Has a tortoise."]);
    }

    [Fact]
    public async Task A_person_lists_and_deletes_only_their_own_notes()
    {
        var (ada, ben) = (app.Open(), app.Open());
        await WriteAsync(ada, "50% grün?.md", Fact);
        await WriteAsync(ada, "pets.md", "Has a tortoise.");
        var path = $"notes/{Uri.EscapeDataString("50% grün?.md")}";

        (await ben.CallAsync(HttpMethod.Delete, path)).Status.ShouldBe(204);
        (await ben.CallAsync(HttpMethod.Delete, "notes")).Status.ShouldBe(204);
        (await (ada with { User = null }).CallAsync(HttpMethod.Get, "notes")).Refusal.ShouldEndWith("person-required");
        (await ListAsync(ada)).ShouldBe([$"50% grün?.md: {Fact}", "pets.md: Has a tortoise."]);

        await ada.CallAsync(HttpMethod.Delete, path);
        (await GetRequestAsync(ada))[1].ShouldEndWith("]\n- pets.md");
        await ada.CallAsync(HttpMethod.Delete, "notes");
        (await ListAsync(ada)).ShouldBeEmpty();
    }

    [Fact]
    public async Task Threads_that_write_at_once_lose_nothing()
    {
        var ada = app.Open();
        var numbers = Enumerable.Range(0, 8).ToList();

        await Task.WhenAll(numbers.Select(number => WriteAsync(Another(ada), $"{number}.md", "end")));
        await Task.WhenAll(numbers.Select(number =>
            CallAsync(Another(ada), "replace", new { fileName = "0.md", oldString = "end", newString = $"<{number}> end" })));
        var answers = await Task.WhenAll(numbers.Select(number => WriteAsync(Another(ada), "same.md", $"Version {number}")));

        var notes = await ListAsync(ada);
        notes.Count.ShouldBe(9);
        numbers.ShouldAllBe(number => notes[0].Contains($"<{number}>"));
        answers.Count(answer => answer.Contains("text that you have not read")).ShouldBe(7);
    }

    [Fact]
    public async Task A_model_overwrites_only_what_it_has_seen()
    {
        var first = app.Open();
        var second = Another(first);
        await WriteAsync(first, "diet.md", "Likes tea.");
        await ReadAsync(second, "diet.md");
        await WriteAsync(first, "diet.md", Fact);

        (await WriteAsync(second, "DIET.md", "Likes coffee.")).ShouldContain("text that you have not read");
        (await ReadAsync(second, "diet.md")).ShouldBe(Fact);
        await WriteAsync(second, "diet.md", "Likes coffee, but no walnuts.");

        (await ListAsync(first)).ShouldBe(["diet.md: Likes coffee, but no walnuts."]);
    }

    [Fact]
    public async Task A_request_begins_like_the_one_before_and_the_instructions_are_the_same_for_all()
    {
        var ada = app.Open();
        await WriteAsync(ada, "diet.md", Fact, "Diet");
        var before = await GetRequestAsync(ada);
        await CallAsync(Another(ada), "replace", new { fileName = "diet.md", oldString = "walnuts", newString = "peanuts" });

        var after = await GetRequestAsync(ada);

        after.Take(before.Length).ShouldBe(before);
        after.Count(text => text.Contains("Your notes")).ShouldBe(1);
        after[0].ShouldStartWith("You help customers.");
        (await GetRequestAsync(app.Open()))[0].ShouldBe(after[0]);
    }

    [Theory]
    [InlineData("a.md", 4001, 0, "at most 4000")]
    [InlineData("a.md", 9000, 0, "at most 4000")]
    [InlineData("a.md", 1, 151, "at most 4000")]
    [InlineData("a\nb.md", 1, 0, "on one line")]
    [InlineData("../a.md", 1, 0, "..")]
    [InlineData("memories.md", 1, 0, "reserved")]
    public async Task The_model_learns_why_a_note_is_refused(string name, int length, int descriptionLength, string reason)
    {
        var ada = app.Open();

        (await WriteAsync(ada, name, new string('a', length), new string('b', descriptionLength))).ShouldContain(reason);

        (await ListAsync(ada)).ShouldBeEmpty();
    }

    private static ChatPage Another(ChatPage page) => page with { Thread = NewKey() };

    private static async Task<string> CallAsync(ChatPage page, string tool, object arguments) =>
        (await page.SayAsync($"file_memory_{tool} {JsonSerializer.Serialize(arguments)}", NewKey())).Text;

    private static Task<string> WriteAsync(ChatPage page, string fileName, string content, string description = "") =>
        CallAsync(page, "write", new { fileName, content, description });

    private static Task<string> ReadAsync(ChatPage page, string fileName) => CallAsync(page, "read", new { fileName });

    private static async Task<List<string>> ListAsync(ChatPage page) =>
        [.. (await page.CallAsync(HttpMethod.Get, "notes")).Json["notes"]!.AsArray().Select(note => $"{note!["name"]}: {note["text"]}")];

    private async Task<string[]> GetRequestAsync(ChatPage page)
    {
        var key = NewKey();
        await page.SayAsync(key, key);
        return app.Requests[key];
    }
}
