using System.Text.RegularExpressions;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Servers;

/// <summary>
/// Replaces the ids of calls that another model has written, and that this provider refuses: they have other characters, are too long, or repeat.
/// Ids stay as they are until that is known, since some models read them: Kimi expects its own, such as "functions.order:0".
/// </summary>
internal sealed partial class CallIds(IChatClient model) : DelegatingChatClient(model)
{
    private bool _replaces = model.GetService<ChatClientMetadata>()?.ProviderName == "anthropic";

    /// <summary>Returns an id for a call that its server has given none.</summary>
    public static string Create() => $"call_{Guid.NewGuid():n}";

    /// <summary>Handoffs, approvals and the transcript pair a call with its result by the id.</summary>
    public static FunctionCallContent WithId(FunctionCallContent call) => call.CallId != "" ? call : new(Create(), call.Name, call.Arguments)
    {
        AdditionalProperties = call.AdditionalProperties, Exception = call.Exception,
    };

    public static bool IsAboutIds(Refusal refusal) => refusal.Kind == RefusalKind.Invalid
        && (refusal.Mentions("tool_use.id", "tool_use_id", "toolUseId", "ids must be unique") || IdField().IsMatch(refusal.Param ?? ""));

    public override Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        Resend.WholeAsync(() => base.GetResponseAsync(Prepare(messages), options, cancellationToken), ChangeAsync);

    public override IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) => Resend.StreamAsync(
        () => base.GetStreamingResponseAsync(Prepare(messages), options, cancellationToken), ChangeAsync, cancellationToken);

    [GeneratedRegex(@"(call_id|tool_calls\[\d+\]\.id)$")]
    private static partial Regex IdField();

    private IEnumerable<ChatMessage> Prepare(IEnumerable<ChatMessage> messages) => _replaces ? PortableIds.Replace(messages) : messages;

    private ValueTask<bool> ChangeAsync(Exception error, Refusal refusal) => new(!_replaces && (_replaces = IsAboutIds(refusal)));
}
