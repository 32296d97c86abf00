// Compiled into the program of each release, like Checks.cs.
using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;

/// <summary>A language model whose answers come from a function.</summary>
internal sealed class ScriptedModel(Func<Prompt, Task<AIContent>> answer) : IChatClient
{
    public static AIContent Say(string text) => new TextContent(text);

    public static AIContent Call(string function, Dictionary<string, object?>? arguments = null) =>
        new FunctionCallContent($"{Guid.NewGuid():n}", function, arguments ?? []);

    public async Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        var prompt = new Prompt([.. messages], options?.Tools is { Count: > 0 }, cancellationToken);
        return new ChatResponse(new ChatMessage(ChatRole.Assistant, [await answer(prompt)]));
    }

    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages,
        ChatOptions? options = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var response = await GetResponseAsync(messages, options, cancellationToken);
        foreach (var update in response.ToChatResponseUpdates()) yield return update;
    }

    public object? GetService(Type serviceType, object? serviceKey = null) => null;

    public void Dispose()
    {
    }
}

internal sealed record Prompt(List<ChatMessage> Messages, bool HasTools, CancellationToken CancellationToken)
{
    /// <summary>The texts of the user, oldest first.</summary>
    public List<string> Said => [.. Messages.Where(message => message.Role == ChatRole.User).Select(message => message.Text)];

    /// <summary>The results of the functions that were called since the last message of the user.</summary>
    public List<string> Results =>
    [
        .. Messages.Skip(Messages.FindLastIndex(message => message.Role == ChatRole.User))
            .SelectMany(message => message.Contents).OfType<FunctionResultContent>().Select(result => $"{result.Result}"),
    ];
}
