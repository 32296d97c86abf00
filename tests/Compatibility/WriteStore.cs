// Writes the store.db.gz of a release, whose conversations and sleeping tasks later releases must continue.
// EarlierStoreTests has the same agents. Run it in a copy of that release:
// dotnet run tests/Compatibility/WriteStore.cs -- FOLDER
#:project ../../src/AgentNet.Agents
#:property PublishAot=false
#:property RunAnalyzers=false

using System.IO.Compression;
using System.Runtime.CompilerServices;
using AgentNet;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

var data = Directory.CreateTempSubdirectory().FullName;
var builder = Host.CreateApplicationBuilder(
    [$"--AgentNet:DataFolder={data}", "--AgentNet:Name=earlier", "--AgentNet:Service=shop", "--AgentNet:Defaults=0.4"]);
var lookUp = AIFunctionFactory.Create(() => "In stock", "look_up");
var refund = new ApprovalRequiredAIFunction(AIFunctionFactory.Create(() => "Refunded", "refund"));
var triage = new Model("handoff_to_1").AsAIAgent(name: "triage");
var cashier = new Model("look_up", "refund").AsAIAgent(name: "cashier", description: "Refunds.", tools: [lookUp, refund]);
builder.AddAgentNet(net => net
    .AddAgent("desk", _ => AgentWorkflowBuilder.CreateHandoffBuilderWith(triage).WithHandoff(triage, cashier).Build().AsAIAgent())
    .AddAgent(new Model("look_up").AsAIAgent(name: "support", tools: [lookUp]))
    .AddAgent(new Model("look_up").AsAIAgent(name: "guarded", tools: [new ApprovalRequiredAIFunction(lookUp)]))
    .AddAgent("charge", "charge", (string order) => $"charged {order} earlier")
    .AddAgent("checkout", "checkout", (string order, TaskContext task) => task.CallAsync<string>("order", order))
    .AddAgent("order", "order", async (string order, TaskContext task) =>
    {
        var reserved = await task.Steps.OnceAsync("reserve", () => Task.FromResult("reserved earlier"), _ => Task.CompletedTask);
        var charged = await task.CallAsync<string>("charge", order);
        var answer = order == "asked" ? (await task.AskPersonAsync("Ship it?")).Text : await task.WaitForAsync<string>("packed", order);
        return answer == "no" ? throw new PermanentTaskException("not-shipped", reserved) : $"{reserved}, {charged}, {answer}";
    }));
using (var host = builder.Build())
{
    await host.StartAsync();
    await host.WaitUntilReadyAsync();
    var tasks = host.Services.GetRequiredService<TaskClient>();

    // The session of the second conversation is too large for the journal.
    foreach (var (name, padding) in new[] { ("short", ""), ("long", new string('.', 9000)) })
    {
        for (var turn = 1; turn <= 3; turn++)
        {
            var request = new TaskRequest { Capability = "support", Agent = $"support@{name}", Input = Payload.FromObject($"Grüße {turn}{padding}") };
            var ended = await tasks.RunAsync(request);
            if (ended.Problem is { } problem) throw new InvalidOperationException(problem.Message);
        }
    }

    // These sleep on a signal, a question, a sub-task that sleeps, an approval, and with a step to undo.
    using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
    foreach (var (id, capability) in new[] { ("signalled", "order"), ("asked", "order"), ("parent", "checkout"), ("approved", "guarded"), ("undone", "order") })
    {
        var agent = capability == "guarded" ? "guarded@ada" : "";
        await tasks.SubmitAsync(new TaskRequest { Id = id, Capability = capability, Agent = agent, Input = Payload.FromObject(id) });
        while ((await tasks.GetAsync(id)).AsleepSince == 0) await Task.Delay(100, limit.Token);
    }

    // A thread of a team has a finished turn, and one that waits for an approval.
    await tasks.RunAsync(new TaskRequest { Capability = "desk", Agent = "desk@ada", Input = Payload.FromObject("Hello") });
    await tasks.SubmitAsync(new TaskRequest { Id = "team", Capability = "desk", Agent = "desk@ada", Input = Payload.FromObject("refund") });
    while ((await tasks.GetAsync("team")).AsleepSince == 0) await Task.Delay(100, limit.Token);

    await host.StopAsync();
}

using (var store = new SqliteConnection($"Data Source={data}/agentnet.db"))
{
    store.Open();
    new SqliteCommand($"VACUUM INTO '{data}/copy.db'", store).ExecuteNonQuery();
}

using var packed = new GZipStream(File.Create(Path.Combine(args[0], "store.db.gz")), CompressionLevel.SmallestSize);
packed.Write(File.ReadAllBytes($"{data}/copy.db"));

/// <summary>Calls its first function, and another one if the question names it. Then it answers with the number of questions.</summary>
internal sealed class Model(params string[] functions) : IChatClient
{
    public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await Task.Yield();
        var turn = messages.Count(message => message.Role == ChatRole.User);
        var question = messages.Last(message => message.Role == ChatRole.User && message.Text != "");
        var made = messages.SkipWhile(message => message != question).SelectMany(message => message.Contents).OfType<FunctionCallContent>();
        var wanted = functions.Where((name, index) => index == 0 || question.Text == name);
        AIContent content = wanted.Except(made.Select(call => call.Name)).FirstOrDefault() is { } next
            ? new FunctionCallContent($"{next}-{turn}", next, new Dictionary<string, object?>())
            : new TextContent($"Answer {turn}");
        yield return new ChatResponseUpdate(ChatRole.Assistant, [content]);
    }

    public object? GetService(Type serviceType, object? serviceKey = null) => null;

    public void Dispose()
    {
    }
}
