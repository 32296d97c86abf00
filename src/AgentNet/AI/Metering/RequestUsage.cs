using Microsoft.Extensions.AI;

namespace AgentNet.AI.Metering;

/// <summary>Collects what one request has used. Clients disagree on whether input and output include their cached and thinking tokens.</summary>
/// <param name="repeatsTotals">Whether each report has the total so far, as those of OpenAI's client do.</param>
internal sealed class RequestUsage(bool repeatsTotals)
{
    private UsageCounts _earlier;
    private UsageDetails? _announced;
    private UsageDetails? _reported;
    private object? _rawUsage;
    private JsonObject? _usageAtEnd;
    private int? _queries;
    private bool _hasBegun;

    // By the ids of the calls, since a stream has several updates for each.
    private HashSet<string>? _searchCalls;
    private HashSet<string>? _otherCalls;

    /// <summary>Input and output are 0 unless the provider has reported them.</summary>
    public UsageCounts Counts => _earlier + CountCurrent();

    public void Note(ChatResponseUpdate update)
    {
        if (!_hasBegun) _announced = ProviderUsage.FindAnnounced(update);
        _hasBegun = true;
        if (update.FinishReason is not null) _usageAtEnd ??= ProviderUsage.Find(update.RawRepresentation);
        for (var index = 0; index < update.Contents.Count; index++)
        {
            switch (update.Contents[index])
            {
                case UsageContent usage:
                    if (repeatsTotals || _reported is null) _reported = new UsageDetails();
                    _reported.Add(usage.Details);
                    _rawUsage = usage.RawRepresentation;
                    break;
                case FunctionResultContent:
                    BeginNext();
                    break;
                case WebSearchToolCallContent search:
                    (_searchCalls ??= []).Add(search.CallId);
                    _queries = ProviderUsage.CountQueriesOfGemini(search) ?? _queries;
                    break;
                case ToolCallContent call and not (FunctionCallContent or McpServerToolCallContent):
                    (_otherCalls ??= []).Add(call.CallId);
                    break;
            }
        }
    }

    /// <summary>A client that runs functions itself begins a new request after their results.</summary>
    private void BeginNext()
    {
        _earlier = Counts;
        _announced = _reported = null;
        _rawUsage = _usageAtEnd = null;
        _queries = null;
        _searchCalls = _otherCalls = null;
    }

    private UsageCounts CountCurrent()
    {
        var usage = _reported ?? _announced;
        var raw = ProviderUsage.Find(_rawUsage) ?? _usageAtEnd;

        // Google's client has the results of hosted tools beside the input. The names of cache writes are those of Anthropic's and AWS's clients.
        var input = Math.Max(0, usage?.InputTokenCount ?? 0) + CountOf("ToolUsePromptTokenCount");
        var output = Math.Max(0, usage?.OutputTokenCount ?? 0);
        var cached = Math.Max(RawCountOf(provider => provider.CacheReads), usage?.CachedInputTokenCount ?? 0);
        var written = Math.Max(RawCountOf(provider => provider.CacheWrites), CountOf(ProviderUsage.CacheWrites) + CountOf("CacheWriteInputTokens"));
        var reasoning = Math.Max(RawCountOf(provider => provider.Reasoning), usage?.ReasoningTokenCount ?? 0);
        if (input > 0 && usage!.TotalTokenCount - input - output is >= 0 and var rest)
        {
            // What only the total has is the cache if it has that size, and otherwise thinking.
            var isCache = rest == cached + written && rest != reasoning;
            if (isCache || Math.Max(cached, written) > input) input += cached + written;
            if (!isCache) output += rest;
            if (!isCache) reasoning = Math.Max(reasoning, rest);
        }
        else
        {
            // Without a total, only a part that exceeds its whole shows that it is reported beside it.
            if (cached + written > input) input += cached + written;
            if (reasoning > output) output += reasoning;
        }

        // The provider's own count leaves out the calls that are free, such as reading a page.
        var searches = (raw is null ? null : ProviderUsage.SearchesOf(raw)) ?? _queries
            ?? Math.Max(CountOf("WebSearchRequests"), (_searchCalls?.Count ?? 0) - CountOf("WebFetchRequests"));
        return new UsageCounts(input, output, cached, written, Math.Min(reasoning, output), searches, _otherCalls?.Count ?? 0);

        long CountOf(string name) => Math.Max(0, usage?.AdditionalCounts?.GetValueOrDefault(name) ?? 0);

        long RawCountOf(Func<Provider, string[]> places) => raw is null ? 0 : ProviderUsage.CountOf(raw, places) ?? 0;
    }
}
