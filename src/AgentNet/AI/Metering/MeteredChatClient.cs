using System.Runtime.CompilerServices;
using AgentNet.Messages;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Metering;

/// <summary>Counts the requests that tasks send through a client of the program's services, and keeps them within their budgets.</summary>
/// <param name="entry">The entry of the settings under which the client is registered.</param>
/// <param name="ownsClient">Whether the client is disposed with this one.</param>
internal class MeteredChatClient(IChatClient client, ModelPrice? entry, bool ownsClient) : DelegatingChatClient(client)
{
    public ModelPrice? Entry => entry;

    /// <summary>A replay compares models, so no other one may answer it.</summary>
    protected virtual bool MayFallBack => false;

    // Code that a task has started may outlive it.
    public static TaskContext? CountedTask => TaskContext.Current is { HasEnded: false, Budget.IsReservedByAgent: false } context ? context : null;

    public override async Task<ChatResponse> GetResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default)
    {
        if (CountedTask is not { } context) return await base.GetResponseAsync(messages, options, cancellationToken);

        var sender = CreateSender(context, [.. messages], options, isStreaming: false);
        await foreach (var _ in CountAsync(sender, options, cancellationToken)) continue;
        return sender.Whole!;
    }

    public override IAsyncEnumerable<ChatResponseUpdate> GetStreamingResponseAsync(
        IEnumerable<ChatMessage> messages, ChatOptions? options = null, CancellationToken cancellationToken = default) => CountedTask is { } context
        ? CountAsync(CreateSender(context, [.. messages], options, isStreaming: true), options, cancellationToken)
        : base.GetStreamingResponseAsync(messages, options, cancellationToken);

    // A program that looks for its own class finds it, although that class may not offer itself as a service.
    public override object? GetService(Type serviceType, object? serviceKey = null) =>
        base.GetService(serviceType, serviceKey) ?? (serviceKey is null && serviceType.IsInstanceOfType(InnerClient) ? InnerClient : null);

    protected override void Dispose(bool disposing) => base.Dispose(disposing && ownsClient);

    private static async IAsyncEnumerable<ChatResponseUpdate> CountAsync(
        PlainSender sender, ChatOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await using var meter = await sender.PrepareAsync(cancellationToken);
        await foreach (var update in new MeteredRequest(sender, meter, options).SendAsync(cancellationToken)) yield return update;
    }

    private PlainSender CreateSender(TaskContext context, List<ChatMessage> messages, ChatOptions? options, bool isStreaming) =>
        new(context, InnerClient, pipeline: InnerClient, messages, options, isStreaming,
            () => new(new ModelMeter(context, InnerClient, entry, messages, options) { MayFallBack = MayFallBack }));
}
