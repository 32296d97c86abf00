using System.Text.Json.Serialization;
using Microsoft.Extensions.AI;

namespace AgentNet.Gateway.Protocols.Chats;

/// <summary>A page or a document that a step cites.</summary>
/// <param name="Url">Only an address of the web, since a page makes a link of it.</param>
/// <param name="Span">The characters of the step's text that cite it first, if the provider names them.</param>
internal sealed record SourceView(string? Url, string Title, string? Snippet, [property: JsonIgnore] (int Start, int End)? Span)
{
    public static List<SourceView> Of(IEnumerable<CitationAnnotation> citations) => [.. citations.Select(Of).DistinctBy(source => source.Url ?? source.Title)];

    private static SourceView Of(CitationAnnotation citation)
    {
        var url = citation.Url is { IsAbsoluteUri: true, Scheme: "http" or "https" } address ? address : null;
        var region = citation.AnnotatedRegions?.OfType<TextSpanAnnotatedRegion>().FirstOrDefault();
        var span = region is { StartIndex: { } start, EndIndex: { } end } ? (start, end) : default((int, int)?);
        return new SourceView(url?.AbsoluteUri, citation.Title is { Length: > 0 } title ? title : url?.Host ?? "Document", citation.Snippet, span);
    }
}
