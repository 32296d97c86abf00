namespace AgentNet.EntityFrameworkCore;

/// <summary>Claims some entries, sends them, and stores the outcomes. Sequences are sent in parallel, and the entries of each in order.</summary>
internal sealed class OutboxRound(OutboxTable table, OutboxSender sender, TimeProvider clock)
{
    private const long OtherRelayDelayMs = 250;

    private readonly Guid _claim = Guid.NewGuid();
    private readonly long _claimedAt = clock.GetUtcNow().ToUnixTimeMilliseconds();
    private readonly long _began = clock.GetTimestamp();

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        // One context may work for several tenants, and a tenant that is full must not delay the others.
        var sequences = (await table.ClaimAsync(_claim, _claimedAt, cancellationToken)).GroupBy(entry => (entry.Sequence, entry.Tenant));
        var outcomes = await Task.WhenAll(sequences.Select(sequence => SendAsync([.. sequence], cancellationToken)));

        await table.DeleteAsync(outcomes.SelectMany(outcome => outcome.Accepted));
        foreach (var outcome in outcomes)
        {
            foreach (var refused in outcome.Refused) await table.ReleaseAsync(refused);
            await table.PostponeAsync(outcome.Unsent, _claim, _claimedAt, outcome.UnsentDueAt);
        }
    }

    private async Task<Outcome> SendAsync(List<OutboxEntry> sequence, CancellationToken cancellationToken)
    {
        var outcome = new Outcome();
        var next = 0;
        while (next < sequence.Count && !cancellationToken.IsCancellationRequested && clock.GetElapsedTime(_began) < OutboxTable.ClaimTime)
        {
            var entry = sequence[next];
            if (entry.Claim == _claim)
            {
                next++;
                try
                {
                    if (await sender.TrySendAsync(entry, _claimedAt, cancellationToken))
                    {
                        outcome.Accepted.Add(entry);
                        continue;
                    }
                }
                catch (Exception) when (cancellationToken.IsCancellationRequested)
                {
                    // The node stops. The entry stays unconfirmed, and the next relay need not wait for the end of the claim.
                    entry.DueAt = 0;
                }

                outcome.Refused.Add(entry);
                if (entry.FailedAt is not null) continue;
            }

            // The later entries must not overtake one that waits for its retry, or that another relay has. That relay is usually done in a moment.
            outcome.UnsentDueAt = entry.Claim is null || entry.Claim == _claim ? entry.DueAt : clock.GetUtcNow().ToUnixTimeMilliseconds() + OtherRelayDelayMs;
            break;
        }

        outcome.Unsent.AddRange(sequence.Skip(next).Where(entry => entry.Claim == _claim));
        return outcome;
    }

    private sealed class Outcome
    {
        public List<OutboxEntry> Accepted { get; } = [];

        public List<OutboxEntry> Refused { get; } = [];

        public List<OutboxEntry> Unsent { get; } = [];

        public long UnsentDueAt { get; set; }
    }
}
