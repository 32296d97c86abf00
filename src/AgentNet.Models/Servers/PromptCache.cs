using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.Durable.Recording;
using Microsoft.Extensions.AI;
using OpenAI.Chat;
using OpenAI.Responses;
using ChatMessage = Microsoft.Extensions.AI.ChatMessage;

// OpenAI's library marks the Responses API and the access to unknown fields as experimental.
#pragma warning disable SCME0001, OPENAI001

namespace AgentNet.Models.Servers;

/// <summary>Prepares one request so that its provider can cache it: Anthropic needs marks in the messages, and OpenAI routes requests by a key.</summary>
/// <param name="conversation">The id of the conversation, or null for a task by itself.</param>
internal sealed class PromptCache(IChatClient model, string? conversation) : DelegatingChatClient(model)
{
    private const string MarkProperty = "anthropic:cache_control";
    private const string MarkPropertyOfTool = "CacheControl";

    // This package does not reference Anthropic's library.
    private static readonly Lazy<Type?> MarkType = new(() => Type.GetType("Anthropic.Models.Messages.CacheControlEphemeral, Anthropic"));

    private static readonly ConditionalWeakTable<ChatClientMetadata, object> Refusing = [];

    private readonly ChatClientMetadata? _metadata = model.GetService<ChatClientMetadata>();
    private bool _isMarked;
    private bool _wasRefused;

    /// <summary>Whether Claude also gets <see cref="CacheMarks"/> through chat completions.</summary>
    public bool MarksForGateways { get; init; }

    /// <summary>Whether Anthropic keeps the prompt for an hour instead of five minutes.</summary>
    public bool LastsAnHour { get; init; }

    public static bool IsAboutCache(Refusal refusal) =>
        refusal.Kind == RefusalKind.Invalid && refusal.Mentions("cache_control", "prompt_cache_key", "prompt caching");

    public override async Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        var response = await Resend.WholeAsync(() => Send(messages, options, base.GetResponseAsync, cancellationToken), RemoveMarksAsync);
        Accept();
        return response;
    }

    public override async IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var updates = Resend.StreamAsync(() => Send(messages, options, base.GetStreamingResponseAsync, cancellationToken), RemoveMarksAsync, cancellationToken);
        await foreach (var update in updates) yield return update;
        Accept();
    }

    /// <summary>Marks the last content in a copy, since the session must not store the mark.</summary>
    private ChatMessage AddMark(ChatMessage message)
    {
        AIContent? last = message.Contents.LastOrDefault() switch
        {
            TextContent text => new TextContent(text.Text),
            FunctionResultContent result => result.With(result.Result),
            DataContent file => new DataContent(file.Data, file.MediaType) { Name = file.Name },
            _ => null,
        };
        if (last is null) return message;

        last.RawRepresentation = message.Contents[^1].RawRepresentation;
        last.AdditionalProperties = message.Contents[^1].AdditionalProperties?.Clone() ?? [];
        last.AdditionalProperties[MarkProperty] = CacheMarks.Create(LastsAnHour).Deserialize(MarkType.Value!);
        var marked = message.Clone();
        marked.Contents = [.. message.Contents.SkipLast(1), last];
        return marked;
    }

    // A request may have only four marks, so those of the program come alone. Anthropic's client ignores one that was stored as JSON.
    private static bool HasMarks(List<ChatMessage> messages, ChatOptions? options) =>
        options?.Tools?.Any(tool => tool.AdditionalProperties.ContainsKey(MarkPropertyOfTool)) == true
        || messages.SelectMany(message => message.Contents)
            .Any(content => content.AdditionalProperties?.GetValueOrDefault(MarkProperty) is not (null or JsonElement));

    private T Send<T>(
        IEnumerable<ChatMessage> messages, ChatOptions? options, Func<List<ChatMessage>, ChatOptions?, CancellationToken, T> send, CancellationToken stop)
    {
        List<ChatMessage> sent = [.. messages];
        var mayMark = !_wasRefused && _metadata is not null && !Refusing.TryGetValue(_metadata, out _) && options?.RawRepresentationFactory is null;
        var marked = !mayMark ? null : _metadata!.ProviderName switch
        {
            "anthropic" when MarkType.Value is not null && !HasMarks(sent, options) => AddMarks(sent, options?.Clone() ?? new ChatOptions()),
            "openai" when MarksForGateways && CacheMarks.AreNeededBy(InnerClient) => AskForMarks(options?.Clone() ?? new ChatOptions()),
            "openai" when conversation is not null => AddKey(options?.Clone() ?? new ChatOptions()),
            _ => null,
        };
        _isMarked = marked is not null;
        return send(sent, marked ?? options, stop);
    }

    /// <summary>Marks the instructions, which all conversations share, the end of this request, and the end of the one before.</summary>
    private ChatOptions AddMarks(List<ChatMessage> messages, ChatOptions options)
    {
        var instructions = messages.FindLastIndex(message => message.Role == ChatRole.System);
        if (!string.IsNullOrWhiteSpace(options.Instructions))
        {
            messages.Insert(++instructions, new ChatMessage(ChatRole.System, options.Instructions));
            options.Instructions = null;
        }

        // Anthropic looks for an entry only up to 20 blocks before a mark.
        var last = MayContinue(options) ? messages.FindLastIndex(message => message.Role != ChatRole.System) : -1;
        var before = last < 0 ? -1 : messages.FindLastIndex(last, message => message.Role == ChatRole.Assistant) - 1;
        foreach (var index in new HashSet<int> { instructions, before, last }.Where(index => index >= 0)) messages[index] = AddMark(messages[index]);
        return options;
    }

    // Writing to the cache costs more, and is wasted if no request can follow.
    private bool MayContinue(ChatOptions options) => conversation is not null || options.Tools is { Count: > 0 };

    private ChatOptions AskForMarks(ChatOptions options)
    {
        var mayContinue = MayContinue(options);
        options.RawRepresentationFactory = client => client.GetService<ResponsesClient>() is null ? CacheMarks.Request(mayContinue, LastsAnHour) : null;
        return options;
    }

    /// <summary>All conversations share 256 keys. That spreads them over the provider's machines, and tells it nothing about a person.</summary>
    private ChatOptions AddKey(ChatOptions options)
    {
        var key = $"agentnet-{SHA256.HashData(Encoding.UTF8.GetBytes(conversation!))[0]}";

        // Other servers of chat completions do not know the field, and some refuse it without naming it.
        var chatHasKey = _metadata!.ProviderUri is { } server && ServerDialect.Of(server).IsOriginal;
        options.RawRepresentationFactory = client => client.GetService<ResponsesClient>() is not null ? new CreateResponseOptions { PromptCacheKey = key }
            : chatHasKey ? new ChatWithCache(key)
            : null;
        return options;
    }

    private ValueTask<bool> RemoveMarksAsync(Exception error, Refusal refusal) => new(_isMarked && (_wasRefused = IsAboutCache(refusal)));

    private void Accept()
    {
        if (_wasRefused) Refusing.AddOrUpdate(_metadata!, _metadata!);
    }

    /// <summary>Options of chat completions that only serve the cache, so that a request may still use the Responses API.</summary>
    public sealed class ChatWithCache : ChatCompletionOptions
    {
        public ChatWithCache(string? key = null)
        {
            if (key is not null) Patch.Set("$.prompt_cache_key"u8, key);
        }
    }
}
