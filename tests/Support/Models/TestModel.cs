using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;

namespace Support;

/// <summary>
/// The model of tests whose answers depend on the request, so that the list of a `ScriptedModel` does not do. A function gives
/// an answer of one content. A model that streams, waits or keeps state overrides <see cref="AnswerAsync"/>.
/// </summary>
internal class TestModel(Func<List<ChatMessage>, ChatOptions?, AIContent>? answer = null) : IChatClient
{
    /// <summary>What each answer of the function uses.</summary>
    public UsageDetails? UsagePerAnswer { get; init; }

    public Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

    public IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        AnswerAsync([.. messages], options, cancellationToken);

    public virtual object? GetService(Type serviceType, object? serviceKey = null) => null;

    public void Dispose()
    {
    }

    protected static ChatResponseUpdate Say(string text) => Update(new TextContent(text));

    protected static ChatResponseUpdate Update(params AIContent[] contents) => new(ChatRole.Assistant, [.. contents]);

    protected virtual async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
        List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        yield return Update(answer!(messages, options));
        if (UsagePerAnswer is { } usage) yield return Update(new UsageContent(usage));
    }
}
