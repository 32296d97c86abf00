using System.Globalization;
using AgentNet.Messages;
using AgentNet.Tasks;
using static AgentNet.Messages.ModelOutcome.Types;

namespace AgentNet.Outages;

/// <summary>
/// Decides which requests of all nodes go to one model. While its breaker or its quota allows none, tasks wait in a line: chats first, and otherwise
/// as they wait for agents. The next one gets a ticket, which keeps its room until its request arrives. Times are those of a monotonic clock.
/// </summary>
internal sealed class ModelGate(TaskLimits limits)
{
    private const long TicketTime = 10_000;
    private const long FirstRest = 1_000;
    private const long LongestRest = 10_000;

    // A limit may be raised before the time that its server has named.
    private const long LongestHold = 5 * 60_000;

    private const long IdleTime = 10 * 60_000;

    private readonly WaitingLine _chats = new(limits, keepsOrder: false);
    private readonly WaitingLine _others = new(limits, keepsOrder: false);
    private readonly Dictionary<OpenTask, long> _inputTokens = [];
    private readonly Dictionary<OpenTask, (long Tokens, long Until)> _tickets = [];
    private readonly Dictionary<OpenTask, Failures> _failures = [];
    private readonly TokenWindow _window = new();
    private long _promised;
    private double _usualOutput = 500;
    private long _usedAt;

    /// <summary>The settings of the node that has asked last.</summary>
    public required ModelRoute Model { get; set; }

    public ModelBreaker Breaker { get; } = new();

    public IReadOnlyCollection<OpenTask> Waiting => _inputTokens.Keys;

    public bool IsInLine(OpenTask task) => _inputTokens.ContainsKey(task);

    /// <summary>Returns the tokens that a request is counted with, or null if it must wait.</summary>
    public long? TryPass(OpenTask task, long inputTokens, long now)
    {
        _usedAt = now;
        var tokens = inputTokens + (long)_usualOutput;

        // The model may have failed since the ticket was given.
        if (now < Breaker.HeldUntil || (Breaker.IsOpen && !Breaker.IsProbe(task.Info.Number))) Leave(task);
        if (!TakeTicket(task))
        {
            if (Waiting.Count > 0 || Breaker.IsOpen || RestOf(task, now) > 0 || !HasRoom(task, tokens, now)) return null;

            Breaker.Pass(task.Info.Number, now);
        }

        _window.Add(tokens, now);
        return tokens;
    }

    public void Add(OpenTask task, long inputTokens, long now)
    {
        _usedAt = now;
        if (!_tickets.ContainsKey(task) && _inputTokens.TryAdd(task, inputTokens)) (task.IsChat ? _chats : _others).Add(task, now);
    }

    /// <summary>Gives a ticket to the next task, if the model has room for it.</summary>
    public OpenTask? TakeNext(long now)
    {
        if (Waiting.Count == 0 || !Breaker.Allows(now)) return null;

        var line = _chats.FindNext() is null ? _others : _chats;
        var tenant = Breaker.IsOpen ? null : line.FindNext();

        // Tasks take turns as the probe, so that those whose requests always fail cannot keep the breaker open.
        var task = Breaker.IsOpen
            ? Waiting.MinBy(one => (_failures.GetValueOrDefault(one)?.LastAt ?? -1, !one.IsChat, -one.Priority, one.Info.Number))
            : tenant?.MostUrgent;
        if (task is null || (_inputTokens[task] + (long)_usualOutput is var tokens && !HasRoom(task, tokens, now))) return null;

        Remove(task);
        if (tenant is not null) line.EndTurn(tenant);
        Breaker.Pass(task.Info.Number, now);
        _tickets.Add(task, (tokens, now + TicketTime));
        _promised += tokens;
        return task;
    }

    /// <summary>Takes a task out of the line, with its ticket.</summary>
    public void Leave(OpenTask task)
    {
        Remove(task);
        if (TakeTicket(task) || task.Attempt is null) Breaker.Forget(task.Info.Number);
    }

    public void Remove(OpenTask task)
    {
        if (_inputTokens.Remove(task) && !_chats.Remove(task)) _others.Remove(task);
    }

    public void ExpireTickets(long now)
    {
        foreach (var (task, _) in _tickets.Where(ticket => ticket.Value.Until < now).ToList()) Leave(task);
    }

    public void Count(long counted, TaskStep step, long now)
    {
        var usage = step.Usage ?? new Usage();
        _window.Correct(counted, usage.Tokens - (Model.HasFreeCacheReads ? usage.CachedTokens : 0), now - (step.EndedAt - step.StartedAt), now);
        if (usage.OutputTokens > 0) _usualOutput += (usage.OutputTokens - _usualOutput) / 10;
    }

    /// <summary>Returns whether the task waits for the model at no cost. Otherwise the failure counts as its own.</summary>
    public bool Fail(OpenTask task, ModelOutcome failure, long now)
    {
        var own = _failures.GetValueOrDefault(task) ?? (_failures[task] = new Failures(now));
        own.Count++;
        own.LastAt = now;

        // A request that is refused again and again, because of its size for example, holds only its own task.
        var retryAfter = Math.Clamp(failure.RetryAfter, 0, LongestHold);
        var holdsAll = own.Count == 1 || Breaker.IsProbe(task.Info.Number);
        Breaker.Fail(task.Info.Number, failure, holdsAll ? retryAfter : 0, now);
        if (failure.Result == ModelResult.Failed && own.Count > 1 && !Breaker.IsOpen) return false;

        var backoff = Breaker.IsOpen ? 0 : Math.Min(FirstRest << Math.Min(own.Count - 1, 10), LongestRest);
        own.RestsUntil = now + Math.Max(backoff, holdsAll ? 0 : retryAfter);
        return true;
    }

    public void ForgetFailures(OpenTask task) => _failures.Remove(task);

    /// <summary>How long a task must not ask again after its own failure.</summary>
    public long RestOf(OpenTask task, long now) => _failures.TryGetValue(task, out var own) ? Math.Max(0, own.RestsUntil - now) : 0;

    /// <summary>How long the model has answered no task, or has failed this one.</summary>
    public long FailingTime(OpenTask task, long now) => now - Math.Min(Breaker.OpenSince ?? now, _failures.GetValueOrDefault(task)?.Since ?? now);

    public bool IsIdle(long now) => now - _usedAt > IdleTime && Waiting.Count + _tickets.Count + _failures.Count == 0;

    public string Explain(OpenTask? task, long now)
    {
        var (cause, hold) = (Breaker.LastFailure?.Cause, Breaker.HeldUntil - now);
        var state = Breaker.IsDown ? $"is down ({cause}), and is probed until it answers again"
            : hold > 0 ? $"allows no more requests for {(hold + 999) / 1000} s ({cause})"
            : Breaker.IsOpen ? $"is at its rate limit ({cause}), and is probed until it answers again"
            : (task is null ? _failures.Count > 0 && Waiting.Count == 0 : RestOf(task, now) > 0) ? $"has failed ({cause}), and is asked again shortly"
            : Model.TokensPerMinute > 0 && Breaker.Allows(now)
                ? string.Create(CultureInfo.InvariantCulture, $"is at its limit of {Model.TokensPerMinute:N0} tokens a minute (TokensPerMinute)")
            : "gets the waiting requests at a growing rate";
        return $"The language model '{Model.Name}' {state}.";
    }

    private bool HasRoom(OpenTask task, long tokens, long now) =>
        Breaker.Allows(now) && (Model.TokensPerMinute == 0 || _window.HasRoom(Model.TokensPerMinute, tokens, _promised, task.IsChat, now));

    private bool TakeTicket(OpenTask task)
    {
        if (!_tickets.Remove(task, out var ticket)) return false;

        _promised -= ticket.Tokens;
        return true;
    }

    /// <summary>The failures of a task since its last answer.</summary>
    private sealed class Failures(long since)
    {
        public long Since => since;

        public int Count { get; set; }

        public long LastAt { get; set; }

        public long RestsUntil { get; set; }
    }
}
