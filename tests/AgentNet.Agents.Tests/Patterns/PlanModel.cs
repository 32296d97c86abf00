using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Patterns;

/// <summary>A model that makes the calls of its plan, and then sums up. An entry has the calls of one answer: "clean, heat", or "note {json}".</summary>
internal sealed class PlanModel(Trial trial, string name, string[] plan) : TestModel
{
    public const int Tokens = 1100;

    protected override async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
        List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var contents = messages.SelectMany(message => message.Contents).ToList();
        var tools = string.Join(' ', options?.Tools?.Select(tool => tool.Name) ?? []);
        await trial.DoAsync($"{name} with [{tools}] reads {string.Join(" / ", contents.Select(TextOf).Where(text => text != ""))}", isRequest: true);

        var results = contents.OfType<FunctionResultContent>().Where(result => result.CallId.StartsWith($"{name}:", StringComparison.Ordinal)).ToList();
        var done = results.DistinctBy(result => result.CallId.Split(':')[1]).Count();
        List<AIContent> answer = done < plan.Length && tools != ""
            ? [.. plan[done].Split(", ").Select((call, index) => ToCall($"{name}:{done}:{index}", call.Split(' ', 2)))]
            : [new TextContent($"<{name}: {TextOf(contents[^1])}>")];
        yield return new ChatResponseUpdate(ChatRole.Assistant, answer) { MessageId = $"{Guid.NewGuid()}" };
        yield return new ChatResponseUpdate { Contents = [new UsageContent(new() { InputTokenCount = Tokens - 100, OutputTokenCount = 100 })] };
    }

    private static FunctionCallContent ToCall(string id, string[] call) =>
        new(id, call[0], JsonSerializer.Deserialize<Dictionary<string, object?>>(call is [_, var json] ? json : """{"room":"7"}"""));

    // A node has its own words for a function that has thrown.
    private static string TextOf(AIContent content) => content switch
    {
        TextContent text => text.Text,
        FunctionCallContent call => $"{call.Name}()",
        FunctionResultContent { Result: JsonElement { ValueKind: not JsonValueKind.String } json } => JsonSerializer.Serialize(json),
        FunctionResultContent result => $"{result.Result}".Replace("the function failed", "Function failed", StringComparison.Ordinal),
        _ => "",
    };
}
