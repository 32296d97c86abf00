using System.Runtime.CompilerServices;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Tests.Models;

/// <summary>
/// A language model whose answers come from a function of the test, which gets the instructions and the text. For null the model never answers,
/// and an answer that ends in "..." counts as cut off.
/// </summary>
internal sealed class TextModel(Func<string, string, string?> write) : TestModel
{
    protected override async IAsyncEnumerable<ChatResponseUpdate> AnswerAsync(
        List<ChatMessage> messages, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var answer = write(messages[0].Text, messages[^1].Text);
        if (answer is null) await Task.Delay(Timeout.Infinite, cancellationToken);
        yield return new ChatResponseUpdate(ChatRole.Assistant, answer)
        {
            FinishReason = answer!.EndsWith("...") ? ChatFinishReason.Length : ChatFinishReason.Stop,
        };
    }
}
