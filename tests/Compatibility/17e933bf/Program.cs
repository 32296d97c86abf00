// A program for release 0.4, whose checks expect the defaults of its template. It must keep working as it is.
using System.Net;
using AgentNet;
using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using Microsoft.Agents.AI;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Extensions.AI;
using static ScriptedModel;

var builder = WebApplication.CreateBuilder(args);
builder.Configuration["AgentNet:Tasks:RetryDelay"] = "10ms";
builder.Services.AddSingleton<IChatClient>(new ScriptedModel(async prompt => (prompt.Said[^1], prompt.Results) switch
{
    ("Watch.", { Count: < 12 }) => Call("status"),
    ("Book.", []) => Call("book"),
    ("Refuse.", _) => throw new HttpRequestException("The request is refused.", null, HttpStatusCode.BadRequest),
    _ => Say("Done."),
}));
var book = AIFunctionFactory.Create(() => Shop.Room = "booked", "book").WithUndo<string>(async _ => Shop.Room = "released");
builder.AddAgentNet(net => net
    .AddAgent<Shop>()
    .AddAgent("hotel", services => services.GetRequiredService<IChatClient>().AsAIAgent(name: "hotel", tools: [book]))
    .AddCallRule("erase", _ => CallVerdict.Refuse("Nothing is erased.")));

var app = builder.Build();
app.MapAgentNet();
await app.StartAsync();
await app.WaitUntilReadyAsync();

using var http = new HttpClient { BaseAddress = new Uri(app.Urls.First()) };
var tasks = app.Services.GetRequiredService<TaskClient>();
var inbox = app.Services.GetRequiredService<InboxClient>();
var checks = new Checks();

checks.Add("An API without keys is closed.", HttpStatusCode.Forbidden, async () => (await http.GetAsync("/v1/tasks")).StatusCode);
checks.Add("An agent that a method runs does not loop.", "agent-loops", () => RunAsync("watch"));
checks.Add("A retry without a context repeats no tool call.", "unsupported-wiring", () => RunAsync("book-again"));
checks.Add("A task that fails undoes the calls of its keyed agent.", "no-flight, released", async () => $"{await RunAsync("travel")}, {Shop.Room}");
checks.Add("A method fails with the member of its team.", false, async () => await RunAsync("review") == "reviewed");
checks.Add("Rules judge the tasks that an agent submits.", "not-allowed", () => RunAsync("tidy"));
checks.Add("A typed answer must be complete.", "invalid-answer", async () =>
{
    var id = await SubmitAsync("quote");
    var questions = await Checks.UntilAsync(() => inbox.GetAsync(id), open => open.Count > 0);
    try
    {
        await inbox.AnswerAsync(questions[0].Id, """{ "amount": 5 }""");
        return "accepted";
    }
    catch (AgentNetException refusal)
    {
        return refusal.Code;
    }
});
return await checks.CountBrokenAsync();

async Task<string> SubmitAsync(string capability) =>
    (await tasks.SubmitAsync(new TaskRequest { Capability = capability, Input = Payload.FromObject("17") })).Id;

async Task<string?> RunAsync(string capability)
{
    var task = await tasks.WaitAsync(await SubmitAsync(capability));
    return task.State == TaskState.Completed ? await tasks.ReadAsync<string>(task.Result) : task.Problem?.Code;
}

[Agent("shop")]
class Shop(IChatClient model, TaskClient tasks, [FromKeyedServices("hotel")] AIAgent hotel)
{
    private static int _bookings;

    public static string Room { get; set; } = "free";

    [Capability("watch")]
    public async Task<string> WatchAsync(string order, TaskContext context) =>
        (await model.AsAIAgent(tools: [AIFunctionFactory.Create(() => "running", "status")]).RunAsync("Watch.")).Text;

    [Capability("book-again")]
    public async Task<string> BookAgainAsync(string order)
    {
        await model.AsAIAgent(tools: [AIFunctionFactory.Create(() => ++_bookings, "book")]).RunAsync("Book.");
        return _bookings == 1 ? throw new IOException() : $"{_bookings} bookings";
    }

    [Capability("travel")]
    public async Task TravelAsync(string order, TaskContext context)
    {
        await hotel.RunAsync("Book.");
        throw new PermanentTaskException("no-flight", "No flight is left.");
    }

    [Capability("review")]
    public async Task<string> ReviewAsync(string order, TaskContext context)
    {
        await AgentWorkflowBuilder.BuildSequential(model.AsAIAgent(name: "lawyer")).AsAIAgent().RunAsync("Refuse.");
        return "reviewed";
    }

    [Capability("tidy")]
    public async Task<string> TidyAsync(string order, TaskContext context)
    {
        await tasks.SubmitAsync(new TaskRequest { Capability = "erase", Input = Payload.FromObject(order) });
        return "submitted";
    }

    [Capability("erase")]
    public string Erase(string order) => "erased";

    [Capability("quote")]
    public async Task QuoteAsync(string order, TaskContext context) => await context.AskPersonAsync<Price>("How much?");
}

class Price
{
    public int Amount { get; set; }

    public bool IsFinal { get; set; }
}
