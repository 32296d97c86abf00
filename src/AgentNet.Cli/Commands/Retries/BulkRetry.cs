using AgentNet.Cli.Commands.Tasks;
using AgentNet.Common;
using AgentNet.Gateway.Tasks;
using AgentNet.Messages;
using AgentNet.Retries;
using Spectre.Console;

namespace AgentNet.Cli.Commands.Retries;

/// <summary>Retries all tasks that match filters. It plans all of them first, so that one question covers all work that would be repeated.</summary>
internal sealed class BulkRetry(CommandContext context, RetryBody body)
{
    private const int RequestsInFlight = 8;
    private const string PageSize = "1000";

    private readonly RetrySummary _summary = new();
    private readonly Lock _lock = new();

    public async Task<int> RunAsync(TaskFilters filters, bool waits)
    {
        var tasks = await context.DoAsync("Finding tasks", () => FindAsync(filters));
        var plans = await SendAsync("Planning for", [tasks], _ => body with { DryRun = true });
        RefuseBlocked(plans);
        if (!context.WantsJson) ListOperations(plans);
        if (body.DryRun)
        {
            _summary.Retried.AddRange(plans);
            PrintStart();
            return PrintEnd();
        }

        var confirmed = plans.Where(plan => plan.NeedsConfirmation).Select(plan => plan.TaskId).ToHashSet();
        if (confirmed.Count > 0 && !body.Confirm) await RetryOutput.ConfirmAsync(context, $"Retry {CountOf(plans.Count)}?");

        var planned = plans.Select(plan => plan.TaskId).ToHashSet();
        var rounds = SortByDependencies([.. tasks.Where(task => planned.Contains(task.Id))]);
        try
        {
            _summary.Retried.AddRange(await SendAsync("Retrying", rounds, task => body with { Confirm = confirmed.Contains(task.Id) }));
        }
        catch (OperationCanceledException)
        {
            throw new CommandException(ExitCode.Interrupted, "interrupted", "Some tasks were retried. The same command retries the others.");
        }

        PrintStart();
        if (waits) await WaitAsync();
        return PrintEnd();
    }

    private static string CountOf(int tasks) => tasks == 1 ? "1 task" : $"{tasks} tasks";

    /// <summary>Groups tasks so that each is retried after those on which it depends. The tasks must be in the order of their submission.</summary>
    private static List<List<TaskResource>> SortByDependencies(List<TaskResource> tasks)
    {
        // A dependency may have been retried before, so it is recognised by the first task of its chain of retries.
        var rounds = new Dictionary<string, int>();
        var byFirstId = tasks.ToLookup(task => task.RetryOf?[^1] ?? task.Id);
        var firstIds = tasks.SelectMany(task => task.RetryOf ?? [], (task, id) => (id, first: task.RetryOf![^1])).DistinctBy(link => link.id).ToDictionary();
        return [.. tasks.GroupBy(RoundOf).OrderBy(round => round.Key).Select(round => round.ToList())];

        int RoundOf(TaskResource task)
        {
            if (rounds.TryGetValue(task.Id, out var known)) return known;

            var before = (task.Dependencies ?? []).SelectMany(id => byFirstId[firstIds.GetValueOrDefault(id, id)]);
            return rounds[task.Id] = before.Select(RoundOf).DefaultIfEmpty(-1).Max() + 1;
        }
    }

    /// <summary>Reads all pages before the first retry, so that a retry that fails at once is not retried too. Returns the oldest task first.</summary>
    private async Task<List<TaskResource>> FindAsync(TaskFilters filters)
    {
        var isHeld = context.Get(filters.Held);

        // A task is cancelled on purpose, so it is retried only if --state names it.
        var query = filters.Read(context).Select(filter => filter is ("state", null) && !isHeld ? ("state", "failed,timed-out") : filter).ToList();
        var found = new List<TaskResource>();
        for (string? token = ""; token is not null;)
        {
            var page = await context.GetAsync<TaskPageResource>("/v1/tasks", [.. query, ("pageSize", PageSize), ("pageToken", token)]);
            foreach (var task in page.Tasks)
            {
                if (task.RetriedAs is not null) _summary.AlreadyRetried++;
                else if (task.ParentId is not null && !isHeld) _summary.SubTasks++;
                else found.Add(task);
            }

            token = page.NextPageToken;
        }

        found.Reverse();
        return found;
    }

    /// <summary>Removes the tasks that depend on a failed task which is not retried with them.</summary>
    private void RefuseBlocked(List<RetryPlan> plans)
    {
        var planned = plans.Select(plan => plan.TaskId).ToHashSet();
        while (plans.FindAll(plan => !planned.IsSupersetOf(plan.FailedDependencies)) is [_, ..] blocked)
        {
            foreach (var plan in blocked)
            {
                planned.Remove(plan.TaskId);
                _summary.Refused.Add(new(plan.TaskId, new Problem("dependency-not-retried", RetryOutput.Describe(plan, isDryRun: true))));
            }

            plans.RemoveAll(plan => !planned.Contains(plan.TaskId));
        }
    }

    /// <summary>Sends a request for each task. A refusal concerns only its task, and the others go on.</summary>
    private async Task<List<RetryPlan>> SendAsync(string title, List<List<TaskResource>> rounds, Func<TaskResource, RetryBody> createBody)
    {
        var plans = new Dictionary<string, RetryPlan>();
        await ForEachAsync(title, rounds, async task =>
        {
            try
            {
                var plan = await context.PostAsync<RetryPlan>($"/v1/tasks/{task.Id}/retry", createBody(task));
                lock (_lock)
                {
                    if (plan.Existing) _summary.AlreadyRetried++;
                    else plans.Add(task.Id, plan);
                }
            }
            catch (AgentNetHttpException refused) when (ExitCode.Of(refused) == ExitCode.Refused && !ConcernsAll(refused))
            {
                lock (_lock) _summary.Refused.Add(new(task.Id, new Problem(refused.Code, refused.Message)));
            }
        });
        return [.. rounds.SelectMany(round => round).Select(task => plans.GetValueOrDefault(task.Id)).OfType<RetryPlan>()];

        static bool ConcernsAll(AgentNetHttpException refused) =>
            refused.Code is "read-only" or "client-blocked" or "update-unfinished" or "no-such-path" or "coordinator-unavailable" or "coordinator-timeout";
    }

    private async Task WaitAsync()
    {
        (_summary.Completed, _summary.Failed) = (0, []);
        try
        {
            await ForEachAsync("Waiting for", [_summary.Retried], async plan =>
            {
                var task = await context.GetAsync<TaskResource>($"/v1/tasks/{plan.RetryId}");
                while (task is { FinishedAt: null, IsHeld: not true, HeldSubTask: null })
                    task = await context.GetAsync<TaskResource>($"/v1/tasks/{task.Id}?wait=2");
                lock (_lock)
                {
                    if (task.State == TaskState.Completed) _summary.Completed++;
                    else _summary.Failed.Add(new(task.Id, task.Problem ?? ProblemOf(task)));
                }
            });
        }
        catch (OperationCanceledException)
        {
            throw new CommandException(ExitCode.Interrupted, "interrupted", "All retries were started, and continue. See them with: agentnet tasks");
        }

        static Problem ProblemOf(TaskResource task) => TaskOutput.ExplainHold(task) is { } hold ? new("held", hold) : new("cancelled", "It was cancelled.");
    }

    /// <summary>Works on the items of one round at a time, with a progress bar in a terminal.</summary>
    private Task ForEachAsync<T>(string title, List<List<T>> rounds, Func<T, Task> work)
    {
        var total = rounds.Sum(round => round.Count);
        if (!context.IsWatched || total == 0) return WorkAsync(bar: null);

        return context.Error.Progress()
            .AutoClear(true)
            .Columns(new TaskDescriptionColumn(), new ProgressBarColumn(), new PercentageColumn(), new RemainingTimeColumn())
            .StartAsync(bars => WorkAsync(bars.AddTask($"{title} {CountOf(total)}", maxValue: total)));

        async Task WorkAsync(ProgressTask? bar)
        {
            var limits = new ParallelOptions { MaxDegreeOfParallelism = RequestsInFlight, CancellationToken = context.CancellationToken };
            foreach (var round in rounds)
            {
                await Parallel.ForEachAsync(round, limits, async (item, _) =>
                {
                    await work(item);
                    bar?.Increment(1);
                });
            }
        }
    }

    private void ListOperations(List<RetryPlan> plans)
    {
        string[] lines =
        [
            .. body.DryRun ? List("Finished, and kept", plan => plan.Kept) : [],
            .. body.DryRun ? List("Undone, and done again", plan => plan.Undone) : [],
            .. List(RetryOutput.StaysDone, plan => plan.NotUndone),
            .. List(RetryOutput.Repeats, plan => plan.Again),
            .. List(RetryOutput.Remains, plan => plan.AfterFailure),
            .. plans.Exists(plan => plan.AfterFailure.Count > 0) ? [RetryOutput.FromAdvice] : Array.Empty<string>(),
        ];
        foreach (var line in lines)
        {
            if (body.DryRun) context.Out.WriteLine(line);
            else context.Tell(line);
        }

        IEnumerable<string> List(string title, Func<RetryPlan, IEnumerable<TaskOperation>> select) => RetryOutput.List(title,
        [
            .. plans.SelectMany(plan => select(plan).Select(operation => $"{operation.Kind} {operation.Name}").Distinct())
                .CountBy(name => name).Select(same => $"{same.Key}, in {CountOf(same.Value)}"),
        ]);
    }

    private void PrintStart()
    {
        if (context.WantsJson) return;

        var retried = _summary.Retried.Count == 0 ? "no tasks" : CountOf(_summary.Retried.Count);
        context.Out.WriteLine(body.DryRun ? $"Would retry {retried}." : $"Retried {retried}.");
        if (_summary.AlreadyRetried > 0) context.Out.WriteLine($"Skipped {CountOf(_summary.AlreadyRetried)}: retried already.");
        if (_summary.SubTasks > 0) context.Out.WriteLine($"Skipped {CountOf(_summary.SubTasks)}: sub-tasks are retried through their roots.");
        Tell("Refused", _summary.Refused);
    }

    private int PrintEnd()
    {
        context.Print(_summary, () =>
        {
            if (_summary is { Completed: { } completed, Retried.Count: > 0 }) context.Out.WriteLine($"{completed} of {_summary.Retried.Count} completed.");
            Tell("Not completed", _summary.Failed ?? []);
        });
        return _summary.Refused.Count > 0 || _summary.Failed?.Count > 0 ? ExitCode.Failed : ExitCode.Done;
    }

    private void Tell(string title, List<RetrySummary.Refusal> problems)
    {
        var lines = problems.OrderBy(one => one.TaskId, StringComparer.Ordinal).Select(one => $"{one.TaskId}: {one.Problem.Message} ({one.Problem.Code})");
        foreach (var line in RetryOutput.List($"{title}, {CountOf(problems.Count)}", [.. lines])) context.Tell(line);
    }
}
