using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Tests.Callers;

/// <summary>Calls the tools that the user's last message names, at once if a + joins them. Other words choose the kind of its answer.</summary>
internal sealed class VisitModel(Visit visit) : TestModel
{
    protected override async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
        List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        // The clients of providers leave out approval requests and empty messages.
        var said = messages.Select(Visit.Describe).Where(line => !line.EndsWith(": ", StringComparison.Ordinal) && !line.Contains(": may "));
        var properties = options?.AdditionalProperties?.Where(one => one.Value is not JsonElement { ValueKind: JsonValueKind.Undefined });
        await visit.NoteAsync($"model {options?.Instructions} {options?.Temperature} {options?.ConversationId} {options?.Tools?.Count ?? 0} "
            + $"{string.Join(' ', properties?.Select(one => $"{one} {one.Value?.GetType().Name}") ?? [])} | {string.Join(" | ", said)}");
        CheckCalls(messages);

        var last = messages.FindLastIndex(message => message is { AuthorName: null, Text: not "" } && message.Role == ChatRole.User);
        var words = last < 0 ? [] : messages[last].Text.Split(' ');
        var since = messages.Skip(last).SelectMany(message => message.Contents).ToList();
        var open = (options?.Tools ?? []).Select(tool => tool.Name).Except(since.OfType<FunctionCallContent>().Select(call => call.Name));
        var wanted = words.Select(word => word.Split('+')).FirstOrDefault(names => open.Contains(names[0]));
        if (words.Contains("refuse") && wanted is null && !visit.IsModelMended) throw new HttpRequestException("No.", null, HttpStatusCode.BadRequest);

        var id = $"{Guid.NewGuid():n}";
        foreach (var content in wanted?.Select(Call) ?? Write(words, since, options))
        {
            yield return new(ChatRole.Assistant, [content]) { MessageId = id, ModelId = "small", RawRepresentation = this };
            if (content is not TextContent { Text: "40 " }) continue;

            await visit.BeforeBreak();
            await visit.DieAsync();
        }

        yield return new(ChatRole.Assistant, [new UsageContent(new() { InputTokenCount = 7, OutputTokenCount = 3, TotalTokenCount = 10 })])
        {
            MessageId = id,
            ConversationId = words.Contains("remember") ? $"{options?.ConversationId}c" : null,
            FinishReason = wanted is not null ? ChatFinishReason.ToolCalls
                : words.Contains("long") ? ChatFinishReason.Length
                : words.Contains("rude") ? ChatFinishReason.ContentFilter
                : ChatFinishReason.Stop,
        };
    }

    private static AIContent Call(string name) => new FunctionCallContent($"{Guid.NewGuid():n}", name, new Dictionary<string, object?> { ["order"] = 17 });

    /// <summary>Providers refuse a call that is not followed by its result, and a result without its call.</summary>
    private static void CheckCalls(List<ChatMessage> messages)
    {
        HashSet<string> open = [];
        foreach (var message in messages)
        {
            var isStray = message.Contents.OfType<FunctionResultContent>().Any(result => !open.Remove(result.CallId));
            if (isStray || (open.Count > 0 && message.Text != "")) throw new PermanentTaskException("bad-history", Visit.Describe(message));
            open.UnionWith(message.Contents.OfType<FunctionCallContent>().Select(call => call.CallId));
        }
    }

    private IEnumerable<AIContent> Write(string[] words, List<AIContent> since, ChatOptions? options)
    {
        if (words.Contains("think")) yield return new TextReasoningContent("Hm.");

        string[] texts = options?.ResponseFormat is ChatResponseFormatJson ? ["""{"total":""", "40}"]
            : words.Contains("break") ? (visit.HasDied ? ["We pay ", "forty."] : ["Your refund is ", "40 "])
            : ["Well, ", string.Join(", ", since.OfType<FunctionResultContent>().Select(result => result.Result)), "."];
        foreach (var text in texts) yield return new TextContent(text);

        if (words.Contains("link")) yield return new UriContent("https://example.com/a.png", "image/png");
        if (words.Contains("draw")) yield return new DataContent(new byte[] { 1, 2, 3 }, "image/png");
    }
}
