using AgentNet.AI.Exchanges.Transcript;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges;

/// <summary>Where an answer is written for its readers: an <see cref="ExchangeWriter"/>, or <see cref="NoTranscript"/>.</summary>
internal interface ITranscript
{
    IReadOnlyList<TranscriptEntry> Entries { get; }

    CancellationToken Ended { get; }

    Task AddAsync(string? messageId, string? member, ChatRole? role, IList<AIContent> contents);

    Task EndMessageAsync();

    Task BeginCallAsync(ExchangeWriter.Invocation invocation);

    Task BeginApprovalAsync(ExchangeWriter.Invocation invocation);

    Task EndApprovalAsync(ExchangeWriter.Invocation invocation, JsonElement? edits);

    Task AddResultAsync(ExchangeWriter.Invocation invocation, object? result, HostedFileContent? file);

    Task CatchUpWithAsync(List<TranscriptEntry> ofMember);

    Task<DataContent?> FindFileAsync(string id);

    Task<bool> HasExchangeAsync(string taskId);

    Task HaltIfEndedAsync();
}
