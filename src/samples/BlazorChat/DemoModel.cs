using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;

namespace BlazorChat;

/// <summary>A script that stands in for a language model. It adds each word of a message to the basket, and leaves time for a kill.</summary>
public sealed class DemoModel : IChatClient
{
    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var items = messages.Last(message => message.Role == ChatRole.User).Text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var added = messages.Reverse().TakeWhile(message => message.Role != ChatRole.User).Count(message => message.Role == ChatRole.Tool);
        await Task.Delay(TimeSpan.FromSeconds(3), cancellationToken);
        yield return added < items.Length
            ? new(ChatRole.Assistant, [new FunctionCallContent($"{Guid.NewGuid()}", "add", new Dictionary<string, object?> { ["item"] = items[added] })])
            : new(ChatRole.Assistant, "It is all in your basket.");
    }

    public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options, CancellationToken cancellationToken) =>
        GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

    public object? GetService(Type serviceType, object? serviceKey) => null;

    public void Dispose() { }
}
