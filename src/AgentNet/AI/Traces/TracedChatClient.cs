using System.Diagnostics;
using AgentNet.Telemetry;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Traces;

/// <summary>
/// Gives each request to a model one span, unless another layer does. It decides for each request, and without a listener hands out the stream of its
/// client as it is.
/// </summary>
internal sealed class TracedChatClient(IChatClient client) : DelegatingChatClient(client)
{
    /// <summary>Whether requests reach the metrics also without traces. That costs time for each token, and a gateway always collects metrics.</summary>
    public bool IsAlwaysMeasured { get; init; }

    public override Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) => IsNeeded()
        ? new ChatTelemetry.Request(InnerClient, messages).GetAsync(options, cancellationToken)
        : base.GetResponseAsync(messages, options, cancellationToken);

    public override IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) => IsNeeded()
        ? new ChatTelemetry.Request(InnerClient, messages).StreamAsync(options, cancellationToken)
        : base.GetStreamingResponseAsync(messages, options, cancellationToken);

    // A loop that finds a source traces its tool calls. A program's own class may not offer itself as a service.
    public override object? GetService(Type serviceType, object? serviceKey = null) => base.GetService(serviceType, serviceKey)
        ?? (serviceKey is not null ? null
            : serviceType == typeof(ActivitySource) ? Tracing.Source
            : serviceType.IsInstanceOfType(InnerClient) ? InnerClient : null);

    private bool IsNeeded()
    {
        if (!IsAlwaysMeasured && !Tracing.Source.HasListeners()) return false;

        // The program's own telemetry may lie above this layer, also above its loop, or below it.
        var above = Activity.Current is { } current && current.Is("orchestrate_tools") ? current.Parent : Activity.Current;
        var isAbove = above?.GetTagItem("gen_ai.operation.name") is GenAISpans.Chat && above.Is(GenAISpans.Chat);
        return !isAbove && InnerClient.GetService<ActivitySource>()?.HasListeners() != true;
    }
}
