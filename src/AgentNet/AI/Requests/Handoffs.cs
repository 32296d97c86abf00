using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>The calls with which a member of Agent Framework's handoff chooses the next member.</summary>
internal static class Handoffs
{
    public static bool Is(string function) => function.StartsWith("handoff_to_", StringComparison.Ordinal);

    public static bool AreOffered(ChatOptions? options) => options?.Tools?.Any(tool => Is(tool.Name)) == true;

    /// <summary>
    /// Passes on an answer with its first handoff, and only if it has no other call. Some servers send both although the framework forbids it, and the
    /// framework then runs neither. The model can hand off once it has its results.
    /// </summary>
    public static async IAsyncEnumerable<ChatResponseUpdate> KeepAloneAsync(IAsyncEnumerable<ChatResponseUpdate> answer)
    {
        ChatResponseUpdate? handoff = null;
        var hasOtherCall = false;
        await foreach (var update in answer)
        {
            var calls = update.Contents.OfType<FunctionCallContent>().Where(call => !call.InformationalOnly).ToLookup(call => Is(call.Name));
            hasOtherCall |= calls[false].Any();
            if (calls[true].FirstOrDefault() is { } first)
            {
                handoff ??= new ChatResponseUpdate(update.Role, [first]) { MessageId = update.MessageId, ResponseId = update.ResponseId };
                update.Contents = [.. update.Contents.Except(calls[true])];
            }

            yield return update;
        }

        if (handoff is not null && !hasOtherCall) yield return handoff;
    }
}
