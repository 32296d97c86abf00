using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using AgentNet.Models.Servers;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Conversations;

/// <summary>A model whose answers a test lists. A piece is a text, any content, an exception to throw, or a task to wait for.</summary>
internal sealed class StagedModel : TestModel
{
    private readonly ConcurrentQueue<object[]> _answers = [];
    private int _calls;

    public static Task Never { get; } = new TaskCompletionSource().Task;

    public ConcurrentQueue<(List<ChatMessage> Messages, ChatOptions? Options)> Requests { get; } = [];

    public ContextWindow? Window { get; set; }

    public IEnumerable<string> LastRequest => Describe(Requests.Last().Messages);

    public static IEnumerable<string> Describe(IEnumerable<ChatMessage> messages) =>
        messages.Select(message => $"{message.Role}: {string.Join(" + ", message.Contents.Select(content => content switch
        {
            TextContent text => text.Text,
            FunctionCallContent call => $"call {call.Name}",
            FunctionResultContent result => $"{result.Result}",
            DataContent file => $"{file.MediaType} of {file.Data.Length}",
            HostedFileContent file => $"file {file.Name}",
            _ => content.GetType().Name,
        }))}");

    public void Reset()
    {
        Window = null;
        _answers.Clear();
        Requests.Clear();
    }

    public StagedModel Answer(params object[] pieces)
    {
        _answers.Enqueue(pieces);
        return this;
    }

    public FunctionCallContent Call(string name, object? input = null) =>
        new($"call-{Interlocked.Increment(ref _calls)}", name, input is null ? [] : new Dictionary<string, object?> { ["input"] = input });

    protected override async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
        List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        if (!_answers.TryDequeue(out var pieces)) throw new PermanentTaskException("invalid-request", "The test has listed no more answers.");

        Requests.Enqueue((messages, options));
        foreach (var piece in pieces)
        {
            if (piece is Exception error) throw error;
            if (piece is Task wait) await wait.WaitAsync(cancellationToken);
            else yield return new ChatResponseUpdate(ChatRole.Assistant, [piece as AIContent ?? new TextContent((string)piece)]);
        }

        yield return new ChatResponseUpdate(ChatRole.Assistant, [new UsageContent(new() { InputTokenCount = 100, OutputTokenCount = 10 })]);
    }

    public override object? GetService(Type serviceType, object? serviceKey = null) => serviceType == typeof(ContextWindow) ? Window : null;
}
