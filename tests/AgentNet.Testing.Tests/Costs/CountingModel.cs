using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;

namespace AgentNet.Testing.Tests.Costs;

/// <summary>A model that uses 1,000 tokens of input and 100 of output. It refuses "refuse", and breaks off its answer to "break".</summary>
internal sealed class CountingModel(string id = "large") : TestModel
{
    public List<int?> Limits { get; } = [];

    public UsageDetails Usage { get; init; } = new() { InputTokenCount = 1000, OutputTokenCount = 100 };

    /// <summary>The calls of hosted tools in each answer.</summary>
    public AIContent[] Hosted { get; init; } = [];

    /// <summary>The model that really answers, as with a client that fails over.</summary>
    public string? AnswersAs { get; init; }

    public int LongestAnswer { get; init; } = int.MaxValue;

    protected override async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
        List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        lock (Limits) Limits.Add(options?.MaxOutputTokens);
        await Task.Yield();
        var asked = messages[^1].Text;
        if (asked == "refuse" || options?.MaxOutputTokens > LongestAnswer) throw new HttpRequestException("max_tokens is too large.");

        yield return new ChatResponseUpdate(ChatRole.Assistant, new string('a', 40)) { ModelId = AnswersAs ?? id };
        if (asked == "break") throw new IOException("The connection broke.");

        yield return new ChatResponseUpdate(ChatRole.Assistant, [.. Hosted, new UsageContent(Usage)]);
    }

    public override object? GetService(Type serviceType, object? serviceKey = null) =>
        serviceType == typeof(ChatClientMetadata) ? new ChatClientMetadata("test", null, id) : null;
}
