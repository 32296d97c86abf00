using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges;

/// <summary>Providers attach citations to a text, to an empty one, or to a content that has nothing else.</summary>
internal static class Citations
{
    public static List<CitationAnnotation> Of(ChatMessage message) =>
        [.. message.Contents.SelectMany(content => content.Annotations ?? []).OfType<CitationAnnotation>()];

    /// <summary>Returns content without text, which the clients of models leave out of later requests.</summary>
    public static AIContent ToContent(IEnumerable<AIAnnotation> citations) => new() { Annotations = [.. citations] };
}
