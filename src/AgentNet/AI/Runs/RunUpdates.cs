using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Runs;

/// <summary>Creates the updates that a caller gets.</summary>
internal static class RunUpdates
{
    /// <summary>The additional property of a text that the node has written, and no model.</summary>
    public const string NoticeProperty = "agentnet.notice";

    public const string Interrupted = "\n\n[This answer was interrupted, and starts again.]\n\n";

    public static TextContent Notice(string kind, string text) => new(text) { AdditionalProperties = new() { [NoticeProperty] = kind } };

    /// <summary>Returns a copy. The framework joins the raw representations of updates, so that is copied too.</summary>
    public static AgentResponseUpdate With(this AgentResponseUpdate update, IEnumerable<AIContent> contents, ResponseContinuationToken? token = null)
    {
        List<AIContent> own = [.. contents];
        var raw = (update.RawRepresentation as ChatResponseUpdate)?.Clone();
        raw?.Contents = own;
        raw?.ContinuationToken = token;
        return new AgentResponseUpdate(update.Role, own)
        {
            AdditionalProperties = update.AdditionalProperties,
            AgentId = update.AgentId,
            AuthorName = update.AuthorName,
            ContinuationToken = token,
            CreatedAt = update.CreatedAt,
            FinishReason = update.FinishReason,
            MessageId = update.MessageId,
            RawRepresentation = raw ?? update.RawRepresentation,
            ResponseId = update.ResponseId,
        };
    }
}
