using AgentNet.AI.Metering;
using AgentNet.Models.Servers;
using AgentNet.ReadyAgents.Models;
using Microsoft.Extensions.AI;

namespace AgentNet.Models;

/// <summary>Applies the settings of a model to its client, and gives callers access to them and to the size of its context.</summary>
/// <param name="ownsClient">Whether the client is disposed with this one.</param>
internal sealed class ConfiguredModel(IChatClient client, ModelOptions settings, ContextWindow window, bool ownsClient = true)
    : DelegatingChatClient(GeminiModel.Over(client))
{
    private readonly ReasoningEffort? _effort = settings.ReasoningEffort switch
    {
        "default" => null,
        "xhigh" => ReasoningEffort.ExtraHigh,
        var name => Enum.Parse<ReasoningEffort>(name, ignoreCase: true),
    };

    // Anthropic's client refuses to ask for an answer in one piece if it may be long.
    private readonly bool _mustStream = client.GetService<ChatClientMetadata>()?.ProviderName == "anthropic";

    /// <summary>The most tokens of an answer, if the settings limit them.</summary>
    public int? OutputTokens { get; init; }

    public override Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) => _mustStream
        ? StreamEnd.Over(InnerClient, mayBeRewritten: true).GetStreamingResponseAsync(messages, Apply(options), cancellationToken)
            .ToChatResponseAsync(cancellationToken)
        : base.GetResponseAsync(messages, Apply(options), cancellationToken);

    public override IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) =>
        base.GetStreamingResponseAsync(messages, Apply(options), cancellationToken);

    public override object? GetService(Type serviceType, object? serviceKey = null) =>
        serviceType == typeof(ModelOptions) ? settings : serviceType == typeof(ContextWindow) ? window : base.GetService(serviceType, serviceKey);

    protected override void Dispose(bool disposing) => base.Dispose(disposing && ownsClient);

    private ChatOptions? Apply(ChatOptions? options)
    {
        var needsEffort = _effort is not null && options?.Reasoning?.Effort is null;
        var needsLimit = OutputTokens is not null && !(options?.MaxOutputTokens <= OutputTokens);
        if (!needsEffort && !needsLimit) return options;

        var applied = options?.Clone() ?? new ChatOptions();
        if (needsEffort) applied.Reasoning = new ReasoningOptions { Effort = _effort, Output = options?.Reasoning?.Output };
        if (needsLimit) applied.MaxOutputTokens = OutputTokens;
        return applied;
    }
}
