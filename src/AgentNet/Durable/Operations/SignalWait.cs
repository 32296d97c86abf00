using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Messaging.Signals;
using AgentNet.Signals;

namespace AgentNet.Durable.Operations;

/// <summary>A wait for a signal. It first only looks for one, since the history decides which of several waits ends.</summary>
internal sealed class SignalWait : WaitOperation
{
    private const string What = "content of the signal";

    private readonly TimeSpan _time;
    private readonly Func<Signal?, object?> _read;
    private OfferedSignal? _offer;

    /// <param name="read">Converts the signal, or null after the time, to what the code gets.</param>
    public SignalWait(string topic, TimeSpan atMost, DateTimeOffset now, Func<Signal?, object?> read)
        : base(OperationKind.Signal, topic, "")
    {
        (_time, _read) = (Limit(atMost), read);
        Begun.Until = (now + _time).ToUnixTimeMilliseconds();
    }

    public string Topic => Begun.Name;

    /// <summary>The time of the last look; 0 if the next one is due.</summary>
    public long LookedAt { get; set; }

    /// <summary>Whether a signal was sent since the last look began.</summary>
    public bool HasNews { get; set; }

    public bool HasLookedBeforeSleep { get; set; }

    /// <summary>Whether the last look has found a signal that this wait can take.</summary>
    public bool HasOffer => _offer is not null;

    /// <summary>Whether an operation that was begun together with it has ended first. The code may no longer want its signal then.</summary>
    public bool MayHaveLost { get; set; }

    private DateTimeOffset End => DateTimeOffset.FromUnixTimeMilliseconds(Until);

    public override string SlotOf(int count) => $"wait {Topic} {count}";

    public override string UntilSlotOf(string slot) => Slots.OfStep($"{slot} until");

    /// <summary>A wait looks once more before it gives up.</summary>
    public bool MustLook(long now, TimeSpan interval) => HasNews || LookedAt + interval.TotalMilliseconds <= now || (Until <= now && LookedAt < Until);

    /// <summary>Finds out when the wait ends: at the time of a signal, or when its own time is over.</summary>
    public async Task LookAsync(long now)
    {
        var (token, taken) = (History.CancellationToken, await History.FindValueAsync(Slot));
        var offer = taken is null
            ? await Retry.WhileUnavailableAsync(() => Services.Signals.PeekAsync(Topic, History.TaskId, End - _time, token), token)
            : null;
        var sentAt = taken is null ? offer?.SentAt : JsonSerializer.Deserialize<Signal>(taken, AgentJson.Options)?.SentAt;
        _offer = MayHaveLost && sentAt > End ? null : offer;
        ReadyAt = HasOffer || taken is not null ? Math.Min(now, Math.Min(sentAt?.ToUnixTimeMilliseconds() ?? Until, Until)) : Until;
        LookedAt = now;
    }

    public override async Task<Outcome?> TakeAsync()
    {
        var (token, wasTaken) = (History.CancellationToken, History.HasValue(Slot));
        var taken = await Retry.WhileUnavailableAsync(() => TakeSignalAsync(History.NameOf(Slot), token), token);
        return taken is { } signal ? Read(() => _read(signal.Deserialize<Signal>(AgentJson.Options)), wasTaken && Record!.FailedAfter is null, What) : null;
    }

    public override async Task<Outcome> RecallAsync(OperationEnded end)
    {
        var content = await History.ReadValueAsync(Slot);
        return Read(() => _read(JsonSerializer.Deserialize<Signal>(content, AgentJson.Options)), wasRead: true, What);
    }

    private async Task<JsonElement?> TakeSignalAsync(string step, CancellationToken cancellationToken)
    {
        if (_offer is not null && await Services.Signals.TryTakeAsync(_offer, Topic, History.TaskId, step, cancellationToken) is { } taken) return taken;
        return await Services.Signals.TakeAsync(HasOffer ? [Topic] : [], History.TaskId, step, End - _time, End, cancellationToken);
    }
}
