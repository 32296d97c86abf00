using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

/// <summary>A script that stands in for a language model while Models:default is not set.</summary>
public sealed class DemoModel : IChatClient
{
    public async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken stop)
    {
        var last = messages.Last();
        var (text, tool) = last.Contents is [FunctionResultContent result] ? ($"{result.Result}", null)
            : Regex.IsMatch(last.Text, "(?i)refund.*[0-9]") ? ("I am sorry about that. Let me ask for your refund.", "refund")
            : Regex.IsMatch(last.Text, "(?i)order") ? ("Let me look that up.", "list_orders")
            : ("I am only a script, and know two requests: “Where are my orders?” and “Refund order 1, it is broken.”", null);
        foreach (var word in Regex.Split(text, "(?= )"))
        {
            await Task.Delay(100, stop);
            yield return new(ChatRole.Assistant, word);
        }

        var arguments = new Dictionary<string, object?> { ["orderId"] = Regex.Match(last.Text, "[0-9]+").Value, ["reason"] = last.Text };
        if (tool is not null) yield return new(ChatRole.Assistant, [new FunctionCallContent($"{Guid.NewGuid()}", tool, arguments)]);
    }

    public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options, CancellationToken stop) =>
        GetStreamingResponseAsync(messages, options, stop).ToChatResponseAsync(stop);

    public object? GetService(Type serviceType, object? serviceKey) => null;

    public void Dispose() { }
}
