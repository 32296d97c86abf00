// A program for all releases. With --Phase=begin it leaves work open, and with --Phase=finish it prints how that work and some new work end.
// With --Phase=idle it only starts and stops.
#if !RELEASE_f8bfa30
#define SIGNALS
#endif
#if SIGNALS && !RELEASE_df7b3496
#define KEYED_AGENTS
#endif
using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using AgentNet;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using static ScriptedModel;
#if KEYED_AGENTS
using Microsoft.Agents.AI.Workflows;
#endif

var builder = WebApplication.CreateBuilder([.. args, "--environment=Development"]);
builder.Configuration["AgentNet:Tasks:RetryDelay"] = "00:00:00.010";
builder.Configuration["AgentNet:Tasks:Retention"] = "36500.00:00:00";
builder.Configuration["akka:coordinated-shutdown:phases:service-requests-done:timeout"] = "1s";
Store.Phase = builder.Configuration["Phase"]!;
builder.AddAgentNet(net =>
{
    net.AddAgent<Store>();
#if KEYED_AGENTS
    var clerk = new ScriptedModel(async prompt => prompt.Results is [] ? Call("stock") : Say("In stock."));
    var watcher = new ScriptedModel(async prompt => prompt.Results is [.., "done"] ? Say("The job is done.") : Call("status"));
    var status = AIFunctionFactory.Create(() => Store.Do("poll", "polled") < 12 ? "running" : "done", "status");
    net.AddAgent<Seller>()
        .AddAgent("cashier", "cashier", (string order) => $"Payment {Store.Do(order, "paid")}")
        .AddAgent(clerk.AsAIAgent(name: "clerk", tools: [AIFunctionFactory.Create(() => "5", "stock")]))
        .AddAgent("poll", _ => AgentWorkflowBuilder.BuildSequential(watcher.AsAIAgent(name: "watcher", tools: [status])).AsAIAgent());
#endif
});

var app = builder.Build();
app.MapAgentNet();
await app.StartAsync();
await app.WaitUntilReadyAsync();

// Each task has the name of its capability as its id and input.
List<string> sleeping = [], later = [];
#if SIGNALS
sleeping.Add("deliver");
#endif
#if KEYED_AGENTS
sleeping.Add("offer");
later.AddRange(["bill", "poll"]);
#endif

using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
if (Store.Phase == "begin")
{
    foreach (var id in sleeping.Append("pack")) await SubmitAsync(id);
    foreach (var id in sleeping) await UntilAsync(id, "asleepSince");
    await Store.IsPacking.Task;
}
else if (Store.Phase == "finish")
{
    foreach (var id in sleeping) (await http.PostAsJsonAsync($"/v1/signals/accepted/{id}", "yes")).EnsureSuccessStatusCode();
    foreach (var id in later) await SubmitAsync(id);
    foreach (var id in sleeping.Append("pack")) await PrintAsync("open", id);
    foreach (var id in later) await PrintAsync("new", id);
}

await app.StopAsync();
return 0;

async Task SubmitAsync(string id) => (await http.PostAsJsonAsync("/v1/tasks", new { id, capability = id, input = id })).EnsureSuccessStatusCode();

Task<JsonNode> UntilAsync(string id, params string[] fields) => Checks.UntilAsync(
    async () => (await http.GetFromJsonAsync<JsonNode>($"/v1/tasks/{id}"))!, task => fields.Any(field => task[field] is not null));

async Task PrintAsync(string kind, string id)
{
    var task = await UntilAsync(id, "finishedAt", "isHeld");
    var effects = Store.Effects.Where(effect => effect.Key.Task == id).Select(effect => $"{effect.Key.What} {effect.Value}").Order();
    Console.WriteLine($"{kind}: {id} ends with '{task["result"] ?? task["problem"]?["code"]}', and has {string.Join(", ", effects)}.");
}

[Agent("store")]
class Store
{
    public static string Phase { get; set; } = "";

    public static TaskCompletionSource IsPacking { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>How often each task has had each effect in this process.</summary>
    public static ConcurrentDictionary<(string Task, string What), int> Effects { get; } = [];

    public static int Do(string task, string what) => Effects.AddOrUpdate((task, what), 1, (_, count) => count + 1);

    [Capability("send-letter")]
    public int Send(Letter letter) => Do(letter.Order, "mailed");

    // Its node stops while it runs.
    [Capability("pack")]
    public async Task<string> PackAsync(string order, TaskContext context, CancellationToken cancellationToken)
    {
        await context.CallAsync<int>("send-letter", new Letter(order, "We are packing."));
        IsPacking.TrySetResult();
        if (Phase != "finish") await Task.Delay(Timeout.Infinite, cancellationToken);
        return $"Parcel {Do(order, "packed")}";
    }

#if SIGNALS
    [Capability("deliver")]
    public async Task<string> DeliverAsync(string order, TaskContext context)
    {
        await context.Steps.OnceAsync("reserve", async () => Do(order, "reserved"));
        await context.CallAsync<int>("send-letter", new Letter(order, "It is reserved."));
        await context.WaitForAsync<string>("accepted", order);
        return $"Delivery {Do(order, "delivered")}";
    }
#endif
}

#if KEYED_AGENTS
[Agent("seller")]
class Seller([FromKeyedServices("clerk")] AIAgent clerk, [FromKeyedServices("cashier")] AIAgent cashier)
{
    // The letter depends on the shape of the response, which differs between the defaults.
    [Capability("offer")]
    public async Task<string> OfferAsync(string order, TaskContext context)
    {
        var answer = await clerk.RunAsync("Is it in stock?", await clerk.CreateSessionAsync());
        var text = $"{answer.Text} ({answer.Messages.Count} messages)";
        await context.CallAsync<int>("send-letter", new Letter(order, text));
        await context.WaitForAsync<string>("accepted", order);
        Store.Do(order, "sold");
        return text;
    }

    [Capability("bill")]
    public async Task<string> BillAsync(string order, TaskContext context)
    {
        var payment = await cashier.RunAsync(order);
        return context.Attempt < 3 ? throw new IOException() : payment.Text;
    }
}
#endif

record Letter(string Order, string Text);
