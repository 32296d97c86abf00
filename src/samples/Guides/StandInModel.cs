using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Extensions.AI;

/// <summary>
/// Stands in for a language model, and understands nothing. It calls each of its tools once with the newest number that the user has
/// written, and answers with the results. It keeps no state, so it also works after a restart.
/// </summary>
sealed class StandInModel : IChatClient
{
    public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options, CancellationToken stop) =>
        Task.FromResult(new ChatResponse(new ChatMessage(ChatRole.Assistant, [Answer([.. messages], options?.Tools ?? [])])));

    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken stop)
    {
        foreach (var update in (await GetResponseAsync(messages, options, stop)).ToChatResponseUpdates()) yield return update;
    }

    public object? GetService(Type serviceType, object? serviceKey) => null;

    public void Dispose() { }

    private static AIContent Answer(List<ChatMessage> messages, IList<AITool> tools)
    {
        var written = messages.Where(message => message.Role == ChatRole.User).Select(message => message.Text).ToList();
        if (written.SelectMany(text => Regex.Matches(text, "[0-9]{1,9}")).LastOrDefault() is not { } number)
            return new TextContent("I am a stand-in for a model. Please name a number, such as order 17.");

        // After an update, a note before the request lists the calls that are done.
        if (written is [.., var note, _] && Regex.Matches(note, "(?<=\nResult: \").*(?=\")") is { Count: > 0 } done)
            return new TextContent(string.Join(' ', done));

        var turn = messages.Skip(messages.FindLastIndex(message => message.Role == ChatRole.User)).SelectMany(message => message.Contents).ToList();
        var called = turn.OfType<FunctionCallContent>().Select(call => call.Name).ToHashSet();
        if (tools.OfType<AIFunctionDeclaration>().FirstOrDefault(tool => !called.Contains(tool.Name)) is { } next)
            return new FunctionCallContent($"{Guid.NewGuid():n}", next.Name, ArgumentsFor(next.JsonSchema, number.Value));

        var results = turn.OfType<FunctionResultContent>().Select(result => result.Result).ToList();
        return new TextContent(results.Count == 0 ? "I have no tool for that." : string.Join(' ', results));
    }

    private static Dictionary<string, object?> ArgumentsFor(JsonElement schema, string number) => !schema.TryGetProperty("properties", out var parameters)
        ? []
        : parameters.EnumerateObject().ToDictionary(
            parameter => parameter.Name,
            object? (parameter) => $"{parameter.Value}".Contains("string") ? number : int.Parse(number));
}
