using AgentNet.Agents;
using AgentNet.Balancing;
using AgentNet.Messages;
using AgentNet.Messaging;

namespace AgentNet.Tasks;

/// <summary>Assignment of tasks to agents, and the outcome of each attempt.</summary>
public sealed partial class TaskQueue
{
    // Nodes renew their leases every second. A node that some others cannot reach may still do so, if only one connection is broken.
    private const long LeaseTime = 5_000;
    private const long UnreachableLeaseTime = 2_000;
    private const long ConfirmationTime = 2_000;

    // A service may name a time that makes no sense.
    private const long LongestPostponement = 24 * 60 * 60 * 1000;

    // A worker that may be away needs time to renew its leases when it is back. The registry lists it as connected for up to two leases after it is gone.
    private const int LeasesToReturn = 3;

    // The agent's node normally ends an attempt when its timeout is over. This is how much longer the coordinator waits.
    private const long TimeoutGrace = 2_000;

    /// <summary>Applies the result of an attempt. Returns false if a newer attempt has replaced it: then the result comes late and is ignored.</summary>
    public bool Complete(AttemptResult result)
    {
        if (Find(result.Attempt) is not { Attempt: { } attempt } task)
        {
            RecordLate(result);
            return false;
        }

        // For workers, only the coordinator knows the start time.
        _agents.AgentAnswered(attempt.AgentId);
        SetPlace(task, result.Node, StartOf(result, attempt));
        SetVersion(task, result.Version);

        if (task.IsEnding && TryCompleteEnding(task, result))
        {
            ServeAgent(attempt.AgentId);
            return true;
        }

        if (result.Declined)
        {
            Decline(task, result.Problem);
            ServeAgent(attempt.AgentId);
            return true;
        }

        if (result.Sleeps)
        {
            EndAttempt(task, new AttemptEnded { Problem = result.Problem }, SleepOf(result));
            ServeAgent(attempt.AgentId);
            return true;
        }

        if (result.RetryAfter > 0)
        {
            if (result.ModelWait is { Models.Count: > 0 } && !task.IsEnding) PostponeForModel(task, result);
            else Postpone(task, result);
            ServeAgent(attempt.AgentId);
            return true;
        }

        // A permanent failure would have happened to any agent, so it does not count against this one.
        var isCompleted = result.Outcome == TaskState.Completed;
        if (!result.Permanent) _agents.CountResult(task, isCompleted, Now);
        else if (result.Problem is { } problem) problem.Permanent = true;
        if (result.Route is { Rollout: not 0 } route && task.Info.Failures == 0) Versions.Rollouts.Count(task, route, hasFailed: !isCompleted);
        if (isCompleted) End(task, TaskState.Completed, problem: null, result.Output, result.HasLosers);
        else Fail(task, result.Outcome, result.Problem, result.Permanent, result.FinishedWork);
        ServeAgent(attempt.AgentId);
        return true;
    }

    /// <summary>Converts the start time to the coordinator's clock. Only durations are the same on both machines.</summary>
    private long StartOf(AttemptResult result, Attempt attempt) => result.StartedAt == 0
        ? attempt.StartedAt
        : Math.Max(attempt.AssignedAt, Now - Math.Max(0, result.EndedAt - result.StartedAt));

    /// <summary>Gives the task to another agent, because this one does not take work now. This costs no retry.</summary>
    public void Reject(AttemptRejected rejected)
    {
        // If the attempt is already running, it was sent twice, and the agent was paused in between. Unless it has ended, it goes on.
        var hasEnded = rejected.IsStopped || rejected.HasCrashed;
        if (Find(rejected.Attempt) is not { Attempt: { } attempt } task || (task.TellAgainAt is null && !hasEnded)) return;

        if (rejected.LackingVersion != "") Versions.NoteLack(task, rejected.LackingVersion);
        else if (!hasEnded && !Versions.TryAvoid(task, rejected.LackingOwnVersion)) _agents.AgentIsSilent(attempt.AgentId, Now);
        GiveBack(task, rejected.Problem, rejected.HasCrashed);
        ServeAgent(attempt.AgentId);
    }

    /// <summary>Gives the task to the next agent, because this one will never do it. If none is left, the task fails.</summary>
    private void Decline(OpenTask task, Problem reason)
    {
        if (_agents.HasOtherThanDeclined(task))
        {
            EndAttempt(task, new AttemptEnded { Outcome = TaskState.Failed, Problem = reason, Declined = true });
            return;
        }

        var reasons = task.Info.Attempts.Select(attempt => attempt.Problem).Append(reason).Where(problem => problem?.Code == TaskDeclinedException.Code)
            .Select(problem => problem!.Message).Distinct();
        var who = task.Info.DeclinedBy.Count == 0 ? $"{task.Attempt!.AgentId} has declined, and no other agent can do it" : $"All {task.Info.DeclinedBy.Count + 1} agents that can do it have declined";
        End(task, TaskState.Failed, new Problem(TaskDeclinedException.Code, $"{who}: {string.Join(" / ", reasons)}") { Permanent = true });
    }

    /// <summary>Starts the task again after a while, because the agent cannot do it now. This costs no retry.</summary>
    private void Postpone(OpenTask task, AttemptResult result)
    {
        var retryAt = Now + Math.Min(result.RetryAfter, LongestPostponement);
        if (task.Deadline > 0 && task.Deadline <= retryAt) End(task, TaskState.Failed, result.Problem);
        else EndAttempt(task, new AttemptEnded { Problem = result.Problem, RetryAt = retryAt });
    }

    /// <summary>Gives tasks again to a worker that had stopped fetching them.</summary>
    public void WelcomeBack(string agentId)
    {
        _agents.AgentAnswered(agentId);
        ServeAgent(agentId);
    }

    /// <summary>Records progress and parts of the result. Returns the number of the next part that is expected.</summary>
    public int Report(ReportProgress report)
    {
        // The node keeps its parts, since it may continue the work with a newer token.
        if (Find(report.Attempt) is not { Attempt: { } attempt } task) return report.FirstPart;

        // The first parts may have been recorded with an older token.
        Confirm(task, report.Node, report.Version);
        var next = Math.Max(attempt.Parts, report.FirstPart);
        foreach (var part in report.Parts.Skip(next - report.FirstPart))
            Decide(task.Id, attempt.Token, new TaskEvent { Part = part, PartNumber = next++ });
        if (report.Progress is { } progress && !progress.Equals(task.Info.Progress))
            Decide(task.Id, attempt.Token, new TaskEvent { Progressed = progress });
        return next;
    }

    /// <summary>Renews the leases of a node. Returns the attempts that the node should cancel.</summary>
    public List<AttemptId> Renew(RenewLeases renewal)
    {
        if (renewal.Leaving) _agents.NodeIsLeaving(renewal.Node);
        if (renewal.MaxExchanges > 0) Exchanges.SeeLimit(renewal.Node, renewal.MaxExchanges);

        foreach (var task in renewal.Attempts.Select(Find).OfType<OpenTask>())
            Confirm(task, renewal.Node, renewal.Version);

        return [.. renewal.Attempts.Where(attempt => Find(attempt) is null)];
    }

    /// <summary>Ends lost attempts and starts waiting tasks. Returns the attempts that no node has confirmed, which must be sent again.</summary>
    public List<AttemptId> CheckAttempts(HashSet<string> members, HashSet<string> unreachable)
    {
        var now = Now;
        _agents.SeeNodes(members, unreachable, now);
        Exchanges.Refresh(members);
        if (ConfinesSuspects) Quarantine.See(members, now);

        foreach (var task in _running.ToList())
            if (task.Attempt is { } attempt) Check(task, attempt, now);

        var unconfirmed = new List<AttemptId>();
        foreach (var task in _running.Where(task => task.TellAgainAt < now))
        {
            task.TellAgainAt = now + ConfirmationTime;
            unconfirmed.Add(new AttemptId { TaskId = task.Id, Token = task.Attempt!.Token });

            // Other agents of the pool can take its work meanwhile. A conversation has only one agent.
            if (!task.IsConversation) _agents.AgentIsSilent(task.Attempt!.AgentId, now);
        }

        ReturnPlaces();
        CheckAlarms(now);
        CheckModels();
        Waiting.ServeReady(TryAssign);
        Waiting.Serve(TryAssign);
        CheckReservations();
        return unconfirmed;
    }

    /// <summary>Ends the attempt if its node is lost, its lease has expired, or it has timed out.</summary>
    private void Check(OpenTask task, Attempt attempt, long now)
    {
        var (node, timeout) = (attempt.Node, TimeoutOf(task));
        var place = node switch { "" => "Its node", AgentBalancer.OutsideOfNodes => attempt.AgentId, _ => $"Node {node}" };
        var isUnreachable = _agents.IsUnreachable(node);
        var (leaseEnd, workedUntil) = IsWithWorker(attempt) ? LeaseOfWorker(task, attempt, now) : (task.RenewedAt + (isUnreachable ? UnreachableLeaseTime : LeaseTime), now);
        if (_agents.IsLost(node))
            GiveBack(task, new Problem("node-lost", $"{place} is gone."), crashed: !_agents.IsLeaving(node));
        else if (leaseEnd < now)
            GiveBack(task, new Problem("lease-expired", $"{place} no longer renews its lease."), crashed: attempt.StartedAt > 0 || isUnreachable);
        else if (attempt.StartedAt > 0 && attempt.StartedAt + attempt.AwayTime + task.Info.UncountedTimeUntil(now) + timeout + GraceOf(task) < workedUntil)
            Fail(task, TaskState.TimedOut, new Problem("timed-out", $"The attempt took longer than {timeout} ms."), isPermanent: false);
    }

    /// <summary>
    /// Returns when a worker loses its task, and until when the time of the attempt counts. Workers renew their leases themselves, at any node. If a worker
    /// has said how long it may be away, the task stays with it for so long, and the time of the attempt stands still.
    /// </summary>
    private (long LeaseEnd, long WorkedUntil) LeaseOfWorker(OpenTask task, Attempt attempt, long now)
    {
        var lease = (long)options.WorkerLease.TotalMilliseconds;
        var leaseEnd = task.RenewedAt + lease;
        if (agents().Find(attempt.AgentId) is not { AwayFor: > 0 } worker) return (leaseEnd, attempt.AwaySince > 0 ? attempt.AwaySince : now);
        if (attempt.AwaySince == 0 && leaseEnd >= now) return (leaseEnd, task.RenewedAt);

        if (attempt.AwaySince == 0) Decide(task.Id, attempt.Token, new TaskEvent { Started = new AttemptStarted { Node = attempt.Node, AwaySince = task.RenewedAt } });
        if (worker.Status is AgentStatus.Active or AgentStatus.Unhealthy or AgentStatus.Removed) return (task.RenewedAt + (LeasesToReturn * lease), attempt.AwaySince);

        task.RenewedAt = now;
        return (attempt.AwaySince + worker.AwayFor, attempt.AwaySince);
    }

    /// <param name="finishedWork">How far the attempt has come. After progress, the retries and their delays begin again.</param>
    private void Fail(OpenTask task, TaskState outcome, Problem problem, bool isPermanent, int finishedWork = 0)
    {
        var info = task.Info;
        var finishedBefore = info.Failures == 0 ? 0 : info.FinishedWork;
        var hasProgress = finishedWork > finishedBefore && options.MaxRetriesWithProgress > 0;
        var forgiven = hasProgress ? info.Failures : Math.Min(info.FailuresBeforeProgress, info.Failures);
        var inRow = info.Failures - forgiven;

        // The delay is reduced by up to half at random, so that tasks that failed together are not retried together.
        var request = task.Request;
        var first = request.RetryDelay > 0 ? request.RetryDelay : options.RetryDelay.TotalMilliseconds;
        var max = request.MaxRetryDelay > 0 ? request.MaxRetryDelay : Math.Max(first, options.MaxRetryDelay.TotalMilliseconds);
        var delay = Math.Min(first * Math.Pow(2, inRow), max) * (1 - random.NextDouble() / 2);
        var retryAt = Now + (long)delay;

        var maxRetries = Math.Max(request.HasMaxRetries ? request.MaxRetries : options.MaxRetries, task.IsUndoing ? options.MaxRetries : 0);
        var isTooLate = task.Deadline > 0 && task.Deadline <= retryAt;
        if (isPermanent || isTooLate || inRow >= maxRetries)
        {
            End(task, outcome, problem);
        }
        else if (info.Failures >= Math.Max(maxRetries, options.MaxRetriesWithProgress))
        {
            var reason = $"The task has failed {info.Failures + 1} times, with progress in between. Raise AgentNet:Tasks:MaxRetriesWithProgress to allow more.";
            End(task, outcome, new Problem(problem) { Message = $"{problem.Message} ({reason})" });
        }
        else
        {
            EndAttempt(task, new AttemptEnded
            {
                Outcome = outcome,
                Problem = problem,
                RetryAt = retryAt,
                FinishedWork = Math.Max(finishedWork, finishedBefore),
                FailuresBeforeProgress = forgiven,
            });
        }
    }

    private void EndAttempt(OpenTask task, AttemptEnded ended, TaskSlept? slept = null)
    {
        (ended.Node, ended.StartedAt) = (task.Attempt!.Node, task.Attempt.StartedAt);
        ended.Version = task.Attempt.Version;
        Decide(task.Id, task.Attempt.Token, new TaskEvent { AttemptEnded = ended });
        LeaveModelLines(task, forgetsFailures: slept is not null);
        if (task.IsStopping) Advance(task);
        else if (task is { Info.Undo.MayFinish: true, Request.HasUndo: false }) EndAsDecided(task);
        else if (slept is not null) DecideSleep(task, slept);
        else Wait(task);
    }

    private void RecordLate(AttemptResult result)
    {
        // The content is left out: it is not used, and the task may have been deleted together with its conversation.
        var (id, token) = (result.Attempt.TaskId, result.Attempt.Token);
        if (Find(id) is { } task && task.LostAttempts?.Tokens.Contains(token) == true)
            Decide(id, token, new TaskEvent { LateResult = new AttemptResult(result) { Output = null, Problem = null } });
    }

    /// <summary>Renews the lease of a task. The first time, this also confirms that its node has received the attempt.</summary>
    private void Confirm(OpenTask task, string node, string version)
    {
        task.RenewedAt = Now;
        if (task.Attempt is { AwaySince: > 0 } away)
            Decide(task.Id, away.Token, new TaskEvent { Started = new AttemptStarted { Node = node, AwayTime = Math.Max(1, Now - away.AwaySince) } });
        if (task.TellAgainAt is null) return;

        task.TellAgainAt = null;
        _agents.AgentAnswered(task.Attempt!.AgentId);
        if (task.Attempt.StartedAt == 0) Decide(task.Id, task.Attempt.Token, new TaskEvent { Started = new AttemptStarted { Node = node, Version = version } });
    }

    /// <summary>Adds the task to its waiting line, immediately or when its retry is due.</summary>
    private void Wait(OpenTask task)
    {
        if (task.WaitsForModel)
        {
            WaitForModel(task);
            return;
        }

        // A sleeping task needs its alarm to wake, even if that is overdue. The next turn of a conversation must come after this one, so this one
        // keeps its place in the line.
        var isLater = task.IsAsleep || (task.Info.RetryAt > Now && !task.IsConversation);
        if (!isLater && !task.IsQuestion && TryEnterCaps(task)) Waiting.Add(task);
        SetAlarm(task, isLater ? task.Info.RetryAt : task.Deadline);
        NoteChangeOfTree(task);
    }

    /// <param name="time">0 removes the alarm.</param>
    private void SetAlarm(OpenTask task, long time)
    {
        if (task.AlarmAt > 0) _alarms.Remove(task);
        task.AlarmAt = time;
        if (time > 0) _alarms.Add(task);
    }

    private void CheckAlarms(long now)
    {
        while (_alarms.Min is { } task && task.AlarmAt <= now)
        {
            SetAlarm(task, 0);
            if (task.Attempt is not null) continue;
            if (task.IsAsleep) Decide(task.Id, null, new TaskEvent { Woken = new TaskWoken() });

            if (task.Deadline > 0 && task.Deadline <= now)
                End(task, TaskState.TimedOut, new Problem("deadline-passed", task.IsQuestion ? "No person answered before the deadline."
                    : ExplainModel(task) is { } model ? $"The deadline has passed while the task waited. {model}"
                    : DurableMessage.Is(task.Request) ? "The message has expired before its receiver could handle it. Give it a longer time to live."
                    : task.Info.AttemptCount > 0 ? "The deadline has passed while the task waited, and its work so far is done. Give it a later deadline."
                    : "The deadline has passed before an agent started the task. Submit it earlier, or with a higher priority."));
            else
                Wait(task);
        }
    }

    /// <summary>Assigns waiting tasks to an agent that may have capacity again.</summary>
    private void ServeAgent(string agentId)
    {
        ReturnPlaces();
        if (Waiting.Count == 0) return;

        ServeExchanges();
        if (AgentId.IsConversation(agentId)) Waiting.ServeConversation(agentId, TryAssign);
        else if (agents().Find(agentId) is { } agent) ServePool(agent);

        // Other agents than this one may do what waits for a limit.
        Waiting.ServeFreed(TryAssign);
    }

    private void ServeExchanges()
    {
        if (Exchanges.TakeFreed()) Waiting.ServeReady(TryAssign);
    }

    private void ServePool(RegisteredAgent agent) =>
        Waiting.ServePool(agent.Name, task => AgentBalancer.Fits(agent, task) || MessageReceivers.Includes(agent, task), task => TryAssign(task, agent));

    private bool TryAssign(OpenTask task) => TryAssign(task, freed: null);

    private bool TryAssign(OpenTask task, RegisteredAgent? freed)
    {
        ReturnPlaces();
        if (!IsWithinLimits(task)) return false;
        if (TryAssignWithinLimits(task, freed)) return true;

        if (task.IsConversation) Waiting.SetReady(task, false);
        return false;
    }

    private bool TryAssignWithinLimits(OpenTask task, RegisteredAgent? freed)
    {
        // The retry is not due yet, or the deadline has passed.
        var now = Now;
        if (task.Info.RetryAt > now || task.WaitsForModel || (task.Deadline > 0 && task.Deadline <= now)) return false;

        // The node of a caller may have joined only a moment ago.
        if (task.Request.CallerNode is not "" and var node && now - task.Info.SubmittedAt < LeaseTime && !Versions.Knows(node)) return false;

        // A suspect task may crash its process. Without a quarantine, each node runs only one of them.
        var isConfined = task.IsSuspect && ConfinesSuspects;
        var taken = task.IsSuspect && !isConfined
            ? _running.Where(other => other is { IsSuspect: true, SubTasks.Count: 0 }).Select(other => other.Attempt!.Node).ToHashSet()
            : null;
        if (ChooseAgent(task, taken, freed) is not { } assigned || !Versions.TryRoute(task, assigned, taken, isConfined)) return false;
        if (isConfined && assigned.Route is { } route && !Quarantine.Admits(task, route.Node, FindNodes(route.Service).Count() == 1, now)) return false;

        if (task.Needs.Count > 0) ReserveForOvertaken(task, assigned.Host != "" ? assigned.Host : assigned.Node);
        var token = new Token { Epoch = _epoch, Number = _lastAttempt + 1 };
        assigned.Number = task.Info.AttemptCount + 1;
        MarkIfUntrusted(task, assigned.AgentId);
        Decide(task.Id, token, new TaskEvent { Assigned = assigned });
        _agents.CountChoice(task, now);
        return true;
    }

    /// <summary>Whether a worker has fetched the task and renews its lease.</summary>
    private static bool IsWithWorker(Attempt attempt) => attempt is { Node: AgentBalancer.OutsideOfNodes, StartedAt: > 0 };

    private long TimeoutOf(OpenTask task) => TaskRequestRules.TimeoutOf(task.Request, options, task.IsUndoing);
}
