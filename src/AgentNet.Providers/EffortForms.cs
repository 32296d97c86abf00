using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace AgentNet.Providers;

/// <summary>
/// Each generation of a provider's models takes the effort of thinking in another form, and the libraries write only one. If a model refuses that,
/// the request is sent again in the next form, with which later requests begin.
/// </summary>
internal abstract partial class EffortForms(HttpMessageHandler network) : DelegatingHandler(network)
{
    private readonly ConcurrentDictionary<(string Model, string Form), bool> _refused = [];

    /// <summary>Returns the tokens for thinking that stand for an effort.</summary>
    protected static int BudgetOf(string effort) => effort.ToUpperInvariant() switch
    {
        "MINIMAL" => 0,
        "LOW" => 1024,
        "MEDIUM" => 8192,
        _ => 24_576,
    };

    /// <summary>Returns the name of the form that a request has, or null if no other form could replace it.</summary>
    protected abstract string? FormOf(JsonObject request);

    /// <summary>Writes the next form into a request.</summary>
    protected abstract void Replace(JsonObject request);

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.Content is not { Headers.ContentType.MediaType: "application/json" } original) return await base.SendAsync(request, cancellationToken);

        // Most requests are accepted as they are, and are never parsed.
        await original.LoadIntoBufferAsync(cancellationToken);
        var first = _refused.IsEmpty ? await base.SendAsync(request, cancellationToken) : null;
        if (first is not null && !await IsAboutFormAsync(first, cancellationToken)) return first;

        var body = JsonNode.Parse(await original.ReadAsByteArrayAsync(cancellationToken))!.AsObject();
        var model = $"{body["model"] ?? request.RequestUri!.AbsolutePath.Split(':')[0]}";
        while (first is null && FormOf(body) is { } known && _refused.ContainsKey((model, known))) Replace(body);

        var response = first ?? await SendBodyAsync();
        List<string> refused = [];
        while (FormOf(body) is { } form && await IsAboutFormAsync(response, cancellationToken))
        {
            response.Dispose();
            refused.Add(form);
            Replace(body);
            response = await SendBodyAsync();
        }

        if (response.IsSuccessStatusCode) refused.ForEach(form => _refused[(model, form)] = true);
        return response;

        async Task<HttpResponseMessage> SendBodyAsync()
        {
            request.Content = JsonContent.Create(body);
            await request.Content.LoadIntoBufferAsync(cancellationToken);
            return await base.SendAsync(request, cancellationToken);
        }
    }

    private static async Task<bool> IsAboutFormAsync(HttpResponseMessage response, CancellationToken cancellationToken) =>
        response.StatusCode == HttpStatusCode.BadRequest && Unsupported().IsMatch(await response.Content.ReadAsStringAsync(cancellationToken));

    [GeneratedRegex(@"(thinking|effort).{0,80}not supported|not support.{0,40}(thinking|effort)|only works in thinking mode", RegexOptions.IgnoreCase)]
    private static partial Regex Unsupported();
}
