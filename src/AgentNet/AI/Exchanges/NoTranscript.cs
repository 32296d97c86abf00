using AgentNet.AI.Exchanges.Transcript;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges;

/// <summary>The transcript of a task that gets a plain text outside of a conversation. It keeps nothing.</summary>
internal sealed class NoTranscript : ITranscript
{
    public static NoTranscript Instance { get; } = new();

    public IReadOnlyList<TranscriptEntry> Entries => [];

    /// <summary>No reader waits for a message.</summary>
    public CancellationToken Ended => new(canceled: true);

    public Task AddAsync(string? messageId, string? member, ChatRole? role, IList<AIContent> contents) => Task.CompletedTask;

    public Task EndMessageAsync() => Task.CompletedTask;

    public Task BeginCallAsync(ExchangeWriter.Invocation invocation) => Task.CompletedTask;

    public Task BeginApprovalAsync(ExchangeWriter.Invocation invocation) => Task.CompletedTask;

    public Task EndApprovalAsync(ExchangeWriter.Invocation invocation, JsonElement? edits) => Task.CompletedTask;

    public Task AddResultAsync(ExchangeWriter.Invocation invocation, object? result, HostedFileContent? file) => Task.CompletedTask;

    public Task CatchUpWithAsync(List<TranscriptEntry> ofMember) => Task.CompletedTask;

    public Task<DataContent?> FindFileAsync(string id) => Task.FromResult<DataContent?>(null);

    public Task<bool> HasExchangeAsync(string taskId) => Task.FromResult(false);

    public Task HaltIfEndedAsync() => Task.CompletedTask;
}
