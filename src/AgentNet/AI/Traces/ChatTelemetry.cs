using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using AgentNet.Telemetry;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Traces;

/// <summary>
/// Sends requests through the telemetry of Microsoft.Extensions.AI. Each instance of that has its own meter, and a program may create a client for each
/// task. So all clients of a model share one instance, and each request carries its client.
/// </summary>
internal sealed class ChatTelemetry(ChatClientMetadata metadata) : IChatClient
{
    private const int MaxModels = 200;

    private static readonly ConcurrentDictionary<Model, OpenTelemetryChatClient> Shared = [];

    public Task<ChatResponse> GetResponseAsync(IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        var request = (Request)messages;
        var answer = () => request.Client.GetResponseAsync(request.Messages, options, cancellationToken);
        return request.HidesErrors ? ReplaceErrorAsync(answer, Hide) : answer();
    }

    public IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        var request = (Request)messages;
        var answer = () => request.Client.GetStreamingResponseAsync(request.Messages, options, cancellationToken);
        return request.HidesErrors ? ReplaceErrorAsync(answer, Hide, cancellationToken) : answer();
    }

    public object? GetService(Type serviceType, object? serviceKey = null) => serviceType == typeof(ChatClientMetadata) ? metadata : null;

    public void Dispose()
    {
    }

    private static OpenTelemetryChatClient Find(IChatClient client, bool hasContent)
    {
        var metadata = client.GetService<ChatClientMetadata>();
        var model = new Model(metadata?.ProviderName, metadata?.ProviderUri, metadata?.DefaultModelId, hasContent);
        if (Shared.TryGetValue(model, out var known)) return known;

        // Each tenant may have an address of its own.
        return Shared.GetOrAdd(Shared.Count < MaxModels ? model : new Model(null, null, null, hasContent), Create);
    }

    private static OpenTelemetryChatClient Create(Model model)
    {
        var provider = ProviderNames.Of(new ChatClientMetadata(model.Protocol, model.Server, model.Id));
        var sender = new ChatTelemetry(new ChatClientMetadata(provider, model.Server, model.Id));
        return new OpenTelemetryChatClient(sender, sourceName: AgentNetMetrics.Name) { EnableSensitiveData = model.HasContent };
    }

    private static Exception Hide(Exception error) => error is OperationCanceledException ? error : new ModelException(error);

    private static Exception Reveal(Exception error) => (error as ModelException)?.Original ?? error;

    private static async Task<ChatResponse> ReplaceErrorAsync(Func<Task<ChatResponse>> answer, Func<Exception, Exception> replace)
    {
        try
        {
            return await answer();
        }
        catch (Exception error)
        {
            ExceptionDispatchInfo.Throw(replace(error));
            throw;
        }
    }

    private static async IAsyncEnumerable<ChatResponseUpdate> ReplaceErrorAsync(
        Func<IAsyncEnumerable<ChatResponseUpdate>> answer, Func<Exception, Exception> replace, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        IAsyncEnumerator<ChatResponseUpdate>? updates = null;
        try
        {
            while (true)
            {
                try
                {
                    if (!await (updates ??= answer().GetAsyncEnumerator(cancellationToken)).MoveNextAsync()) yield break;
                }
                catch (Exception error)
                {
                    ExceptionDispatchInfo.Throw(replace(error));
                }

                yield return updates.Current;
            }
        }
        finally
        {
            if (updates is not null) await updates.DisposeAsync();
        }
    }

    /// <summary>The messages of a request, which the telemetry passes on unchanged, with the client that gets them.</summary>
    public sealed class Request(IChatClient client, IEnumerable<ChatMessage> messages) : IEnumerable<ChatMessage>
    {
        private readonly bool _hasContent = Tracing.Source.HasListeners() && GenAISpans.MayRecordContent();

        public IChatClient Client => client;

        public IEnumerable<ChatMessage> Messages => messages;

        /// <summary>A span gets the message of an exception, in which a server may repeat the prompt and a part of the key.</summary>
        public bool HidesErrors { get; } = Tracing.Source.HasListeners();

        public Task<ChatResponse> GetAsync(ChatOptions? options, CancellationToken cancellationToken) =>
            ReplaceErrorAsync(() => Find(client, _hasContent).GetResponseAsync(this, options, cancellationToken), Reveal);

        public IAsyncEnumerable<ChatResponseUpdate> StreamAsync(ChatOptions? options, CancellationToken cancellationToken)
        {
            var answer = Find(client, _hasContent).GetStreamingResponseAsync(this, options, cancellationToken);
            return HidesErrors ? ReplaceErrorAsync(() => answer, Reveal, cancellationToken) : answer;
        }

        public IEnumerator<ChatMessage> GetEnumerator() => messages.GetEnumerator();

        System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() => GetEnumerator();
    }

    private readonly record struct Model(string? Protocol, Uri? Server, string? Id, bool HasContent);
}
