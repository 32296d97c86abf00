using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using AgentNet.People;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Tests.Chats;

/// <summary>The scripted model of a support desk, with its tools. The first word of a message chooses the script. tests/Conformance uses it too.</summary>
/// <remarks>"find+cancel" calls two tools in two steps, and "find&amp;cancel" in one.</remarks>
/// <param name="gates">A folder. The answer to "hold KEY" stops in mid-sentence until the folder has a file KEY, which any process can create.</param>
internal sealed class DeskModel(string gates) : TestModel
{
    public const string Secret = "Password=hunter2";

    /// <summary>The model refuses each request that contains this word.</summary>
    public const string Blocked = "BLOCKED";

    private readonly ConcurrentDictionary<string, int> _attempts = [];

    /// <summary>The last request for each message.</summary>
    public ConcurrentDictionary<string, (List<ChatMessage> Messages, ChatOptions? Options)> Requests { get; } = [];

    /// <summary>How often the messages with this last word have failed.</summary>
    public int CountFailures(string key) => _attempts.GetValueOrDefault(key);

    /// <summary>The calls that have run, such as "refund 17".</summary>
    public ConcurrentQueue<string> Calls { get; } = [];

    /// <summary>Returns the texts and results in the last request for a message, joined by '|'.</summary>
    public string Describe(string message) => string.Join('|', Requests[message].Messages.SelectMany(one => one.Contents)
        .Select(content => (content as TextContent)?.Text ?? (content as FunctionResultContent)?.Result?.ToString()).OfType<string>()).ReplaceLineEndings(" ");

    public void AddTo(AgentNetBuilder net) => net
        .AddAgent(CreateAgent("support"), "ask")
        .AddAgent("painter", "ask", async (TaskContext task) => (await task.AskPersonAsync(Addressee.Person, "Which colour?")).Text);

    public Microsoft.Agents.AI.AIAgent CreateAgent(string name) => this.AsAIAgent(name: name, instructions: "You help customers.", tools:
    [
        Tool("find"),
        Tool("cancel").ApprovedBy(Addressee.Person),
        Tool("amend").ApprovedBy(Addressee.Person, "Amend {order}?", editable: "order"),
        Tool("refund").ApprovedBy(Addressee.Role("staff")),
        AIFunctionFactory.Create(string (string order) => throw new InvalidOperationException(Secret), "break"),
        AIFunctionFactory.Create((int order) => order, "count"),
        AIFunctionFactory.Create((string order) => Blocked, "read"),
        Tool("book").WithUndo((string booked) => Task.Run(() => Calls.Enqueue($"undo {booked}"))),
    ]);

    protected override async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
        List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var asked = messages.FindLastIndex(message => message.Role == ChatRole.User);
        var text = messages[asked].Text;
        Requests[text] = (messages, options);
        var results = messages.Skip(asked).SelectMany(message => message.Contents).OfType<FunctionResultContent>().ToList();
        var script = text.Split(' ')[0];
        var key = text.Split(' ')[^1];
        var tools = script.Split('+');
        if (messages.SelectMany(message => message.Contents).Any(content => $"{(content as FunctionResultContent)?.Result ?? content}".Contains(Blocked)))
        {
            _attempts.AddOrUpdate(key, 1, (_, count) => count + 1);
            throw new HttpRequestException("content_filter", null, System.Net.HttpStatusCode.BadRequest);
        }

        // "quit" fails only the first time.
        if (tools.ElementAtOrDefault(results.Count) == "quit" && _attempts.TryAdd(key, 1)) throw new PermanentTaskException("model-failed", Secret);
        if (tools[0] != "hold"
            && tools.ElementAtOrDefault(results.Count) is ("find" or "cancel" or "amend" or "refund" or "break" or "count" or "read" or "book") and var tool)
        {
            yield return Update(new TextReasoningContent("I need a tool."));
            yield return Say("One moment.");

            // Some servers number their calls anew in each answer.
            yield return Update(new FunctionCallContent($"call_{results.Count}", tool, new Dictionary<string, object?> { ["order"] = key }));
        }
        else if (script.Contains('&') && results.Count == 0)
        {
            foreach (var (index, name) in script.Split('&').Index())
                yield return Update(new FunctionCallContent($"call_{index}", name, new Dictionary<string, object?> { ["order"] = key }));
        }
        else if (script == "ask" && results.Count == 0)
        {
            yield return Update(new FunctionCallContent("call_0", "ask", new Dictionary<string, object?>()));
        }
        else if (results.Count > 0)
        {
            yield return Say($"Result: {results[^1].Result}");
        }
        else if (tools[0] == "hold")
        {
            yield return Update(new TextReasoningContent($"Process {Environment.ProcessId} thinks."));
            yield return Say($"Process {Environment.ProcessId} begins, ");
            while (!File.Exists(Path.Combine(gates, key))) await Task.Delay(20, cancellationToken);
            yield return Say("and ends.");
            if (tools.Length > 1) yield return Update(new FunctionCallContent("call_0", tools[1], new Dictionary<string, object?> { ["order"] = key }));
        }
        else if (script == "stumble" && _attempts.AddOrUpdate(key, 1, (_, count) => count + 1) == 1)
        {
            yield return Say("Half a sen");
            while (!File.Exists(Path.Combine(gates, key))) await Task.Delay(20, cancellationToken);
            throw new HttpRequestException(Secret);
        }
        else if (text.Contains("confide ", StringComparison.Ordinal))
        {
            yield return Update(new TextReasoningContent($"I must not say {key}."));
            yield return Say("I have news.");
        }
        else if (script == "fail")
        {
            throw new HttpRequestException(Secret, null, System.Net.HttpStatusCode.BadRequest);
        }
        else if (script == "ramble")
        {
            yield return Say("Chapter one \ud83d");
            yield return Say("\ude00 Chapter tw");
            yield return new ChatResponseUpdate { FinishReason = ChatFinishReason.Length };
        }
        else if (script == "curse")
        {
            yield return Say(Blocked);
        }
        else if (script == "draw")
        {
            yield return Update(new DataContent("<svg onload='alert(1)'/>"u8.ToArray(), "image/svg+xml") { Name = "drawing.svg" });
        }
        else
        {
            var files = messages[asked].Contents.OfType<DataContent>().Select(file => $" [{file.MediaType}, {file.Data.Length} bytes]");
            yield return Say($"Message {messages.Count(message => message.Role == ChatRole.User)}: ");
            yield return Say(text + string.Concat(files));
        }

        yield return Update(new UsageContent(new UsageDetails { InputTokenCount = 10, OutputTokenCount = 5, TotalTokenCount = 15 }));
    }

    private AIFunction Tool(string name) => AIFunctionFactory.Create(
        (string order) =>
        {
            Calls.Enqueue($"{name} {order}");
            return $"{name} {order} done";
        },
        name);
}
