using System.Net.Sockets;
using AgentNet.AI.Inspection;
using AgentNet.Messages;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;
using static AgentNet.Messages.ModelOutcome.Types;

namespace AgentNet.AI.Metering;

/// <summary>What a request does when its model cannot answer: it goes to the fallback, or waits. See docs/ai/outages.md.</summary>
internal sealed partial class ModelMeter
{
    private readonly ModelPrice? _entry;
    private ModelChoice? _choice;
    private ModelCandidate? _candidate;
    private ModelOutcome? _failure;
    private ReserveBudget? _probe;
    private long _countedTokens;
    private int _tries = 1;

    /// <summary>Whether the coordinator decides when the running request is repeated, so that its client need not.</summary>
    public static bool IsRepeatedByCoordinator => Current.Value is { _isOpen: true } meter && meter.IsGated;

    /// <summary>Whether a replay gets the answer without asking again.</summary>
    public bool IsStored { get; init; }

    public bool MayFallBack { get; init; } = true;

    /// <summary>Set while the request is reserved for the fallback of its model.</summary>
    public IChatClient? Fallback => _candidate?.Fallback;

    private bool IsGated => _choice is not null || _outer?.IsGated == true;

    /// <summary>
    /// Returns the client that gets the request. Only the innermost meter of a model turns to the fallback, so that the layers of an agent, such as one
    /// that removes personal data, apply to both.
    /// </summary>
    public IChatClient Route(IChatClient client) => Fallback is not { } fallback ? client
        : client.GetService<MeteredChatClient>()?.Entry == _entry ? FallbackClient.Announce(client, fallback)
        : fallback;

    /// <summary>Reports a failure. Returns true if the request must be reserved and sent again, and false if its caller gets the failure.</summary>
    /// <param name="hasOutput">Whether the caller has a part of the answer already.</param>
    /// <exception cref="TaskPostponedException">The answer has broken off, and the task waits for the model.</exception>
    public async Task<bool> TryAgainAsync(Exception error, bool hasOutput, CancellationToken cancellationToken)
    {
        if (_choice is null || cancellationToken.IsCancellationRequested || _context.CancellationToken.IsCancellationRequested) return false;

        var refusal = Refusal.Of(error);
        _failure = OutcomeOf(error, refusal);

        // A fallback with a wrong key or a smaller context must not fail work that the first model will do later.
        var isOfFallback = Fallback is not null && _choice.IsDelayed
            && (refusal is { Kind: not RefusalKind.Filtered } || error is PermanentTaskException { Code: "context-exceeded" });
        var needsFallback = refusal is { IsLasting: true } && Fallback is null && _choice.HasNext;
        if (_failure.Result < ModelResult.Failed && !isOfFallback && !needsFallback) return false;

        if (needsFallback) PassOver(refusal!);
        else if (_failure.Result == ModelResult.Refused)
            _context.Logger?.LogWarning(
                "The fallback '{Model}' has refused a request ({Cause}). Check its settings. (task {TaskId}, user {Person})",
                _candidate!.Route.Name, _failure.Cause, Tenant.LoggedTask, Tenant.LoggedPerson);
        _choice.Skip(await ReportAsync());
        if (hasOutput && _choice.IsDelayed) throw _choice.Postpone();
        if (hasOutput || !_choice.HasAny) return false;

        _step.Name = TaskStep.NameTry(_step.Name, ++_tries);
        Reset();
        return true;
    }

    private static ModelOutcome OutcomeOf(Exception error, Refusal? refusal)
    {
        var (result, cause) = refusal is not null ? (ResultOf(refusal), $"HTTP {refusal.Status}") : Refusal.CauseOf(error) switch
        {
            HttpRequestException { HttpRequestError: HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError } or SocketException =>
                (ModelResult.Unavailable, "no connection"),
            OperationCanceledException or TimeoutException => (ModelResult.Failed, "no answer in time"),
            HttpRequestException or IOException => (ModelResult.Failed, "a broken connection"),
            _ => (ModelResult.Unknown, ""),
        };
        return new ModelOutcome { Result = result, Cause = cause, RetryAfter = (long)(refusal?.RetryAfter?.TotalMilliseconds ?? 0) };

        // Within a stream, an overloaded server has no status to say so.
        static ModelResult ResultOf(Refusal refusal) => refusal switch
        {
            { Kind: not RefusalKind.Temporary } or { Status: 400 } => ModelResult.Refused,
            { Status: 429 } => ModelResult.Limited,
            { Status: 502 or 503 or 529 } => ModelResult.Unavailable,
            _ => refusal.Mentions("overloaded") ? ModelResult.Unavailable : ModelResult.Failed,
        };
    }

    /// <summary>The breaker stays closed, since tasks without a fallback must fail instead of waiting.</summary>
    private void PassOver(Refusal refusal)
    {
        _context.Services.GetRequiredService<ModelRoutes>().PassOver(_candidate!.Route, _context.Clock);
        var (state, remedy) = refusal.IsAboutModel
            ? ("is retired or unknown", "Check its Name and Endpoint.")
            : ("has no credit left", "Add credit, or raise the spending limit of the account.");
        _context.Logger?.LogWarning(
            "The language model '{Model}' {State} (HTTP {Status}), so its fallback answers. {Remedy} (task {TaskId}, user {Person})",
            _candidate.Route.Name, state, refusal.Status, remedy, Tenant.LoggedTask, Tenant.LoggedPerson);
    }

    /// <summary>Reserves the request for the first of its models that takes it.</summary>
    private async Task<BudgetReserved?> ReserveAnyAsync(int wanted, int longest, CancellationToken cancellationToken)
    {
        if (_choice is null && _context.Services.GetRequiredService<ModelRoutes>().Find(_context, _client, _entry, _options, MayFallBack) is { } candidates)
            _choice = new ModelChoice(candidates, _inputTokens, _context.Clock);

        while (true)
        {
            if (_choice is not null) Use(await _choice.NextAsync(IsStored, cancellationToken));
            _step.StartedAt = Now();
            var reserved = await ReserveAtCoordinatorAsync(wanted, longest, cancellationToken);
            if (reserved is { IsTaken: true }) _step.Name = TaskStep.NameTry(_step.Name, ++_tries);
            else if (reserved?.Delay is { } delay) _choice!.Skip(delay);
            else return reserved;
        }
    }

    private void Use(ModelCandidate candidate)
    {
        var isChanged = candidate.Fallback != Fallback;
        _candidate = candidate;
        if (isChanged) Describe(Fallback ?? _client, candidate.Entry, Fallback is null ? _options?.ModelId : null);
    }

    private ModelOutcome? DescribeOutcome() => _choice is null ? null
        : new ModelOutcome(_failure ?? new() { Result = _hasAnswer ? ModelResult.Answered : ModelResult.Unknown })
        {
            Model = _candidate!.Route, CountedTokens = _countedTokens,
        };
}
