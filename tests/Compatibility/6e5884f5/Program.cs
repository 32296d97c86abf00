// A program for release 0.2c, with the settings of its template. It must keep working as it is.
using System.Collections.Concurrent;
using System.Net;
using System.Security.Claims;
using AgentNet;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Signals;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;
using static ScriptedModel;

var builder = WebApplication.CreateBuilder(args);
builder.Configuration["AgentNet:Tasks:ChangedCalls"] = "hold";
builder.Configuration["AgentNet:Tasks:SleepOnQuestions"] = "true";
builder.Configuration["AgentNet:Tasks:RetryDelay"] = "10ms";
builder.Configuration["AgentNet:Tasks:Limits:transfer"] = "2";

// A setting of the program's own, which must not stop the start.
builder.Configuration["Models:default:Fallback"] = "gpt-4o-mini";
builder.Services.AddSingleton<IChatClient>(new ScriptedModel(Script.AnswerAsync));
builder.AddAgentNet(net => net
    .AddAgent<Shop>()
    .AddAgent("helper", services => services.GetRequiredService<IChatClient>().AsAIAgent(name: "helper", tools:
    [
        AIFunctionFactory.Create(() => "In stock", "stock"),
        AIFunctionFactory.Create((TaskContext context) => $"{context.Session}".Contains("I am Ada.") ? "Ada" : "?", "name"),
        services.GetRequiredService<IChatClient>().AsAIAgent(name: "lawyer").AsAIFunction(),
    ]))
    .AddAgent("reader", _ => new ScriptedModel(Script.AnswerAsync).AsBuilder().UseFunctionInvocation().Build()
        .AsAIAgent(name: "reader", tools: [AIFunctionFactory.Create((int number) => $"Page {number}", "page")])));

var app = builder.Build();
app.Use((http, next) =>
{
    http.User = new ClaimsPrincipal(new ClaimsIdentity([new Claim(ClaimTypes.NameIdentifier, "ada")], "login"));
    return next(http);
});
app.MapAgentChat("/chat", "helper");
app.MapGet("/chat/component/{name}", (string name) => $"Our {name}");
await app.StartAsync();
await app.WaitUntilReadyAsync();

using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
var tasks = app.Services.GetRequiredService<TaskClient>();
var checks = new Checks();

checks.Add("A retry gets a new answer from a keyed agent.", "42", () => RunAsync("rate", "Rate the book."));
checks.Add("A retried step gets a new answer from a keyed agent.", "42", () => RunAsync("rate-in-step", "Rate the pen."));
checks.Add("With a session, the first message of a keyed run is its answer.", "In stock", () => RunAsync("look-up"));
checks.Add("A keyed run that is not awaited finishes after its task.", "started, and Thought.", async () =>
{
    var outcome = await RunAsync("delegate");
    Script.MayAnswer.SetResult();
    return $"{outcome}, and {(await Shop.Delegated!).Text}";
});

checks.Add("A throttled loop that ignores its results is not held.", "done", () => RunWithSignalAsync("send-mails"));
checks.Add("A step that is skipped once its row exists is not held.", "done", () => RunWithSignalAsync("insert"));
checks.Add("A retry with the time in its prompt is not held.", "done", () => RunAsync("report"));
checks.Add("A lock across a call works under a concurrency limit.", "done done done done", async () =>
{
    var batch = await tasks.SubmitAsync([.. Enumerable.Range(0, 4).Select(_ => Request("transfer"))]);
    return string.Join(' ', await Task.WhenAll(batch.Select(task => OutcomeOfAsync(task.Id))));
});

checks.Add("An agent with UseFunctionInvocation makes over 40 calls.", "50 pages", () => RunAsync("reader", "Read."));
checks.Add("A function finds earlier messages in the session.", "Ada", async () =>
{
    await RunAsync("helper", "I am Ada.", "helper@names");
    return await RunAsync("helper", "Who am I?", "helper@names");
});
checks.Add("An agent goes on when the model of its tool refuses.", "No advice.", () => RunAsync("helper", "Ask the lawyer."));

checks.Add("The id of a deleted task counts as existing.", true, async () =>
{
    var welcome = new TaskRequest(Request("helper", "Welcome.", "helper@gone")) { Id = "welcome" };
    await tasks.RunAsync(welcome);
    await app.Services.GetRequiredService<ConversationClient>().ForgetAsync("helper@gone");
    return (await tasks.SubmitAsync(welcome)).Existing;
});
checks.Add("Regenerating an earlier answer replays it.", true, async () =>
{
    await ChatAsync("m1", "First");
    await ChatAsync("m2", "Second");
    return (await ChatAsync("m1", "First", "regenerate-message")).Contains("You said: First");
});
checks.Add("The application keeps its routes below the chat.", "Our cart", () => http.GetStringAsync("/chat/component/cart"));
return await checks.CountBrokenAsync();

TaskRequest Request(string capability, string input = "17", string agent = "") =>
    new() { Capability = capability, Input = Payload.FromObject(input), Agent = agent };

async Task<string?> RunAsync(string capability, string input = "17", string agent = "") =>
    await OutcomeOfAsync((await tasks.SubmitAsync(Request(capability, input, agent))).Id);

// The task sleeps until its signal arrives, and so its method runs twice.
async Task<string?> RunWithSignalAsync(string capability)
{
    var id = (await tasks.SubmitAsync(Request(capability))).Id;
    await Checks.UntilAsync(() => tasks.GetAsync(id), task => task.AsleepSince > 0 || task.EndedAt > 0);
    await app.Services.GetRequiredService<SignalClient>().SendAsync("go", id);
    return await OutcomeOfAsync(id);
}

async Task<string?> OutcomeOfAsync(string id)
{
    var task = await Checks.UntilAsync(() => tasks.GetAsync(id), task => task.EndedAt > 0 || task.IsHeld);
    return task.State == TaskState.Completed
        ? await tasks.ReadAsync<string>(task.Result)
        : $"{(task.IsHeld ? "held" : task.State)}: {task.Problem?.Message}";
}

async Task<string> ChatAsync(string id, string text, string trigger = "submit-message")
{
    var message = new { id, role = "user", parts = new[] { new { type = "text", text } } };
    using var answer = await http.PostAsJsonAsync("/chat/ai-sdk", new { id = "thread", trigger, message });
    return await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
}

[Agent("shop")]
class Shop(IChatClient model, [FromKeyedServices("helper")] AIAgent helper)
{
    private static readonly SemaphoreSlim Account = new(1);
    private static bool _hasRow;

    public static Task<AgentResponse>? Delegated { get; private set; }

    [Capability("rate")]
    public async Task<string> RateAsync(string text) => $"{int.Parse((await helper.RunAsync(text)).Text)}";

    [Capability("rate-in-step")]
    public Task<string> RateInStepAsync(string text, TaskContext context) =>
        context.Steps.OnceAsync("rate", () => RateAsync(text));

    [Capability("look-up")]
    public async Task<string> LookUpAsync(string order, TaskContext context) =>
        (await helper.RunAsync("Is it in stock?", await helper.CreateSessionAsync())).Messages[0].Text;

    [Capability("delegate")]
    public async Task<string> DelegateAsync(string order, TaskContext context)
    {
        Delegated = helper.RunAsync("Think.");
        await Script.IsThinking.Task;
        return "started";
    }

    [Capability("send-mails")]
    public async Task<string> SendMailsAsync(string order, TaskContext context)
    {
        var throttle = new ParallelOptions { MaxDegreeOfParallelism = 2 };
        var secondHasBegun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await Parallel.ForEachAsync(Enumerable.Range(1, 8), throttle, async (number, _) =>
            await context.Steps.EachAsync("send", async () =>
            {
                if (number == 2) secondHasBegun.SetResult();
                await secondHasBegun.Task;
                return $"Receipt {number}";
            }));
        await context.WaitForAsync("go", context.TaskId);
        return "done";
    }

    [Capability("insert")]
    public async Task<string> InsertAsync(string order, TaskContext context)
    {
        if (!_hasRow) await context.Steps.OnceAsync("insert", async () => _hasRow = true);
        await context.WaitForAsync("go", context.TaskId);
        return await context.Steps.OnceAsync("confirm", async () => "done");
    }

    [Capability("report")]
    public async Task<string> ReportAsync(string order, TaskContext context)
    {
        await model.GetResponseAsync($"Report the sales until {DateTime.UtcNow:O}.");
        return await context.Steps.OnceAsync("file", async () => context.Attempt == 1 ? throw new IOException() : "done");
    }

    [Capability("transfer")]
    public async Task<string> TransferAsync(string order, TaskContext context)
    {
        await Account.WaitAsync(context.CancellationToken);
        try
        {
            return await context.CallAsync((Shop shop) => shop.Book(order));
        }
        finally
        {
            Account.Release();
        }
    }

    [Capability("book")]
    public string Book(string order) => "done";
}

static class Script
{
    private static readonly ConcurrentDictionary<string, bool> Rated = [];

    public static TaskCompletionSource IsThinking { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static TaskCompletionSource MayAnswer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static async Task<AIContent> AnswerAsync(Prompt prompt) => (prompt.Said[^1], prompt.Results) switch
    {
        ("Rate the book." or "Rate the pen.", _) => Say(Rated.TryAdd(prompt.Said[^1], true) ? "Hard to say." : "42"),
        ("Is it in stock?", []) => Call("stock"),
        ("Who am I?", []) => Call("name"),
        ("Ask the lawyer.", []) => Call("lawyer", new() { ["query"] = "May I?" }),
        ("Ask the lawyer.", _) => Say("No advice."),
        ("May I?", _) => throw new HttpRequestException("The request is refused.", null, HttpStatusCode.BadRequest),
        ("Read.", { Count: < 50 } pages) when prompt.HasTools => Call("page", new() { ["number"] = pages.Count }),
        ("Read.", var pages) => Say($"{pages.Count} pages"),
        ("Think.", _) => await ThinkAsync(prompt.CancellationToken),
        (_, [.., var result]) => Say(result),
        (var text, _) => Say($"You said: {text}"),
    };

    private static async Task<AIContent> ThinkAsync(CancellationToken cancellationToken)
    {
        IsThinking.TrySetResult();
        await MayAnswer.Task.WaitAsync(cancellationToken);
        return Say("Thought.");
    }
}
