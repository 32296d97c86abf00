using System.Diagnostics;
using System.Text.Json;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Signals;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Telemetry;
using AgentNet.Tenants;
using Google.Protobuf;

namespace AgentNet.EntityFrameworkCore;

/// <summary>Sends one entry to the network as its caller would have, and decides what a refusal means for it.</summary>
internal sealed class OutboxSender(
    OutboxOptions options, TaskClient tasks, SignalClient signals, AgentNetOptions network, TimeProvider clock, ILogger<OutboxEntry> logger)
{
    private const long MinDelayMs = 1_000;
    private const long MaxDelayMs = 60_000;

    /// <summary>Returns true if the network has the entry. Otherwise the entry gets the error, and either has failed or is due again later.</summary>
    public async Task<bool> TrySendAsync(OutboxEntry entry, long claimedAt, CancellationToken cancellationToken)
    {
        try
        {
            // The task belongs to the trace of the code that has added the entry.
            Activity.Current = null;
            using var tenant = Tenant.UseTrusted(entry.Tenant ?? "");
            using var person = entry.ActsAsPerson ? CurrentPerson.Use(entry.Person!) : null;
            var content = PayloadStore.Open(entry.Id, entry.Content)!;
            await (entry.Kind == OutboxEntryKind.Task
                ? SubmitAsync(entry, content, claimedAt, cancellationToken)
                : SignalAsync(entry, Parse(() => OutboxSignal.Parse(content)), claimedAt, cancellationToken));
            return true;
        }
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            RecordError(entry, error, claimedAt);
            return false;
        }
    }

    private static T Parse<T>(Func<T> parse)
    {
        try
        {
            return parse();
        }
        catch (Exception damage) when (damage is InvalidProtocolBufferException or JsonException)
        {
            throw new AgentNetException("invalid-request", $"The content of the entry cannot be read: {damage.Message}", damage);
        }
    }

    /// <summary>Whether the network may have accepted the entry so long ago that it no longer knows the id.</summary>
    private static bool MayBeForgotten(OutboxEntry entry, long claimedAt, TimeSpan retention) =>
        claimedAt - entry.UnconfirmedSince > retention.TotalMilliseconds;

    private static AgentNetException Unconfirmed(OutboxEntry entry) => new(
        "outbox-unconfirmed",
        $"'{entry.TargetId}' may have been sent at {DateTimeOffset.FromUnixTimeMilliseconds(entry.UnconfirmedSince!.Value):u}, and the cluster does not keep "
        + "ids for that long. Retry the entry if its work was not done, and delete it otherwise.");

    private async Task SubmitAsync(OutboxEntry entry, byte[] content, long claimedAt, CancellationToken cancellationToken)
    {
        var request = Parse(() => TaskRequest.Parser.WithDiscardUnknownFields(true).ParseFrom(content));
        var origin = Parse(() => AttachedOrigin.Parser.ParseFrom(content)).Origin;
        if (MayBeForgotten(entry, claimedAt, network.Tasks.Retention)
            && (await tasks.FindAsync(new FindTasks { Ids = { request.Id }, Limit = 1 }, cancellationToken)).Count == 0) throw Unconfirmed(entry);

        await tasks.SubmitOnceAsync(origin, [request], cancellationToken);
    }

    private async Task SignalAsync(OutboxEntry entry, OutboxSignal signal, long claimedAt, CancellationToken cancellationToken)
    {
        if (MayBeForgotten(entry, claimedAt, signal.KeepFor ?? network.Signals.KeepFor) && await signals.FindSentAsync(entry.Name, entry.TargetId) is null)
            throw Unconfirmed(entry);

        using var span = Tracing.Start("signal", entry.Name, ActivityKind.Producer, signal.TraceParent);
        var origin = signal.Origin is { } bytes ? Parse(() => WorkOrigin.Parser.ParseFrom(bytes)) : null;
        await signals.SendForAsync(origin, entry.Name, signal.Key, signal.Content, entry.TargetId, signal.ForAll, signal.KeepFor, cancellationToken);
    }

    private void RecordError(OutboxEntry entry, Exception error, long claimedAt)
    {
        var now = clock.GetUtcNow().ToUnixTimeMilliseconds();
        var code = (error as AgentNetException)?.Code ?? "internal-error";
        var isNew = code != entry.ErrorCode;
        if (isNew) entry.ErrorSince = now;
        entry.ErrorCode = code;
        entry.Error = error.Message[..Math.Min(error.Message.Length, OutboxEntry.MaxErrorLength)].Replace('\0', ' ');

        var mayHaveArrived = code is "internal-error" or "coordinator-unavailable" or "coordinator-timeout";
        if (!mayHaveArrived && entry.UnconfirmedSince == claimedAt) entry.UnconfirmedSince = null;

        var waited = now - (entry.ErrorSince ?? now);
        var isTemporary = mayHaveArrived || Retry.IsTemporary(error)
            || code is NodeWait.Code or "update-unfinished" or "too-many-sleeping" or "signals-full" or "payload-sealed"
            || (code is "unknown-capability" or "dependency-unknown" && waited < options.UnknownTimeout.TotalMilliseconds);
        if (!isTemporary)
        {
            entry.FailedAt = DateTimeOffset.FromUnixTimeMilliseconds(now);
            logger.LogError(
                "The outbox entry {Entry} for '{Name}' has failed with {Code}: {Error} It stays in the table until you retry or delete it.",
                entry.Id, entry.Name, code, entry.Error);
            return;
        }

        // Waiting as long as the error has lasted doubles the delay each time.
        entry.DueAt = now + Math.Clamp(waited, MinDelayMs, MaxDelayMs);
        if (isNew)
        {
            logger.LogWarning(
                code == "internal-error" ? error : null, "The outbox entry {Entry} for '{Name}' is refused with {Code}, and will be retried: {Error}",
                entry.Id, entry.Name, code, entry.Error);
        }
    }
}
