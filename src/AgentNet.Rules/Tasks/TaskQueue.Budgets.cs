using AgentNet.Costs;
using AgentNet.Messages;
using Google.Protobuf;

namespace AgentNet.Tasks;

/// <summary>Budgets: what tasks may use, and what they have used.</summary>
public sealed partial class TaskQueue
{
    // From this share on, agents are told to finish.
    private const double NearlyUsed = 0.8;

    // The minimum number of tokens for a useful answer.
    private const int ShortestAnswer = 50;

    private const int StepsToRemember = TaskStep.MaxListed;

    internal CostLedger Costs { get; } = new();

    /// <summary>Reserves usage before it happens, so that a task and all its sub-tasks stay within the budget. The answer may allow less than requested.</summary>
    public IMessage Reserve(ReserveBudget request)
    {
        if ((Find(request.Attempt) ?? FindContinued(request.Attempt)) is not { } task)
            return new Problem("attempt-outdated", "A newer attempt has replaced this one, and its result will count.");

        if (request.IsAnswering) return NoteAnswering(request.Model);

        if (request.Node != "" && Find(request.Attempt) is not null) Confirm(task, request.Node, request.Version);

        var step = new TaskStep(request.Step) { Token = request.Attempt.Token };
        var (usage, nearlyUsed) = (step.Usage, false);
        var usualLength = usage.OutputTokens;
        var allowances = task.IsInUndo ? [] : Spending.FindAll(task.Request, Now);
        var isLimited = !request.AnyLength || allowances.Any(allowance => LimitsLength(allowance, request))
            || FindBudgeted(task).Any(limited => limited.Budget!.Tokens > 0 || (limited.Budget.Cost > 0 && request.OutputPrice > 0));

        // The request is a repetition, because its answer was lost. Or the attempt was sent again, and its first node has died.
        if ((FindStep(task, step) ?? Costs.FindReservation(task.Id, step)) is { } reserved)
        {
            return new BudgetReserved
            {
                OutputTokens = isLimited ? reserved.Usage.OutputTokens : int.MaxValue, IsTaken = reserved.StartedAt != step.StartedAt,
            };
        }

        if (step.IsUnpriced && allowances.FirstOrDefault(allowance => allowance.Cap.Options.Cost is not null) is { } inMoney)
            return RefuseUnpriced($"The quota '{inMoney.Cap.Name}' is in money", step.What);

        var shortest = request.AnyLength ? ShortestAnswer : Math.Min(ShortestAnswer, usualLength);
        if (request.AnyLength && isLimited) usage.OutputTokens = request.Longest > 0 ? request.Longest : int.MaxValue;
        foreach (var limited in FindBudgeted(task))
        {
            var (budget, used) = (limited.Budget!.Times(1 + limited.Info.BudgetExtensions), limited.Info.Usage ?? new Usage());

            // A model without prices uses no money, so only a limit of tokens on the same work would stop it.
            if (budget.Cost > 0 && step.IsUnpriced && !limited.Budgeted.Any(outer => outer.Budget!.Tokens > 0))
                return RefuseUnpriced("The task has a budget in money without a limit of tokens", step.What);

            var time = Now - limited.Info.SubmittedAt - limited.Info.WaitedForPersonUntil(Now);
            if (budget.Tokens > 0) Limit(budget.Tokens - used.Tokens - usage.InputTokens);
            if (budget.Cost > 0 && request.OutputPrice > 0) Limit((long)((budget.Cost - used.Cost - usage.Cost) / request.OutputPrice));
            var isTooExpensive = budget.Cost > 0 && usage.Cost > 0 && used.Cost + usage.Cost > budget.Cost;

            // Requests that run side by side give most of their reservations back.
            var isShort = (isLimited && usage.OutputTokens < usualLength) || isTooExpensive;
            var others = request.EstimatesInput && (isShort || IsNearlyUsed(used)) ? SumRunning(limited, task) : null;
            if (isShort && others is not null && !request.CannotWait) return new BudgetReserved { IsBusy = true };
            if ((isLimited && usage.OutputTokens < shortest) || isTooExpensive || (budget.Time > 0 && time >= budget.Time))
                return new BudgetReserved { TaskId = limited.Id, Budget = budget, Extensions = limited.Info.BudgetExtensions };

            nearlyUsed |= IsNearlyUsed(Usage.Sum(used, null, others)!) || IsNearly(time, budget.Time);

            bool IsNearlyUsed(Usage before) => IsNearly(before.Tokens + usage.Tokens, budget.Tokens)
                || IsNearly(before.Cost + usage.Cost + usage.OutputTokens * request.OutputPrice, budget.Cost);
        }

        if (allowances.Length > 0 && FitIntoCaps(allowances, request, usage, Math.Max(usualLength, shortest), shortest) is { } capped) return capped;

        var answer = request.Model is null ? new BudgetReserved() : PassGate(task, request.Model, request.Step.Usage.InputTokens);
        if (answer.Delay is not null) return answer;

        usage.Cost += usage.OutputTokens * request.OutputPrice;
        DecideStep(task.Id, step);
        answer.OutputTokens = isLimited ? usage.OutputTokens : int.MaxValue;
        answer.NearlyUsed = nearlyUsed;
        return answer;

        // An answer of any length gets half of the rest, so that sub-tasks that run at the same time get something too.
        void Limit(long left) => usage.OutputTokens = Math.Min(usage.OutputTokens, request.AnyLength ? Math.Min(left, Math.Max(usualLength, left / 2)) : left);

        static bool IsNearly(double used, double limit) => limit > 0 && used >= limit * NearlyUsed;
    }

    /// <summary>Records what a step has used, even if the attempt has been replaced. A step with a reservation also counts after the end of its task.</summary>
    public StepRecorded Record(RecordStep record)
    {
        var (id, step) = (record.Attempt.TaskId, new TaskStep(record.Step) { Token = record.Attempt.Token });
        var task = _open.GetValueOrDefault(id);
        var isNew = Costs.FindReservation(id, step) is not null ? task is not null || step.Usage is not null
            : task is not null && (record.IsReserved ? FindStep(task, step) is { EndedAt: 0 } : !task.Info.Steps.Contains(step));
        if (isNew) DecideStep(id, step);
        return new StepRecorded { Delay = record.Outcome is { } outcome ? Judge(task, outcome, isNew ? step : null) : null };
    }

    /// <summary>Allows the same amount again. A repeated request extends the budget only once.</summary>
    public BudgetExtended Extend(ExtendBudget extension)
    {
        if (_open.TryGetValue(extension.TaskId, out var task) && task.Info.BudgetExtensions < extension.Extensions)
            Decide(task.Id, null, new TaskEvent { BudgetExtended = extension.Extensions });
        return new BudgetExtended();
    }

    /// <summary>Sums the running reservations within a budget. Those of the asking task's ancestors do not count, since they may wait for it.</summary>
    private Usage? SumRunning(OpenTask limited, OpenTask asking) => Costs.Running
        .Where(use => _open.TryGetValue(use.TaskId, out var user) && FindBudgeted(user).Contains(limited) && !FindUsers(asking).Skip(1).Contains(user))
        .Aggregate((Usage?)null, (sum, use) => Usage.Sum(sum, use.Step.Usage, null));

    private Problem? CheckDepth(OpenTask parent, TaskRequest request)
    {
        if (request.Capability == OpenTask.QuestionCapability) return null;

        var (depth, hasBudget) = (0, false);
        foreach (var asking in parent.Ancestors.Prepend(parent))
        {
            depth++;
            if (asking.Budget?.Depth is not > 0 || parent.IsInUndo) continue;
            if (depth > asking.Budget.Depth)
                return new Problem("budget-exceeded", $"Task '{asking.Id}' allows sub-tasks to a depth of {asking.Budget.Depth}. Do the work without another sub-task, or give that task a larger budget.");

            hasBudget = true;
        }

        return hasBudget || depth <= options.MaxDepth
            ? null
            : new Problem(Problem.TooDeep, $"The task would be a sub-task at depth {options.MaxDepth + 1}, and the limit is {options.MaxDepth}. Agents probably pass the same work to each other: see `agentnet task {parent.Id}`. If the depth is intended, raise AgentNet:Tasks:MaxDepth.");
    }

    private static Problem RefuseUnpriced(string limit, string model) => new(
        Problem.PriceMissing,
        $"{limit}, and there are no prices for {model}. Set Models:NAME:InputPrice and Models:NAME:OutputPrice, to 0 if the model is free. "
        + "For a client that is not among the program's services, also set Models:NAME:Name to the id of its model.");

    private static TaskStep? FindStep(OpenTask task, TaskStep step) =>
        task.Info.Steps.FirstOrDefault(known => known.Name == step.Name && known.Token.Equals(step.Token));

    /// <summary>Finds the task of an older attempt that may go on: nothing limits it, or its node has got the task again and continues the work.</summary>
    private OpenTask? FindContinued(AttemptId older) => _open.TryGetValue(older.TaskId, out var task)
        && (!LimitsModels(task)
            || (task.Attempt is { } current && task.Info.Attempts.Any(known => known.Token.Equals(older.Token) && known.Node == current.Node)))
            ? task
            : null;

    private void DecideStep(string taskId, TaskStep step) => Decide(taskId, step.Token, new TaskEvent { Step = step });

    /// <summary>Replaces the reservation of a step by its real usage.</summary>
    private void ApplyStep(TaskEvent happened)
    {
        var (step, task) = (happened.Step, _open.GetValueOrDefault(happened.TaskId));
        var replaced = task is null ? null : FindStep(task, step) ?? Costs.FindReservation(task.Id, step);
        if (step.Usage is not null || replaced?.Usage is not null) Costs.Apply(happened, task?.Info, replaced);
        if (task is null) return;

        var steps = task.Info.Steps;
        if (replaced is not null) steps.Remove(replaced);
        if (steps.Count == StepsToRemember) steps.RemoveAt(0);
        steps.Add(step);
        foreach (var user in FindUsers(task)) user.Info.Usage = Usage.Sum(user.Info.Usage, step.Usage, replaced?.Usage);
    }
}
