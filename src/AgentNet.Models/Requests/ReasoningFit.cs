using AgentNet.AI.Metering;
using AgentNet.Models.Servers;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Requests;

/// <summary>
/// Leaves out the reasoning that a provider would refuse in one request: that of other providers, and all that it has refused before. Both facts are
/// properties of the answers, so they reach each replay, member and node that the answers reach.
/// </summary>
/// <param name="member">The member of a team that sends the request, or an empty text.</param>
internal sealed class ReasoningFit(IChatClient model, string member)
{
    private const string WriterProperty = "agentnet_reasoning_of";

    // Claude binds its thinking to the instructions and tools, which differ between members.
    private readonly string _writer = model.GetService<ChatClientMetadata>()?.ProviderName switch
    {
        "anthropic" when member != "" => $"anthropic {member}",
        var provider => provider ?? "",
    };

    private bool _isRefused;
    private bool _hasReasoned;

    public IReadOnlyList<ChatMessage> LeaveOut(IReadOnlyList<ChatMessage> messages)
    {
        var start = _isRefused ? messages.Count : Attachments.FindStart(messages, _writer);
        return start == 0 && !messages.Any(IsOfOther)
            ? messages
            : [.. messages.Select((message, index) => index < start || IsOfOther(message) ? Attachments.Remove(message) : message)];
    }

    /// <summary>Returns true if the next try leaves out more. All reasoning goes, since each signature may depend on the blocks before it.</summary>
    public bool TryLeaveOutAll(IReadOnlyList<ChatMessage> messages, Refusal refusal)
    {
        var isAboutReasoning = refusal.Kind == RefusalKind.Invalid && refusal.Mentions("signature", "redacted_thinking", "`thinking`");
        if (!isAboutReasoning || !LeaveOut(messages).Any(Attachments.HasThinking)) return false;

        _isRefused = true;
        return true;
    }

    public void Note(ChatResponseUpdate update) => _hasReasoned |= update.Contents is [TextReasoningContent, ..] or [.., TextReasoningContent];

    /// <summary>Returns the last update of the answer, with what later requests must know. Null if there is nothing.</summary>
    public ChatResponseUpdate? End()
    {
        var properties = _isRefused ? Attachments.MarkStart(null, _writer) : null;
        if (_hasReasoned) (properties ??= [])[WriterProperty] = _writer;
        return properties is null ? null : new ChatResponseUpdate { AdditionalProperties = properties };
    }

    private bool IsOfOther(ChatMessage message) => message.AdditionalProperties?.GetValueOrDefault(WriterProperty) is { } writer && $"{writer}" != _writer;
}
