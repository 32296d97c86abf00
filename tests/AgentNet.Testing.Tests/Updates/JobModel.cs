using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.Extensions.AI;

namespace AgentNet.Testing.Tests.Updates;

/// <summary>
/// Answers a request such as "word7 find0:1001 pay0:1002". It calls the tool of each job that the prompt does not show as
/// settled, or hands off to a member that has it. Then it repeats all words of the conversation.
/// </summary>
internal sealed class JobModel(bool isForgetful) : IChatClient
{
    public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options, CancellationToken cancellationToken) =>
        GetStreamingResponseAsync(messages, options, cancellationToken).ToChatResponseAsync(cancellationToken);

    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await Task.CompletedTask;
        yield return new(ChatRole.Assistant, [Answer([.. messages], [.. options?.Tools ?? []])]);
    }

    public object? GetService(Type serviceType, object? serviceKey = null) => null;

    public void Dispose()
    {
    }

    private static FunctionCallContent Call(AITool tool, int job) => new(
        $"{Guid.NewGuid():n}",
        tool.Name,
        ((AIFunctionDeclaration)tool).JsonSchema.GetProperty("properties").EnumerateObject().Where(HasNoDefault)
            .ToDictionary(parameter => parameter.Name, object? (parameter) => parameter.Name.StartsWith("job") ? job : Invent(parameter.Value)));

    private static bool HasNoDefault(JsonProperty field) => !field.Value.TryGetProperty("default", out _);

    /// <summary>Returns a value that fits a schema, and is not the one that a missing field gets.</summary>
    private static JsonElement Invent(JsonElement schema) => JsonSerializer.SerializeToElement<object>(
        schema.TryGetProperty("enum", out var choices) ? choices[choices.GetArrayLength() - 1]
        : schema.TryGetProperty("items", out var item) ? new[] { Invent(item), Invent(item) }
        : schema.TryGetProperty("properties", out var fields) ? fields.EnumerateObject().Where(HasNoDefault).ToDictionary(one => one.Name, one => Invent(one.Value))
        : $"{schema.GetProperty("type")}" switch { "boolean" => true, "string" => "text", _ => 250 });

    private AIContent Answer(List<ChatMessage> messages, List<AITool> tools)
    {
        CheckPairs(messages);
        var request = messages.FindLast(message => message.Text.StartsWith("word"))!.Text;
        var open = Regex.Matches(request, @"(\w+):(\d+)").Select(job => (Tool: job.Groups[1].Value, Number: int.Parse(job.Groups[2].Value)))
            .Where(job => !IsSettled(job.Number, messages)).ToList();
        foreach (var (id, number) in open)
            if (tools.Find(tool => tool.Description == id) is { } own) return Call(own, number);

        // Only one member has a tool, and one handoff is enough to reach the first member, which knows all others.
        foreach (var (id, _) in open)
            if (tools.Find(tool => tool.Description.Contains($" {id} ")) is { } handoff) return new FunctionCallContent($"{Guid.NewGuid():n}", handoff.Name);

        var words = messages.Select(message => Regex.Match(message.Text, @"^word\d+").Value).Where(word => word != "");
        return new TextContent($"I have read {string.Join(' ', words)} .");
    }

    /// <summary>Providers refuse a prompt with a call that has no result.</summary>
    private static void CheckPairs(List<ChatMessage> messages)
    {
        var contents = messages.SelectMany(message => message.Contents).ToList();
        var results = contents.OfType<FunctionResultContent>().Select(result => result.CallId).Order();
        if (!contents.OfType<FunctionCallContent>().Select(call => call.CallId).Order().SequenceEqual(results))
            throw new PermanentTaskException("unpaired", "The calls and results of the prompt do not match.");
    }

    private bool IsSettled(int job, List<ChatMessage> messages)
    {
        var contents = messages.SelectMany(message => message.Contents).ToList();
        var calls = contents.OfType<FunctionCallContent>().Where(call => JsonSerializer.Serialize(call.Arguments).Contains($"{job}"))
            .Select(call => call.CallId);
        return contents.OfType<FunctionResultContent>().Any(result => calls.Contains(result.CallId) && !$"{result.Result}".StartsWith("Error"))
            || (!isForgetful && messages.Exists(message => Regex.IsMatch(message.Text, $"Call: .*{job}.*\nResult: \"(?!Error)")));
    }
}
