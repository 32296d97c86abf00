// A program for release 0.2b, with its client for .NET. It must keep working as it is.
using AgentNet;
using Microsoft.Extensions.AI;
using static ScriptedModel;

var builder = WebApplication.CreateBuilder(args);
builder.Configuration["AgentNet:Tasks:RetryDelay"] = "00:00:00.010";
builder.Configuration["Agents:writer:Instructions"] = "You write short and friendly texts.";
builder.Services.AddSingleton<IChatClient>(new ScriptedModel(async prompt => Say(string.Join(", ", prompt.Said))));
builder.AddAgentNet(net => net.AddAgent<Shop>().AddConfiguredAgents());

var app = builder.Build();
app.MapAgentNet();
await app.StartAsync();
await app.WaitUntilReadyAsync();

using var network = new AgentNetHttpClient(app.Urls.First());
var checks = new Checks();
checks.Add("A task that waits for a signal repeats no step or call.", "shipped for 80, reserved 1, mailed 1", async () =>
{
    var id = await network.SubmitAsync("ship", "17");
    await Checks.UntilAsync(
        () => network.SendAsync<object>(HttpMethod.Get, "/v1/signals/waiting"), waiting => $"{waiting}".Contains(id));
    await network.SendAsync<object>(HttpMethod.Post, "/v1/signals/payment/17", new Payment(80));
    return await network.WaitAsync<string>(id);
});
checks.Add("A signal is kept for a later task.", "paid 5", async () =>
{
    await network.SendAsync<object>(HttpMethod.Post, "/v1/signals/payment/18", new Payment(5));
    return await network.AskAsync<string>("collect", "18");
});
checks.Add("A wait that ends without its signal returns null.", "unpaid", () => network.AskAsync<string>("remind", "19"));
checks.Add("A call whose input differs in a retry holds no task.", "logged", () => network.AskAsync<string>("audit", "17"));
checks.Add("A failed task throws with its code.", "sold-out True", async () =>
{
    try
    {
        return await network.AskAsync<string>("reserve", "17");
    }
    catch (AgentNetHttpException failure)
    {
        return $"{failure.Code} {failure.HasTaskFailed}";
    }
});
checks.Add("A task that starts later can be cancelled.", "cancelled", async () =>
{
    var later = new RemoteTaskOptions { StartAt = DateTimeOffset.UtcNow.AddDays(3) };
    var id = await network.SubmitAsync("log", "later", later);
    await network.CancelAsync(id);
    return (await network.GetTaskAsync(id)).State;
});
checks.Add("A client answers a question.", "hard", async () =>
{
    var id = await network.SubmitAsync("bind", "17");
    var open = await Checks.UntilAsync(() => network.GetQuestionsAsync(), questions => questions.Count > 0);
    await network.AnswerAsync(open[0].Id, "hard");
    return await network.WaitAsync<string>(id);
});
checks.Add("An agent from the settings streams its answers, and remembers.", "one, two", async () =>
{
    await ChatAsync("one");
    return await ChatAsync("two");
});
return await checks.CountBrokenAsync();

async Task<string> ChatAsync(string text)
{
    var answer = "";
    await foreach (var part in network.ChatAsync("writer@alice", text)) answer += part;
    return answer;
}

record Payment(int Amount);

[Agent("shop")]
class Shop
{
    private static int _reservations, _mails;

    [Capability("ship")]
    public async Task<string> ShipAsync(string order, TaskContext context)
    {
        await context.Steps.OnceAsync("reserve", async () => ++_reservations);
        await context.CallAsync<int>("send-mail", $"Please pay for order {order}.");
        var payment = await context.WaitForAsync<Payment>("payment", order, atMost: TimeSpan.FromDays(3));
        return $"shipped for {payment?.Amount}, reserved {_reservations}, mailed {_mails}";
    }

    [Capability("send-mail")]
    public int SendMail(string text) => ++_mails;

    [Capability("collect")]
    public async Task<string> CollectAsync(string order, TaskContext context) =>
        $"paid {(await context.WaitForAsync<Payment>("payment", order))?.Amount}";

    [Capability("remind")]
    public async Task<string> RemindAsync(string order, TaskContext context)
    {
        await context.DelayAsync(TimeSpan.FromMilliseconds(1));
        var payment = await context.WaitForAsync<Payment>("payment", order, atMost: TimeSpan.FromMilliseconds(1));
        return payment is null ? "unpaid" : "paid";
    }

    [Capability("audit")]
    public async Task<string> AuditAsync(string order, TaskContext context)
    {
        var logged = await context.CallAsync<string>("log", $"Order {order} at {DateTime.UtcNow:O}");
        return context.Attempt == 1 ? throw new IOException("Busy.") : logged;
    }

    [Capability("log")]
    public string Log(string line) => "logged";

    [Capability("reserve")]
    public string Reserve(string order) => throw new PermanentTaskException("sold-out", "Nothing is left.");

    [Capability("bind")]
    public async Task<string> BindAsync(string book, TaskContext context) =>
        (await context.AskPersonAsync("Which cover?", "soft", "hard")).Text;
}
