using AgentNet.Caps;
using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>Caps: what a tenant or a person may use in a period, and how many tasks they may start and run.</summary>
public sealed partial class TaskQueue
{
    // The limit of an answer that has none. It counts as used if the node dies, so it must not be a share of a whole month.
    private const int LongestCappedAnswer = 16_000;

    // The input is estimated at four bytes a token. Code, digits and many languages need more.
    private const int InputMargin = 2;

    private static readonly Dictionary<string, CapOptions> NoCaps = [];

    private RateCaps _rates = new(NoCaps);
    private RunningCaps _runningCaps = new(NoCaps);

    internal SpendingCaps Spending { get; private set; } = new(NoCaps);

    /// <summary>The caps by their names. The constructor is public, and cannot take them.</summary>
    internal IReadOnlyDictionary<string, CapOptions> Caps
    {
        init
        {
            _rates = new(value);
            _runningCaps = new(value);
            _limits.Quotas = new(value);
            Spending = new(value);
            if (!Spending.IsEmpty) Costs.Counted = Spending.Count;
        }
    }

    /// <summary>Whether a budget or a cap limits the requests of a task to models.</summary>
    internal bool LimitsModels(OpenTask task) => task.HasBudget || Spending.Limits(task.Request);

    private static bool LimitsLength(Allowance allowance, ReserveBudget request) => allowance.Cap.Options.Tokens is not null || request.OutputPrice > 0;

    /// <summary>Shortens a reservation to what the caps allow. Returns the answer for a request that must not be sent now, or null.</summary>
    /// <param name="usualLength">An answer is not shortened below this for requests that are running. It waits for them instead.</param>
    private BudgetReserved? FitIntoCaps(Allowance[] allowances, ReserveBudget request, Usage usage, long usualLength, long shortest)
    {
        if (request.EstimatesInput) (usage.InputTokens, usage.Cost) = (usage.InputTokens * InputMargin, usage.Cost * InputMargin);
        if (request.ApprovedQuestion != "") Array.Find(allowances, allowance => allowance.QuestionId == request.ApprovedQuestion)?.Extend();

        // A cap that refuses comes first, so that no person is asked in vain.
        var reached = allowances.Where(allowance => allowance.FindRoom(usage, request.OutputPrice, besideRunning: false) < shortest).ToList();
        reached.ForEach(Spending.SetReached);
        if (reached.MinBy(allowance => allowance.Cap.Options.AtLimit switch { Cap.Refuse => 0, Cap.Wait => 1, _ => 2 }) is { } first)
            return AnswerAtCap(first, canFit: first.FindWholeRoom(usage, request.OutputPrice) >= shortest);

        foreach (var allowance in allowances)
        {
            var unused = allowance.FindRoom(usage, request.OutputPrice, besideRunning: false);
            var unreserved = allowance.FindRoom(usage, request.OutputPrice, besideRunning: true);

            // Requests that run together reserve at most half of the rest. Otherwise a node that dies would take all of it along.
            var shared = unreserved - (unused / 2);
            var room = unreserved == unused || request.CannotWait ? unreserved : shared;
            var enough = Math.Min(Math.Min(usualLength, usage.OutputTokens), unused);
            if (room < (request.CannotWait ? shortest : enough)) return new BudgetReserved { IsBusy = true };

            allowance.IsReached = false;
            if (!LimitsLength(allowance, request)) continue;

            var share = request.AnyLength ? Math.Min(LongestCappedAnswer, Math.Max(usualLength, shared / 2)) : room;
            usage.OutputTokens = Math.Min(usage.OutputTokens, Math.Min(room, share));
        }

        return null;
    }

    private BudgetReserved AnswerAtCap(Allowance allowance, bool canFit)
    {
        var cap = allowance.Cap;
        var answer = new BudgetReserved
        {
            Refusal = new Problem(Problem.CapReached, canFit
                ? $"The limit '{cap.Name}' for the use of language models is reached. Try again after {Cap.Describe(allowance.EndsAt)}."
                : $"The request is larger than the limit '{cap.Name}' allows for a whole {cap.Options.Per}. Send a shorter one."),
        };
        if (cap.Options.AtLimit == Cap.Wait && canFit) answer.RetryAfter = allowance.EndsAt - Now;
        if (cap.Options.AtLimit != Cap.Ask) return answer;

        // It has no addressee, so the person whose cap it is never sees it.
        answer.Question = new TaskRequest
        {
            Id = allowance.QuestionId, Capability = OpenTask.QuestionCapability, Person = allowance.Person, Deadline = allowance.EndsAt,
        };
        answer.QuestionText = $"{allowance.DescribeOwner()} has reached the cap '{cap.Name}' of {allowance.DescribeLimit()} each {cap.Options.Per}. "
            + $"Allow as much again until {Cap.Describe(allowance.EndsAt)}?";
        return answer;
    }

    private Problem? CheckCaps(IReadOnlyCollection<TaskRequest> added, WorkOrigin? origin) => _limits.Quotas.Check(added)
        ?? (_rates.IsEmpty ? null : _rates.Check(added, origin, Now))
        ?? (_runningCaps.IsEmpty ? null : _runningCaps.Check(added, origin));

    private string? ExplainCaps(OpenTask task) => _rates.Explain(task.Info, Now) ?? _runningCaps.Explain(task.Id);

    /// <summary>Whether a task has its place among the running ones. One whose time has not come takes none, unless it must keep its order.</summary>
    private bool TryEnterCaps(OpenTask task) => task.IsEnding
        ? !task.IsStopping
        : !IsBehindMessage(task) && (_runningCaps.IsEmpty || ((task.Info.RetryAt <= Now || task.IsConversation) && _runningCaps.TryEnter(task.Info)));

    private void LeaveCaps(OpenTask task)
    {
        if (!_runningCaps.IsEmpty) _runningCaps.Leave(task.Info, id => StartNow(_open[id]));
    }

    /// <summary>Gives the places to the running tasks, and then to the oldest of those that are ready.</summary>
    private void RestoreCaps()
    {
        if (_runningCaps.IsEmpty) return;

        foreach (var task in _running) _runningCaps.TryEnter(task.Info, isRunning: true);
        foreach (var task in _open.Values.Where(task => task is { Attempt: null, OpenDependencies: 0, IsAsleep: false }).OrderBy(task => task.Info.Number))
            TryEnterCaps(task);
    }
}
