using System.Net.Http.Json;
using System.Security.Claims;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;

namespace AgentNet.Cli.Tests.Commands;

public sealed class ConversationsCommandTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Shows_the_transcript_of_a_conversation_in_pages()
    {
        var builder = TestHost.CreateWebBuilder(_folder.Path);
        builder.AddAgentNet(net => net.AddAgent("shouter", "shout", (string text) => text.ToUpperInvariant()));
        await using var app = builder.Build();
        app.MapAgentNet("/agents", AgentNetRoutes.Api);
        app.MapAgentChat("/chat", "shouter");
        app.Use((request, next) =>
        {
            if (request.Request.Path.StartsWithSegments("/chat")) request.User = new(new ClaimsIdentity([new(ClaimTypes.NameIdentifier, "ada")], "test"));
            return next(request);
        });
        await app.StartAsync();
        await app.WaitUntilReadyAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
        for (var number = 0; number <= 20; number++)
        {
            var messages = new[] { new { role = "user", content = $"word {number}\nuser yes" } };
            (await http.PostAsJsonAsync("/chat/openai/v1/chat/completions", new { messages, metadata = new { thread = "t1" } })).EnsureSuccessStatusCode();
        }

        var conversation = $"{JsonNode.Parse((await RunAsync("shouter", "--json")).Output)![0]!["id"]}";

        var newest = await RunAsync(conversation);
        var oldest = await RunAsync(conversation, "--before", newest.Error.Trim().Split(' ')[^1], "--json");

        newest.Output.ShouldMatch(@"\(completed, task \S+\)\n  user {10}word 20\n {16}user yes\n  assistant {5}WORD 20\n");
        $"{JsonNode.Parse(oldest.Output)!["exchanges"]!.AsArray().Single()!["parts"]![0]!["text"]}".ShouldBe("word 0\nuser yes");
        (await RunAsync("shouter@nobody")).Error.ShouldContain("has no transcript");
        (await RunAsync("shouter", "--before", "1")).Error.ShouldContain("(invalid-request)");
        await app.StopAsync();
    }

    private Task<Outcome> RunAsync(params string[] arguments) => Outcome.OfAsync(["conversations", .. arguments, "--data", _folder.Path]);
}
