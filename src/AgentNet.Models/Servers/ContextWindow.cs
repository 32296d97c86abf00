using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.AI.Metering;
using AgentNet.ReadyAgents.Models;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Servers;

/// <summary>
/// The size of a model's context: how many tokens it takes at once, its answer included. It comes from the settings, the server's list of
/// models, or a refusal that names it. Waiting for a refusal is not enough: Ollama silently drops what does not fit.
/// </summary>
internal sealed class ContextWindow(ModelOptions options, HttpMessageHandler? network = null, string key = "")
{
    // The size in versions of Ollama that do not report it.
    private const int SizeInOldOllama = 4096;

    /// <summary>No model has a smaller context. Servers report 0 for models that are not loaded.</summary>
    public const int MinSize = 500;

    private const int MaxConversations = 10_000;

    private static readonly TimeSpan LimitLifetime = TimeSpan.FromHours(1);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMinutes(1);

    // Fields that vLLM, Mistral, OpenRouter and Groq add to the list of models in OpenAI's protocol.
    private static readonly string[] Fields = ["max_model_len", "max_context_length", "context_length", "context_window"];

    private static readonly ConditionalWeakTable<object, ContextWindow> Others = [];

    private readonly HttpClient? _server = network is null ? null : new HttpClient(network, disposeHandler: false) { Timeout = Timeout.InfiniteTimeSpan };
    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, int> _namedInRefusal = [];
    private readonly ConcurrentDictionary<string, (long Tokens, long Until)> _limits = [];
    private Task<int?> _asked = Task.FromResult<int?>(null);
    private long? _askedAt;
    private int? _truncatedAt;

    /// <summary>
    /// The size that no request may exceed, since the settings say so or the server would silently drop text. Other servers count the tokens
    /// themselves, and better than our estimate.
    /// </summary>
    public int? StrictSize => options.ContextTokens ?? _truncatedAt;

    /// <summary>Returns the context window of a client. For clients made by the program itself, only refusals tell its size.</summary>
    public static ContextWindow Of(IChatClient model) =>
        model.GetService<ContextWindow>() ?? Others.GetValue(model.GetService<ChatClientMetadata>() ?? (object)model, _ => new ContextWindow(new ModelOptions()));

    /// <summary>Returns null when the size is unknown.</summary>
    /// <param name="model">The model that a request names, since one client can ask several.</param>
    public async ValueTask<int?> GetAsync(CancellationToken cancellationToken, string? model = null)
    {
        int? named = _namedInRefusal.TryGetValue(model ?? "", out var size) ? size : null;
        if (options.ContextTokens is { } set) return Math.Min(set, named ?? set);
        if (_server is null || ServerDialect.Of(options.Endpoint!).HasResponses) return named;

        lock (_lock)
        {
            if (_askedAt is null || (_asked.IsCompleted && Environment.TickCount64 - _askedAt > AskAgainAfter.TotalMilliseconds)) (_asked, _askedAt) = (AskAsync(), Environment.TickCount64);
        }

        var asked = await _asked.WaitAsync(cancellationToken);
        return asked is null ? named : Math.Min(asked.Value, named ?? asked.Value);
    }

    /// <summary>Notes the size that a refusal names. Returns false if it names none.</summary>
    public bool Learn(Refusal refusal, string? model)
    {
        if (refusal.ContextTokens is not (>= MinSize and var size)) return false;

        _namedInRefusal[model ?? ""] = size;
        return true;
    }

    /// <summary>Returns the estimated tokens that the server has lately accepted from a conversation, after it refused more.</summary>
    public long? FindLimitOf(string? conversation) =>
        conversation is not null && _limits.TryGetValue(conversation, out var limit) && Environment.TickCount64 < limit.Until ? limit.Tokens : null;

    public void SetLimitOf(string conversation, long tokens)
    {
        // A conversation without its limit is only refused once more.
        if (_limits.Count >= MaxConversations) _limits.Clear();
        _limits[conversation] = (tokens, Environment.TickCount64 + (long)LimitLifetime.TotalMilliseconds);
    }

    private async Task<int?> AskAsync()
    {
        try
        {
            return await AskInTurnAsync();
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // Whatever these pages answer, the model itself may work. If not, its request will fail with a better message.
            return null;
        }
    }

    private async Task<int?> AskInTurnAsync()
    {
        // Together AI returns the list itself.
        var listed = await ReadAsync($"{options.Endpoint!.AbsoluteUri.TrimEnd('/')}/models");
        var model = FindModel(listed as JsonArray ?? listed?["data"], "id");
        foreach (var field in Fields)
            if (NumberOf(model?[field]) is { } size) return size;
        if (ServerDialect.Of(options.Endpoint) != ServerDialect.Other) return null;

        // llama.cpp, LM Studio and Ollama report the size only outside of OpenAI's protocol.
        return NumberOf((await ReadAsync("/props"))?["default_generation_settings"]?["n_ctx"])
            ?? (_truncatedAt = NumberOf(FindModel((await ReadAsync("/api/v0/models"))?["data"], "id")?["loaded_context_length"]) ?? await AskOllamaAsync());
    }

    private async Task<int?> AskOllamaAsync()
    {
        if (await ReadAsync("/api/ps") is not { } running) return null;

        // Ollama reports the size only of loaded models. The next request would load the model anyway.
        if (FindModel(running["models"], "name") is null)
        {
            await ReadAsync("/api/generate", new JsonObject { ["model"] = options.Name });
            running = await ReadAsync("/api/ps");
        }

        return FindModel(running?["models"], "name") is { } model ? NumberOf(model["context_length"]) ?? SizeInOldOllama : null;
    }

    /// <summary>Returns null when the server does not have this path.</summary>
    private async Task<JsonNode?> ReadAsync(string path, JsonObject? body = null)
    {
        var address = new Uri(options.Endpoint!, path);
        using var timeout = new CancellationTokenSource(body is null ? RequestTimeout : options.Timeout);
        using var request = new HttpRequestMessage(body is null ? HttpMethod.Get : HttpMethod.Post, address);
        if (body is not null) request.Content = JsonContent.Create(body);
        request.Headers.Add("Authorization", $"Bearer {key}");
        using var response = await _server!.SendAsync(request, timeout.Token);
        if (!response.IsSuccessStatusCode) return null;

        try
        {
            return await response.Content.ReadFromJsonAsync<JsonNode>(timeout.Token);
        }
        catch (JsonException)
        {
            // The answer is a web page, for example.
            return null;
        }
    }

    private JsonNode? FindModel(JsonNode? models, string field) => (models as JsonArray)?.FirstOrDefault(model => $"{model?[field]}" is var name && (name == options.Name || name == $"{options.Name}:latest"));

    private static int? NumberOf(JsonNode? node) =>
        node?.GetValueKind() == JsonValueKind.Number && node.GetValue<double>() is >= MinSize and var size ? (int)Math.Min(int.MaxValue, size) : null;
}
