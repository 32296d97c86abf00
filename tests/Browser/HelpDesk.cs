using System.Runtime.CompilerServices;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace BrowserTests;

/// <summary>A model that calls a broken function, and then apologizes.</summary>
internal sealed class HelpDesk : IChatClient
{
    public static AIAgent CreateAgent() => new HelpDesk().AsAIAgent(
        "You answer questions about orders. Be brief.",
        "help-desk",
        tools: [AIFunctionFactory.Create(string (int order) => throw new InvalidOperationException("no such column: carrier"), "find_order")]);

    public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options, CancellationToken cancellationToken) =>
        Task.FromResult(new ChatResponse(new ChatMessage(ChatRole.Assistant, [messages.Last().Role == ChatRole.User
            ? new FunctionCallContent("1", "find_order", new Dictionary<string, object?> { ["order"] = 17 })
            : new TextContent("I cannot look up your order right now.")])));

    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        foreach (var update in (await GetResponseAsync(messages, options, cancellationToken)).ToChatResponseUpdates()) yield return update;
    }

    public object? GetService(Type serviceType, object? serviceKey) => null;

    public void Dispose()
    {
    }
}
