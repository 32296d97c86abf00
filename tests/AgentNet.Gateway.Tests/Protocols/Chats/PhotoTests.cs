using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using static AgentNet.Gateway.Tests.Chats.ChatPage;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>Large requests on their way from a page to the server of a model. No other test runs meanwhile, since all allocations are counted.</summary>
[CollectionDefinition(nameof(PhotoTests), DisableParallelization = true)]
[Collection(nameof(PhotoTests))]
[NotUnder(Profile.Tenant, "These tests concern the node, and their users have no tenant.")]
public sealed class PhotoTests : IDisposable
{
    private const string Completion = """{"id":"1","created":1,"model":"m","choices":[{"index":0,"delta":{"content":"Lamp"},"finish_reason":"stop"}]}""";
    private const string Delta = """{"type":"response.output_text.delta","item_id":"1","output_index":0,"content_index":0,"delta":"Lamp"}""";
    private const string Completed = """{"type":"response.completed","response":{"id":"1","created_at":1,"status":"completed","model":"m","output":[]}}""";

    private readonly TemporaryFolder _folder = new();
    private readonly MemoryStream _received = new(capacity: 6_000_000);

    public void Dispose()
    {
        _folder.Dispose();
        _received.Dispose();
    }

    [Theory]
    [InlineData("chat-completions")]
    [InlineData("responses")]
    public async Task A_photo_reaches_the_model_unchanged_and_allocates_at_most_ten_times_its_size(string modelProtocol)
    {
        await using var model = await StartModelAsync();
        await using var app = await StartAsync(model, ("Models:default:Protocol", modelProtocol));
        var photo = new byte[4_000_001];
        new Random(1).NextBytes(photo);
        var url = $"data:image/png;base64,{Convert.ToBase64String(photo)}";

        foreach (var protocol in (string[])[AgUi, AiSdk, ChatPage.OpenAI])
        {
            var page = new ChatPage(app.Urls.First(), "/chat", "alice", NewKey());
            (await page.SayAsync("Hello", "first", protocol)).Text.ShouldBe("Lamp");
            using var body = JsonOf(JsonSerializer.SerializeToUtf8Bytes(page.BodyWithFile(protocol, url)));
            var before = GC.GetTotalAllocatedBytes(precise: true);

            (await page.PostAsync(protocol, body)).Text.ShouldBe("Lamp");

            (GC.GetTotalAllocatedBytes(precise: true) - before).ShouldBeLessThan(10L * photo.Length, protocol);
            System.Text.Encoding.UTF8.GetString(_received.ToArray()).Contains($"base64,{url.Split(',')[1]}\"", StringComparison.Ordinal).ShouldBeTrue(protocol);
        }

        await app.StopAsync();
    }

    [Fact]
    public async Task Large_requests_wait_for_memory_or_are_refused_while_small_ones_go_on()
    {
        await using var model = await StartModelAsync();
        await using var app = await StartAsync(model, ("Gateway:MaxBytesInFlight", "150000"));
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
        var task = new { id = "first", capability = "wait", input = new string('x', 100_000) };
        var first = http.PostAsJsonAsync("/v1/tasks?wait=60", task);
        await Wait.UntilAsync(() => http.GetAsync("/v1/tasks/first"), found => found.IsSuccessStatusCode);

        // Four of them may wait.
        var others = Enumerable.Range(0, 12).Select(number => http.PostAsJsonAsync("/v1/tasks", task with { id = $"{number}" })).ToList();
        await Wait.UntilAsync(() => others.Count(other => other.IsCompleted) >= 8);
        var refused = await await Task.WhenAny(others);

        (await refused.Content.ReadAsStringAsync()).ShouldContain("node-busy");
        (refused.StatusCode, refused.Headers.RetryAfter?.Delta).ShouldBe((HttpStatusCode.ServiceUnavailable, TimeSpan.FromSeconds(5)));
        (await http.PostAsJsonAsync("/v1/signals/go/first", "now")).EnsureSuccessStatusCode();
        (await first).EnsureSuccessStatusCode();
        (await Task.WhenAll(others)).CountBy(response => response.StatusCode)
            .ShouldBe([new(HttpStatusCode.Created, 4), new(HttpStatusCode.ServiceUnavailable, 8)], ignoreOrder: true);
        using var larger = JsonOf(JsonSerializer.SerializeToUtf8Bytes(task with { id = "larger", input = new string('x', 200_000) }));
        (await http.PostAsync("/v1/tasks", larger)).StatusCode.ShouldBe(HttpStatusCode.Created);
        await app.StopAsync();
    }

    private static ByteArrayContent JsonOf(byte[] json) => new(json) { Headers = { ContentType = new MediaTypeHeaderValue("application/json") } };

    private async Task<WebApplication> StartModelAsync()
    {
        var model = TestHost.CreateWebBuilder(_folder.Path).Build();
        model.MapPost("/v1/{*path}", async (string path, HttpRequest request) =>
        {
            _received.SetLength(0);
            await request.Body.CopyToAsync(_received);
            var (first, last) = path == "responses" ? (Delta, Completed) : (Completion, "[DONE]");
            return Results.Text($"data: {first}\n\ndata: {last}\n\n", "text/event-stream");
        });
        await model.StartAsync();
        return model;
    }

    private async Task<WebApplication> StartAsync(WebApplication model, (string Key, string Value) setting)
    {
        var builder = TestHost.CreateWebBuilder(
            _folder.Path, setting, ("Models:default:Endpoint", $"{model.Urls.First()}/v1"), ("Models:default:Name", "m"),
            ("Models:default:ContextTokens", "128000"), ("Models:default:ApiKeyVariable", "NO_KEY"), ("Agents:support:Instructions", "Help."));
        HeaderSignIn.AddTo(builder.Services);
        builder.AddAgentNet(net => net.AddConfiguredAgents().AddAgent("waiter", "wait", async (string text, TaskContext task) =>
        {
            await task.WaitForAsync("go", task.TaskId);
            return text.Length;
        }));
        var app = builder.Build();
        app.MapAgentNet("", AgentNetRoutes.Api);
        app.MapAgentChat("/chat", "support");
        await app.StartNodeAsync();
        await app.UntilReadyAsync();
        return app;
    }
}
