using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Extensions.AI;

namespace AgentNet.Testing.Tests.Replays;

/// <summary>Makes the calls that a function chooses for a question, one at a time. Its answer depends on all that it was sent.</summary>
internal sealed class ShopModel(Func<string, (string Name, object Arguments)[]> plan) : TestModel
{
    public Func<string, (string Name, object Arguments)[]> Plan { get; set; } = plan;

    public ConcurrentQueue<ChatOptions?> Requests { get; } = [];

    /// <summary>Runs before each answer, with the number of the request.</summary>
    public Func<int, Task> BeforeAnswer { get; set; } = _ => Task.CompletedTask;

    protected override async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
        List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Requests.Enqueue(options);
        await BeforeAnswer(Requests.Count);
        var asked = messages.FindLastIndex(message => message.Role == ChatRole.User);
        var results = messages.Skip(asked).SelectMany(message => message.Contents)
            .OfType<FunctionResultContent>().Select(result => $"{result.Result}").ToList();
        var questions = messages.Where(message => message.Role == ChatRole.User).Select(message => message.Text);
        var tools = options?.Tools?.Select(tool => tool.Name) ?? [];
        AIContent content = Plan(messages[asked].Text).ElementAtOrDefault(results.Count) is ({ } name, var arguments)
            ? new FunctionCallContent($"{Guid.NewGuid()}", name, JsonSerializer.SerializeToElement(arguments).Deserialize<Dictionary<string, object?>>())
            : new TextContent($"{options?.Instructions} {string.Join('+', tools)} {string.Join('+', questions)} {string.Join('+', results)}");
        yield return new ChatResponseUpdate(ChatRole.Assistant, [content, new UsageContent(new() { InputTokenCount = 900, OutputTokenCount = 100 })]);
    }
}
