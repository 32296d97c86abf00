using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Sessions;
using AgentNet.Common;
using AgentNet.Durable.Recording;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.AI.Turns;

/// <summary>Stores the completed turns of conversations.</summary>
internal sealed class TurnMemory(
    ConversationLog log, AgentRegions regions, PayloadStore payloads, HistoryStore histories, AgentNetOptions options, ILogger<AgentRunner> logger)
{
    private static readonly TimeSpan MemoryTimeout = TimeSpan.FromSeconds(2);

    private readonly PayloadStore _payloads = payloads.Patient;

    /// <summary>Adds the turn to the conversation's memory, on whatever node that is now, and returns the stored answer.</summary>
    public async Task<Payload> RememberAsync(
        RunAttempt run, TaskContext context, ReadOnlyMemory<byte> input, byte[] output, CancellationToken cancellationToken)
    {
        var serverChanged = histories.ServerChanged;
        var turn = new ConversationTurn
        {
            TaskId = run.Task.Id, Capability = run.Task.Capability, Version = options.Version, Rollout = run.Route?.Rollout ?? 0,
        };

        // Stored with the conversation, which is kept longer than the task.
        (turn.Input, turn.Output, turn.Messages) = context.Log is { } messages
            ? await Retry.WhileUnavailableAsync(
                () => log.SaveAsync(run.AgentId, context.Exchange!.Info.Number, input, output, messages.Added, cancellationToken), cancellationToken)
            : (await SaveAsync(input), await SaveAsync(output), null);
        turn.LogLength = (context.History is [.., var last] ? last.LogLength : 0) + (context.Log?.Added.Count ?? 0);
        turn.IsRewound = context.Turn.IsRewound;
        if (turn.LogLength > 0 || turn.IsRewound) turn.EarlierTurns = context.History.Count;

        // An opening stores no session, so the next turn must read the transcript from where the one before has stopped.
        if (context.Exchange is { Input.Opening: null, Positions: { } positions })
        {
            turn.LastPosition = positions.Last;
            turn.OpenPositions.Add(positions.Open);
        }

        if (context.Session is { } session) turn.Session = await SaveAsync(JsonSerializer.SerializeToUtf8Bytes(session));
        context.Log?.Keep(turn);
        for (var isRepeated = false; ; isRepeated = true)
        {
            if (isRepeated || serverChanged.IsCancellationRequested) await CheckStoredAsync(run.AgentId, turn, serverChanged, cancellationToken);

            var message = new RememberTurn { AgentId = run.AgentId, Turn = turn };
            if (await regions.RegionOf(run.AgentId).AskOrNullAsync<ConversationTurn>(message, MemoryTimeout, cancellationToken) is { } remembered)
                return await ResultOfAsync(run, remembered, cancellationToken, known: remembered.Equals(turn) ? output : null);

            logger.LogWarning("{AgentId} did not answer, it may be moving. Trying again.", run.AgentId);
        }

        ValueTask<Payload> SaveAsync(ReadOnlyMemory<byte> content) => _payloads.SaveMemoryAsync(run.AgentId, content, cancellationToken);
    }

    /// <summary>Throws if a failover has lost content of a turn, which would make all later turns fail.</summary>
    private async Task CheckStoredAsync(string conversation, ConversationTurn turn, CancellationToken serverChanged, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var payload in (Payload?[])[turn.Input, turn.Output, turn.Messages, turn.Session])
                await Retry.WhileUnavailableAsync(() => log.ReadAsync(conversation, payload, cancellationToken), cancellationToken);
        }
        catch (PermanentTaskException) when (!serverChanged.IsCancellationRequested)
        {
            // The conversation was forgotten, and the attempt is about to be cancelled.
        }
    }

    /// <summary>Clients cannot read the log, so the task gets a copy of an answer that is there.</summary>
    public async ValueTask<Payload> ResultOfAsync(RunAttempt run, ConversationTurn turn, CancellationToken cancellationToken, byte[]? known = null)
    {
        if (!ConversationLog.IsDelta(turn.Output)) return turn.Output;

        var output = known is null
            ? await Retry.WhileUnavailableAsync(() => log.ReadAsync(run.AgentId, turn.Output, cancellationToken), cancellationToken)
            : known;
        return await _payloads.SaveAsync(run.Task.Id, output, cancellationToken: cancellationToken);
    }
}
