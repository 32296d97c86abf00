using System.Runtime.CompilerServices;
using AgentNet.AI.Inspection;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests.Tools;
using AgentNet.AI.Traces;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>
/// Stores each answer of a model as a step of the running task. It lies below the loop that calls functions, so in a replay that loop and all layers
/// of the agent run as they did the first time.
/// </summary>
internal sealed class DurableChatClient : MeteredChatClient
{
    private static readonly ConditionalWeakTable<FunctionInvokingChatClient, DurableChatClient> Inserted = [];

    private DurableChatClient(IChatClient model, ModelPrice? entry, bool ownsClient)
        : base(new TracedChatClient(model), entry ?? model.GetService<MeteredChatClient>()?.Entry, ownsClient) => Pipeline = model;

    public IChatClient Model => InnerClient;

    /// <summary>The loop below which this layer was inserted. Null if it wraps a client that any loop may use.</summary>
    public FunctionInvokingChatClient? Loop { get; private set; }

    /// <summary>The outermost known layer, which may have settings of the model.</summary>
    public IChatClient Pipeline { get; private init; }

    protected override bool MayFallBack => true;

    /// <summary>Wraps a client, or inserts the layer into it if it calls functions itself.</summary>
    public static IChatClient Over(IChatClient client, ModelPrice? entry, bool ownsClient) =>
        InsertInto(client, entry) is not null || (client is DurableChatClient durable && (durable.Entry is not null || entry is null))
            ? client
            : new DurableChatClient(client, entry, ownsClient);

    /// <summary>Inserts the layer below the loop of a client, once. Returns that loop, or null if there is none.</summary>
    public static FunctionInvokingChatClient? InsertInto(IChatClient pipeline, ModelPrice? entry = null)
    {
        if (pipeline.GetService<FunctionInvokingChatClient>() is not { } loop) return null;

        lock (loop)
        {
            if (IsBelow(loop)) return loop;

            var above = ClientLayers.Of(loop).OfType<DelegatingChatClient>().LastOrDefault(ClientLayers.UsesSession) ?? loop;
            var durable = new DurableChatClient(FrameworkInternals.InnerOf(above), entry, ownsClient: true) { Loop = loop, Pipeline = pipeline };
            FrameworkInternals.SetInner(above, durable);
            FunctionHook.AddTo(loop);
            Inserted.Add(loop, durable);
        }

        return loop;
    }

    /// <summary>Puts a loop around a client that has none which all requests pass. It takes over the rules of an inner one.</summary>
    public static FunctionInvokingChatClient AddLoop(IChatClient client)
    {
        var durable = new DurableChatClient(client, entry: null, ownsClient: false);
        var loop = durable.Loop = new FunctionInvokingChatClient(durable);
        Inserted.Add(loop, durable);
        if (client.GetService<FunctionInvokingChatClient>() is not { } inner) return loop;

        loop.FunctionInvoker = inner.FunctionInvoker;
        loop.AllowConcurrentInvocation = inner.AllowConcurrentInvocation;
        loop.IncludeDetailedErrors = inner.IncludeDetailedErrors;
        loop.MaximumConsecutiveErrorsPerRequest = inner.MaximumConsecutiveErrorsPerRequest;
        loop.MaximumIterationsPerRequest = inner.MaximumIterationsPerRequest;

        // Otherwise the inner loop would answer calls of unknown functions, and ask again without a budget.
        inner.TerminateOnUnknownCalls = true;
        return loop;
    }

    public static bool IsBelow(FunctionInvokingChatClient loop) => Inserted.TryGetValue(loop, out _);

    public override Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) => FindModels(messages) is { } models
        ? new StoredRequest(models, this, [.. messages], options, isStreaming: false).GetAsync(cancellationToken)
        : UnrecordedCalls.Current?.GetAsync(Loop, options, () => base.GetResponseAsync(messages, options, cancellationToken))
            ?? base.GetResponseAsync(messages, options, cancellationToken);

    public override IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) => FindModels(messages) is { } models
        ? new StoredRequest(models, this, [.. messages], options, isStreaming: true).StreamAsync(cancellationToken)
        : UnrecordedCalls.Current?.StreamAsync(Loop, options, base.GetStreamingResponseAsync(messages, options, cancellationToken))
            ?? base.GetStreamingResponseAsync(messages, options, cancellationToken);

    private static TaskModels? FindModels(IEnumerable<ChatMessage> messages) => TaskModels.Find(messages.SelectMany(message => message.Contents));
}
