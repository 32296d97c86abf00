using System.Text.Json.Nodes;

namespace AgentNet.Models.Servers;

/// <summary>Collects the sources of a chat completion: OpenAI's annotations, and the lists that Perplexity and xAI put beside the choices.</summary>
internal sealed class AnswerSources
{
    private readonly List<JsonObject> _annotated = [];

    // Each event may repeat these lists, so the newest one counts.
    private JsonArray? _addresses;
    private JsonArray? _results;

    public void AddAnnotated(JsonObject message)
    {
        if (message["annotations"] is JsonArray annotations)
            _annotated.AddRange(annotations.OfType<JsonObject>().Select(annotation => annotation["url_citation"]).OfType<JsonObject>());
    }

    public void AddListed(JsonObject answer)
    {
        if (answer["citations"] is JsonArray { Count: > 0 } addresses) _addresses = addresses;
        if (answer["search_results"] is JsonArray { Count: > 0 } results) _results = results;
    }

    /// <summary>Returns the sources in the form of OpenAI's citations, or null. A list keeps its order, since the text cites by number, as in [3].</summary>
    public string? ToJson()
    {
        var results = (_results ?? []).OfType<JsonObject>().ToList();
        var listed = (_addresses ?? results.Select(result => result["url"])).OfType<JsonValue>().Select(address => $"{address}")
            .Where(address => !_annotated.Exists(citation => $"{citation["url"]}" == address))
            .Select(address => new JsonObject { ["url"] = address, ["title"] = results.Find(result => $"{result["url"]}" == address)?["title"]?.DeepClone() });
        JsonArray sources = [.. _annotated.Select(citation => citation.DeepClone()), .. listed];
        return sources.Count == 0 ? null : sources.ToJsonString();
    }
}
