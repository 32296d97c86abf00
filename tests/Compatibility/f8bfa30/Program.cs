// A program for release 0.2a, which its clients use over HTTP. It must keep working as it is.
using System.Text.Json.Nodes;
using AgentNet;
using Microsoft.Extensions.AI;
using static ScriptedModel;

var model = new ScriptedModel(async prompt => (prompt.Said[^1], prompt.Results) switch
{
    ("Greet Ada.", []) => Call("greet", new() { ["name"] = "Ada" }),
    ("Greet Ada.", [var greeting]) => Say(greeting.Contains("Hello, Ada!") ? "Ada was greeted." : greeting),
    _ => Say(string.Join(", ", prompt.Said)),
});

var builder = WebApplication.CreateBuilder(args);
builder.Configuration["AgentNet:Tasks:RetryDelay"] = "00:00:00.010";
builder.AddAgentNet(net => net.AddAgent<Shop>().AddAgent(model.AsAIAgent(name: "writer"), tools: "greet"));

var app = builder.Build();
app.MapAgentNet();
await app.StartAsync();
await app.WaitUntilReadyAsync();

using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
var checks = new Checks();
checks.Add("A capability takes and returns records.", """{"text":"Hello, Ada!"}""", async () =>
    (await RunAsync(new { capability = "greet", input = new { name = "Ada" } }))["result"]!.ToJsonString());
checks.Add("An input that does not fit is refused.", "schema-violation", async () =>
    $"{(await RunAsync(new { capability = "greet", input = 17 }))["code"]}");
checks.Add("The same id is the same task, and other content under it is refused.", "1 1 duplicate-id", async () =>
{
    var first = await RunAsync(new { capability = "count", id = "once", input = "a" });
    var again = await RunAsync(new { capability = "count", id = "once", input = "a" });
    var other = await RunAsync(new { capability = "count", id = "once", input = "b" });
    return $"{first["result"]} {again["result"]} {other["code"]}";
});
checks.Add("A retry skips the finished steps.", "charged 1 in attempt 2", () => AskAsync("charge", "17"));
checks.Add("A task fails when its retries are used up.", "failed after 3", async () =>
{
    var task = await RunAsync(new { capability = "break", input = "17", maxRetries = 2 });
    return $"{task["state"]} after {task["attempt"]}";
});
checks.Add("A permanent failure of a call reaches its caller.", "refused 1", () => AskAsync("order", "17"));
checks.Add("Agents use calls, messages and shared state.", "Hello, Bob! pong 1", () => AskAsync("report", "Bob"));
checks.Add("A question waits in the inbox for its answer.", "refunded", async () =>
{
    var refund = AskAsync("refund", "17");
    var inbox = await Checks.UntilAsync(() => http.GetFromJsonAsync<JsonArray>("/v1/inbox"), open => open!.Count > 0);
    await http.PostAsJsonAsync($"/v1/inbox/{Uri.EscapeDataString($"{inbox![0]!["id"]}")}", new { answer = "yes" });
    return await refund;
});
checks.Add("A model uses a capability as its tool.", "Ada was greeted.", () => AskAsync("writer", "Greet Ada."));
checks.Add("A conversation remembers its turns.", "one, two", async () =>
{
    await RunAsync(new { capability = "writer", agent = "writer@alice", input = "one" });
    return $"{(await RunAsync(new { capability = "writer", agent = "writer@alice", input = "two" }))["result"]}";
});
return await checks.CountBrokenAsync();

async Task<JsonNode> RunAsync(object task) =>
    (await (await http.PostAsJsonAsync("/v1/tasks?wait=true", task)).Content.ReadFromJsonAsync<JsonNode>())!;

async Task<string> AskAsync(string capability, string input)
{
    var task = await RunAsync(new { capability, input });
    return $"{task["result"] ?? task}";
}

record Person(string Name);

record Greeting(string Text);

[Agent("shop")]
class Shop
{
    private static int _counts, _charges, _refusals;

    [Capability("greet", Description = "Greets a person by name.")]
    public Greeting Greet(Person person) => new($"Hello, {person.Name}!");

    [Capability("count")]
    public int Count(string text) => Interlocked.Increment(ref _counts);

    [Capability("charge")]
    public async Task<string> ChargeAsync(string order, TaskContext context)
    {
        await context.Steps.OnceAsync("charge", async () => ++_charges);
        return context.Attempt == 1 ? throw new IOException("Busy.") : $"charged {_charges} in attempt {context.Attempt}";
    }

    [Capability("break")]
    public string Break(string order) => throw new IOException("Broken.");

    [Capability("reserve")]
    public string Reserve(string order) => throw new PermanentTaskException("sold-out", $"Refusal {++_refusals}.");

    [Capability("order")]
    public async Task<string> OrderAsync(string order, TaskContext context)
    {
        try
        {
            return await context.CallAsync<string>("reserve", order);
        }
        catch (SubTaskException)
        {
            return $"refused {_refusals}";
        }
    }

    [Capability("report")]
    public async Task<string> ReportAsync(string name, TaskContext context)
    {
        var greeting = await context.CallAsync<Greeting>("greet", new Person(name));
        var reply = await context.AskAsync<string>("shop", "ping", name);
        return $"{greeting.Text} {reply} {await context.State.IncrementAsync("reports")}";
    }

    [MessageHandler("ping")]
    public string Ping(string name) => "pong";

    [Capability("refund")]
    public async Task<string> RefundAsync(string order, TaskContext context) =>
        await context.ApproveAsync($"Refund order {order}?") ? "refunded" : "kept";
}
