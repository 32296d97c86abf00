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
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

var data = Directory.CreateTempSubdirectory().FullName;
var builder = Host.CreateApplicationBuilder(
    [$"--AgentNet:DataFolder={data}", "--AgentNet:Name=earlier", "--AgentNet:Service=shop", "--AgentNet:Defaults=0.3"]);
var lookUp = AIFunctionFactory.Create(() => "In stock", "look_up");
builder.AddAgentNet(net => net
    .AddAgent(new Model().AsAIAgent(name: "support", tools: [lookUp]))
    .AddAgent(new Model().AsAIAgent(name: "guarded", tools: [new ApprovalRequiredAIFunction(lookUp)]))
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

    await host.StopAsync();
}

using (var store = new SqliteConnection($"Data Source={data}/agentnet.db"))
{
    store.Open();
    new SqliteCommand($"VACUUM INTO '{data}/copy.db'", store).ExecuteNonQuery();
}

using var packed = new GZipStream(File.Create(Path.Combine(args[0], "store.db.gz")), CompressionLevel.SmallestSize);
packed.Write(File.ReadAllBytes($"{data}/copy.db"));

/// <summary>Calls the function, and then answers with the number of questions.</summary>
internal sealed class Model : IChatClient
{
    public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        await Task.Yield();
        var turn = messages.Count(message => message.Role == ChatRole.User);
        AIContent content = messages.Last().Role == ChatRole.User
            ? new FunctionCallContent($"earlier-{turn}", "look_up", new Dictionary<string, object?>())
            : new TextContent($"Answer {turn}");
        yield return new ChatResponseUpdate(ChatRole.Assistant, [content]);
    }

    public object? GetService(Type serviceType, object? serviceKey = null) => null;

    public void Dispose()
    {
    }
}
