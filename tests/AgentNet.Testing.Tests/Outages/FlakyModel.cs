using System.Collections.Concurrent;
using System.Net;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;

namespace AgentNet.Testing.Tests.Outages;

/// <summary>Calls the function "order" once if it is offered, and then says its name. Each answer uses 1,000 tokens.</summary>
internal sealed class FlakyModel(string name) : TestModel
{
    public ConcurrentQueue<List<ChatMessage>> Requests { get; } = [];

    /// <summary>Returns the status with which a request fails, or 0.</summary>
    public Func<List<ChatMessage>, int> Status { get; set; } = _ => 0;

    public string Error { get; set; } = "";

    protected override async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
        List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Requests.Enqueue(messages);
        await Task.Yield();
        if (Status(messages) is > 0 and var status) throw new HttpRequestException(Error, null, (HttpStatusCode)status);

        AIContent content = options?.Tools?.Any(tool => tool.Name == "order") == true && messages[^1].Role != ChatRole.Tool
            ? new FunctionCallContent("functions.order:0", "order", new Dictionary<string, object?>())
            : new TextContent(name);
        yield return new ChatResponseUpdate(ChatRole.Assistant, [content, new UsageContent(new() { InputTokenCount = 500, OutputTokenCount = 500 })]);
    }

    public override object? GetService(Type serviceType, object? serviceKey = null) =>
        serviceType == typeof(ChatClientMetadata) ? new ChatClientMetadata("test", null, name) : null;
}
