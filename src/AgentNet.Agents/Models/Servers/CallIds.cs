using System.Text;
using AgentNet.Tasks;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Models.Servers;

/// <summary>
/// Replaces the ids of calls that another model has written, and that this provider refuses: they have other characters, are too long, or repeat.
/// Ids stay as they are until that is known, since some models read them: Kimi expects its own, such as "functions.order:0".
/// </summary>
internal sealed class CallIds(IChatClient model) : DelegatingChatClient(model)
{
    // The limit of OpenAI's chat completions.
    private const int MaxLength = 40;

    private bool _replaces = model.GetService<ChatClientMetadata>()?.ProviderName == "anthropic";

    public static bool IsAboutIds(Refusal refusal) => refusal.Kind == RefusalKind.Invalid
        && (refusal.Mentions("tool_use.id", "tool_use_id", "toolUseId", "ids must be unique") || refusal.Param?.EndsWith("call_id", StringComparison.Ordinal) == true
            || (refusal.Param?.EndsWith("].id", StringComparison.Ordinal) == true && refusal.Param.Contains("tool_calls", StringComparison.Ordinal)));

    public override Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        Resend.WholeAsync(() => base.GetResponseAsync(_replaces ? Replace(messages) : messages, options, cancellationToken), ChangeAsync);

    public override IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) => Resend.StreamAsync(
        () => base.GetStreamingResponseAsync(_replaces ? Replace(messages) : messages, options, cancellationToken), ChangeAsync, cancellationToken);

    /// <summary>An id depends only on the calls before it, so that the beginning of a request stays the same.</summary>
    private static List<ChatMessage> Replace(IEnumerable<ChatMessage> messages)
    {
        var counts = new Dictionary<string, int>();
        return [.. messages.Select(message =>
        {
            List<AIContent> contents = [.. message.Contents.Select(Rename)];
            if (contents.SequenceEqual(message.Contents)) return message;

            var renamed = message.Clone();
            renamed.Contents = contents;
            return renamed;
        })];

        AIContent Rename(AIContent content)
        {
            if (content is FunctionCallContent made) counts[made.CallId] = counts.GetValueOrDefault(made.CallId) + 1;
            return content switch
            {
                FunctionCallContent call when FindOther(call.CallId) is { } id => new FunctionCallContent(id, call.Name, call.Arguments),
                FunctionResultContent result when FindOther(result.CallId) is { } id =>
                    new FunctionResultContent(id, result.Result) { Exception = result.Exception, AdditionalProperties = result.AdditionalProperties },
                _ => content,
            };
        }

        string? FindOther(string id) => counts.GetValueOrDefault(id) is var count && (count > 1 || !IsPortable(id))
            ? $"call_{TaskIds.Hash(Encoding.UTF8.GetBytes($"{id} {count}"))}"
            : null;
    }

    private static bool IsPortable(string id) => id.Length is > 0 and <= MaxLength && id.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-');

    private ValueTask<bool> ChangeAsync(Exception error, Refusal refusal) => new(!_replaces && (_replaces = IsAboutIds(refusal)));
}
