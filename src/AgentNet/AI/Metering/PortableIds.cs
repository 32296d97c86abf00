using System.Text;
using AgentNet.Tasks;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Metering;

/// <summary>Gives calls ids that all providers accept.</summary>
internal static class PortableIds
{
    // The limit of OpenAI's chat completions.
    private const int MaxLength = 40;

    /// <summary>An id depends only on the calls before it, so that the beginning of a request stays the same.</summary>
    public static List<ChatMessage> Replace(IEnumerable<ChatMessage> messages)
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

    public static bool IsPortable(string id) =>
        id.Length is > 0 and <= MaxLength && id.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-');
}
