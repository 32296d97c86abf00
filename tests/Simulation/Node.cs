using AgentNet;

namespace Simulation;

/// <summary>A process that runs attempts like AgentNet.Agents.Attempts: a node, or the program of a worker.</summary>
internal sealed class Node(World world, string id)
{
    private readonly Dictionary<string, (AttemptId Attempt, AttemptResult? Result)> _work = [];

    public string Id => id;
    public bool IsAlive { get; private set; } = true;
    public bool IsMember { get; private set; } = id != NodeId.Outside;
    public bool IsLeaving { get; private set; }
    public long FrozenUntil { get; private set; }
    public long SilentSince { get; private set; } = long.MaxValue;

    public void Die()
    {
        (IsAlive, SilentSince) = (false, Math.Min(SilentSince, world.Now));
        world.At(null, 3_000, () => world.StartNode(id.Split('#')[0]));
    }

    public void FallSilent(long time, bool isFrozen)
    {
        SilentSince = world.Now;
        if (isFrozen) FrozenUntil = world.Now + time;
        world.At(this, time, () => SilentSince = long.MaxValue);
    }

    public void Leave()
    {
        IsLeaving = true;
        world.At(this, 20_000, GiveUp);
    }

    /// <summary>Removes the node from the cluster. A frozen node learns this late, and may still send messages before.</summary>
    public void GiveUp()
    {
        IsMember = false;
        world.At(this, FrozenUntil > world.Now ? 1_000 : 0, Die);
    }

    public void Run(RunAttempt run)
    {
        var (taskId, random) = (run.Task.Id, world.Chance($"{run.Task.Id} at {id}"));
        if (_work.TryGetValue(taskId, out var known) && known.Result is not ({ Declined: true } or { RetryAfter: > 0 }))
        {
            // Work that is already running also counts for a newer attempt.
            if (run.Attempt.Token.IsNewerThan(known.Attempt.Token)) _work[taskId] = (run.Attempt, known.Result);
            return;
        }

        _work[taskId] = (run.Attempt, null);
        if (id == NodeId.Outside) RenewLeases();
        if (run.Number == 1 && !world.IsLarge && random.Next(3) == 0) world.SubmitSubTasks(taskId, random);
        if (run.Task.Name == "deadly") Die();
        else world.At(this, random.Next(20) switch { < 14 => random.Next(2_000), < 19 => random.Next(13_000), _ => 15_000 }, () => End(taskId, random));
    }

    /// <summary>Results are sent again until they are recorded.</summary>
    public void RenewLeases()
    {
        var (renewal, ended) = (new RenewLeases { Node = id, Leaving = IsLeaving }, new AttemptResults());
        foreach (var (attempt, result) in _work.Values)
        {
            if (result is null) renewal.Attempts.Add(attempt);
            else ended.Results.Add(new AttemptResult(result) { Attempt = attempt, Output = new Payload { ContentType = $"{attempt}" } });
        }

        // Workers report each result on its own.
        if (id != NodeId.Outside) world.Ask(this, ended, answer => ((ResultsRecorded)answer).Results.ToList().ForEach(recorded => Forget(recorded.Attempt)));
        else foreach (var result in ended.Results) world.Ask(this, result, _ => Forget(result.Attempt));

        world.Ask(this, renewal, answer => ((LeasesRenewed)answer).Unwanted.ToList().ForEach(Forget));
    }

    private void End(string taskId, Random random)
    {
        if (!_work.TryGetValue(taskId, out var work)) return;

        var kind = random.Next(20);
        var outcome = kind switch { < 5 => TaskState.Failed, 5 => TaskState.TimedOut, _ => TaskState.Completed };
        work.Result = new AttemptResult { Outcome = outcome, Declined = kind < 2, Permanent = random.Next(3) == 0, Node = id, StartedAt = 1, Problem = new Problem() };
        if (kind is 6 or 7) (work.Result.RetryAfter, work.Result.Sleeps) = (random.Next(1, 10_000), kind == 7);

        // Only its signal or the end of a sub-task wakes such a task before the simulation gives up.
        var sleep = new AttemptResult { Node = id, StartedAt = 1, Sleeps = true, RetryAfter = 24 * 60 * 60_000 };
        if (kind > 8 && world.Journal.FindSubTasks(taskId) is { Count: > 0 } subTasks)
            work.Result = new AttemptResult(sleep) { AwaitedQuestions = { subTasks } };
        else if (kind > 14 && !world.IsLarge && world.TrySignalLater(taskId))
            work.Result = new AttemptResult(sleep) { AwaitedSignals = { taskId } };

        // Some nodes do not know yet that the store has the format for it.
        work.Result.MayLeaveMemory = work.Result.Sleeps && random.Next(6) > 0;
        _work[taskId] = work;
    }

    private void Forget(AttemptId attempt)
    {
        if (!_work.TryGetValue(attempt.TaskId, out var work) || !work.Attempt.Equals(attempt)) return;

        world.Journal.CheckUnwanted(attempt);
        _work.Remove(attempt.TaskId);
    }
}
