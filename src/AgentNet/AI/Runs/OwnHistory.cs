using Microsoft.Extensions.AI;

namespace AgentNet.AI.Runs;

/// <summary>Reads the list of messages that an application keeps itself. A run that has waited leaves gaps in it.</summary>
internal static class OwnHistory
{
    private const string NoResult = "This call has no result here. If it waits for an approval, it continues by itself. Do not repeat it.";

    /// <summary>Returns the messages after the last one of the agent.</summary>
    public static List<ChatMessage> FindNew(List<ChatMessage> messages) =>
        messages[(messages.FindLastIndex(message => message.Role == ChatRole.Assistant) + 1)..];

    /// <summary>Returns the messages without the node's approval requests, and with a result after each call, as providers demand.</summary>
    public static List<ChatMessage> Repair(List<ChatMessage> messages)
    {
        List<ChatMessage> repaired = [];
        List<string> open = [];
        Dictionary<string, FunctionResultContent> standIns = [];
        foreach (var message in messages)
        {
            var contents = message.Contents.Where(content => !CallerApprovals.IsOwn(content) && !TryMoveUp(content)).ToList();
            if (contents.Count == 0) continue;

            // Some providers split an answer into several messages.
            if (open.Count > 0 && (message.Role == ChatRole.User || contents.Exists(IsNotice)) && !contents.Exists(AnswersCall))
            {
                repaired.Add(new ChatMessage(ChatRole.Tool, [.. open.Select(id => standIns[id] = new FunctionResultContent(id, NoResult))]));
                open.Clear();
            }

            foreach (var call in contents.OfType<FunctionCallContent>())
            {
                open.Add(call.CallId);
                standIns.Remove(call.CallId);
            }

            foreach (var result in contents.OfType<FunctionResultContent>()) open.RemoveAll(id => id == result.CallId);
            repaired.Add(contents.Count == message.Contents.Count ? message : message.Clone());
            if (repaired[^1] != message) repaired[^1].Contents = contents;
        }

        return repaired;

        bool TryMoveUp(AIContent content)
        {
            if (content is not FunctionResultContent late || !standIns.Remove(late.CallId, out var standIn)) return false;

            standIn.Result = late.Result;
            return true;
        }
    }

    private static bool IsNotice(AIContent content) => content is TextContent { Text: RunAnswer.Waits or RunAnswer.IsHeld }
        || $"{content.AdditionalProperties?.GetValueOrDefault(RunUpdates.NoticeProperty)}" == "waiting";

    private static bool AnswersCall(AIContent content) => content is ToolApprovalResponseContent or FunctionResultContent;
}
