// A program for release 0.3, whose checks expect the defaults that its template sets. It must keep working as it is.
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
builder.Configuration["AgentNet:Tasks:RetryDelay"] = "10ms";
builder.Configuration["AgentNet:Tasks:Limits:print"] = "1";
builder.Services.AddSingleton<IChatClient>(new ScriptedModel(Script.AnswerAsync));
builder.AddAgentNet(net => net
    .AddAgent<Shop>()
    .AddAgent("helper", services => services.GetRequiredService<IChatClient>().AsAIAgent(name: "helper", tools:
    [
        AIFunctionFactory.Create(() => "In stock", "stock"),
        AIFunctionFactory.Create(() => $"Refund {Interlocked.Increment(ref Shop.Refunds)}", "refund"),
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
await app.StartAsync();
await app.WaitUntilReadyAsync();

using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
var tasks = app.Services.GetRequiredService<TaskClient>();
var checks = new Checks();

checks.Add("A retry repeats no call of a keyed agent's tool.", "Refund 1 of 1", () => RunAsync("settle"));
checks.Add("With a session, a keyed run returns its calls.", "stock, then In stock", () => RunAsync("look-up"));
checks.Add("A keyed run that is not awaited is cancelled with its task.", (TaskState.Cancelled, false), async () =>
{
    var id = await SubmitAsync("delegate");
    await tasks.WaitAsync(id);
    var run = await tasks.WaitAsync(await FindSubTaskAsync(id));
    Script.MayAnswer.SetResult();
    return (run.State, (await Task.WhenAny(Shop.Delegated!)).IsCompletedSuccessfully);
});

checks.Add("A loop whose items a replay could swap is held.", "held", () => RunWithSignalAsync("send-mails"));
checks.Add("A replay that skips a finished step is held.", "held", () => RunWithSignalAsync("insert"));
checks.Add("A retry with another prompt is held.", "held", () => RunAsync("report"));
checks.Add("After a call, a task waits for a place in its concurrency limit.", "printed alone", async () =>
{
    var caller = await SubmitAsync("print", "poster");
    var layout = await FindSubTaskAsync(caller);
    await SubmitAsync("print", "book");
    await tasks.WaitAsync(layout);

    // The caller would have gone on by the time that a later task has ended.
    await RunAsync("helper", "Hello.");
    Shop.BookMayEnd.SetResult();
    return await OutcomeOfAsync(caller);
});
checks.Add("A task that fails for good undoes its steps.", "sold-out, released", async () =>
    $"{await RunAsync("order")}, {Shop.Reservation}");

checks.Add("The limit of UseFunctionInvocation applies.", "40 pages", () => RunAsync("reader", "Read."));
checks.Add("An agent fails when the model of its tool refuses.", TaskState.Failed, async () =>
    (await tasks.WaitAsync(await SubmitAsync("helper", "Ask the lawyer."))).State);

checks.Add("The id of a deleted task is refused.", "task-deleted", async () =>
{
    var welcome = new TaskRequest(Request("helper", "Welcome.")) { Id = "welcome", Agent = "helper@gone" };
    await tasks.RunAsync(welcome);
    await app.Services.GetRequiredService<ConversationClient>().ForgetAsync("helper@gone");
    try
    {
        return $"{await tasks.SubmitAsync(welcome)}";
    }
    catch (AgentNetException refusal)
    {
        return refusal.Code;
    }
});
checks.Add("Only the last answer of a chat can be regenerated.", (HttpStatusCode.OK, HttpStatusCode.Conflict), async () =>
{
    await ChatAsync("m1", "First");
    await ChatAsync("m2", "Second");
    return (await ChatAsync("m2", "Second", "regenerate-message"), await ChatAsync("m1", "First", "regenerate-message"));
});
checks.Add("A chat serves its web component.", "text/javascript", async () =>
    (await http.GetAsync("/chat/component/agent-chat.js")).Content.Headers.ContentType?.MediaType);
return await checks.CountBrokenAsync();

TaskRequest Request(string capability, string input) => new() { Capability = capability, Input = Payload.FromObject(input) };

async Task<string> SubmitAsync(string capability, string input = "17") =>
    (await tasks.SubmitAsync(Request(capability, input))).Id;

async Task<string?> RunAsync(string capability, string input = "17") =>
    await OutcomeOfAsync(await SubmitAsync(capability, input));

// The task sleeps until its signal arrives, and so its method runs twice.
async Task<string?> RunWithSignalAsync(string capability)
{
    var id = await SubmitAsync(capability);
    await Checks.UntilAsync(() => tasks.GetAsync(id), task => task.AsleepSince > 0 || task.EndedAt > 0);
    await app.Services.GetRequiredService<SignalClient>().SendAsync("go", id);
    return await OutcomeOfAsync(id);
}

async Task<string?> OutcomeOfAsync(string id)
{
    var task = await Checks.UntilAsync(() => tasks.GetAsync(id), task => task.EndedAt > 0 || task.IsHeld);
    if (task.IsHeld) return "held";
    return task.State == TaskState.Completed ? await tasks.ReadAsync<string>(task.Result) : task.Problem?.Code;
}

async Task<string> FindSubTaskAsync(string id)
{
    var query = new FindTasks { ParentId = id, Limit = 1 };
    return (await Checks.UntilAsync(() => tasks.FindAsync(query), found => found.Count > 0))[0].Request.Id;
}

async Task<HttpStatusCode> ChatAsync(string id, string text, string trigger = "submit-message")
{
    var message = new { id, role = "user", parts = new[] { new { type = "text", text } } };
    using var answer = await http.PostAsJsonAsync("/chat/ai-sdk", new { id = "thread", trigger, message });
    return answer.StatusCode;
}

[Agent("shop")]
class Shop(IChatClient model, [FromKeyedServices("helper")] AIAgent helper)
{
    public static int Refunds;

    private static readonly TaskCompletionSource BookHasBegun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private static bool _hasRow;

    public static TaskCompletionSource BookMayEnd { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static Task? Delegated { get; private set; }

    public static string Reservation { get; private set; } = "none";

    [Capability("settle")]
    public async Task<string> SettleAsync(string order, TaskContext context)
    {
        var answer = await helper.RunAsync("Refund it.");
        return context.Attempt == 1 ? throw new IOException() : $"{answer.Text} of {Refunds}";
    }

    [Capability("look-up")]
    public async Task<string> LookUpAsync(string order, TaskContext context)
    {
        var messages = (await helper.RunAsync("Is it in stock?", await helper.CreateSessionAsync())).Messages;
        return $"{messages[0].Contents.OfType<FunctionCallContent>().SingleOrDefault()?.Name}, then {messages[^1].Text}";
    }

    [Capability("delegate")]
    public async Task DelegateAsync(string order, TaskContext context)
    {
        Delegated = helper.RunAsync("Think.");
        await Script.IsThinking.Task;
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

    // The book takes the only place while the poster waits for its layout.
    [Capability("print")]
    public async Task<string> PrintAsync(string item, TaskContext context)
    {
        if (item == "book")
        {
            BookHasBegun.TrySetResult();
            await BookMayEnd.Task;
            return "printed";
        }

        await context.CallAsync((Shop shop) => shop.LayOutAsync(item));
        return BookMayEnd.Task.IsCompleted ? "printed alone" : "printed beside the book";
    }

    [Capability("lay-out")]
    public Task LayOutAsync(string item) => BookHasBegun.Task;

    [Capability("order")]
    public async Task OrderAsync(string order, TaskContext context)
    {
        await context.Steps.OnceAsync("reserve", async () => Reservation = "reserved", undo: async _ => Reservation = "released");
        throw new PermanentTaskException("sold-out", "Nothing is left.");
    }
}

static class Script
{
    public static TaskCompletionSource IsThinking { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static TaskCompletionSource MayAnswer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public static async Task<AIContent> AnswerAsync(Prompt prompt) => (prompt.Said[^1], prompt.Results) switch
    {
        ("Is it in stock?", []) => Call("stock"),
        ("Refund it.", []) => Call("refund"),
        ("Ask the lawyer.", []) => Call("lawyer", new() { ["query"] = "May I?" }),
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
