using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Signals;
using AgentNet.Storage;
using AgentNet.Tasks.Waits;
using AgentNet.Tenants;

namespace AgentNet.Workers;

/// <summary>Tasks of workers that wait for a time or a signal.</summary>
public sealed partial class WorkerClient
{
    internal TimeProvider Clock => signals.Clock;

    /// <summary>Ends the attempt. The task sleeps, and then goes to a worker of the same name. This costs no retry.</summary>
    public async Task SleepAsync(WorkToken work, WorkerSleep sleep, CancellationToken cancellationToken = default)
    {
        WorkerRules.Check(sleep);
        registry.Wait.ThrowIfWaiting();
        var now = Clock.GetUtcNow();
        var until = sleep.Until ?? now + SignalRules.LongestWait;
        var result = SleepUntil(until, sleep.Signals);
        if (sleep.Reason is { } reason) result.Problem = new Problem(TaskPostponedException.Code, reason);
        if (sleep.Memory is not null || sleep.Signals.Count > 0)
        {
            result.Memory = new TaskMemory
            {
                Worker = AgentId.PoolOf(work.AgentId), Token = work.Attempt.Token, Signals = { sleep.Signals }, NeedsAll = sleep.NeedsAllSignals,
                Since = now.ToUnixTimeMilliseconds(), Until = until.ToUnixTimeMilliseconds(),
            };
            if (sleep.Memory is { } memory) result.Memory.Content = await payloads.SaveMemoryAsync(work.Attempt, memory, cancellationToken);
        }

        await EndAsync(work, result, cancellationToken);
    }

    /// <summary>Reads what the worker of a task remembers, and the signals that have arrived. Returns false if the task must sleep on.</summary>
    private async Task<bool> WakeAsync(RunAttempt run, CancellationToken cancellationToken)
    {
        var memory = run.Memory;
        if (memory.Content is { } content)
        {
            if (content.Stored is { } stored) await Retry.WhileUnavailableAsync(() => payloads.DeleteEarlierMemoryAsync(stored, cancellationToken), cancellationToken);
            memory.Content = PayloadStore.ToInline(await payloads.Patient.ReadAsync(content, cancellationToken));
        }

        if (memory.Signals.Count == 0) return true;

        // All attempts get the same signals, since they use the same names for their waits.
        using var tenant = Tenant.UseFor(run.Task);
        var (since, until) = (DateTimeOffset.FromUnixTimeMilliseconds(memory.Since), DateTimeOffset.FromUnixTimeMilliseconds(memory.Until));
        var missing = new List<string>();
        foreach (var (number, topics) in memory.Signals.Chunk(memory.NeedsAll ? 1 : memory.Signals.Count).Index())
        {
            var step = $"wait {memory.Token.Epoch}.{memory.Token.Number} {number}";
            var outcome = await Retry.WhileUnavailableAsync(() => signals.TakeAsync(topics, run.Task.Id, step, since, until, cancellationToken), cancellationToken);
            if (outcome is not { } known) missing.AddRange(topics);
            else if (known.Deserialize<Signal?>(AgentJson.Options) is { } signal) memory.Received.Add(signal.Topic, Payload.FromObject(signal.Content));
        }

        if (missing.Count == 0) return true;

        await RecordAsync(new WorkToken(run.AgentId, run.Attempt), SleepUntil(until, missing), cancellationToken);
        return false;
    }

    private AttemptResult SleepUntil(DateTimeOffset time, IEnumerable<string> signals) =>
        new()
        {
            Sleeps = true,
            RetryAfter = Math.Max(1, (long)(time - Clock.GetUtcNow()).TotalMilliseconds),
            AwaitedSignals = { signals.Select(SignalRules.ToStorable) },
        };
}
