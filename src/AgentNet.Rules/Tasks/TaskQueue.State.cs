using AgentNet.Agents;
using AgentNet.Messages;
using Google.Protobuf;

namespace AgentNet.Tasks;

/// <summary>The effect of each event, and snapshots of the state.</summary>
public sealed partial class TaskQueue
{
    private const int EndedTasksToRemember = 50_000;
    private const int AttemptsToRemember = 20;

    /// <summary>Applies an event from the journal. Returns false if the journal has lost an earlier event that this one needs.</summary>
    public bool Replay(TaskEvent happened)
    {
        var task = _open.GetValueOrDefault(happened.TaskId);
        var fits = happened.KindCase switch
        {
            TaskEvent.KindOneofCase.None => false,
            TaskEvent.KindOneofCase.CoordinatorStarted or TaskEvent.KindOneofCase.LateResult => true,
            TaskEvent.KindOneofCase.Submitted => task is null,
            TaskEvent.KindOneofCase.Assigned or TaskEvent.KindOneofCase.Slept => task is { Attempt: null },
            TaskEvent.KindOneofCase.Woken => task is null ? happened.Woken.Task is not null : task.IsAsleep && happened.Woken.Task is null,
            TaskEvent.KindOneofCase.Started or TaskEvent.KindOneofCase.Part or TaskEvent.KindOneofCase.AttemptEnded =>
                task?.Attempt is { } attempt && attempt.Token.Equals(happened.Token),
            TaskEvent.KindOneofCase.Step => task is not null || happened.Step.Usage is not null,
            TaskEvent.KindOneofCase.TreeStored => task is not null && CanLeaveMemory(task),
            _ => task is not null,
        };
        if (fits) Apply(happened);
        return fits;
    }

    public void Apply(TaskEvent happened)
    {
        _lastEventAt = happened.At;
        var task = _open.GetValueOrDefault(happened.TaskId);
        Index.Trim();
        Index.Touch(task);
        _statistics.Count(happened, happened.Step is null ? null : task);
        if (happened.CoordinatorStarted is { } started) ApplyEpoch(started);
        else if (happened.Submitted is { } request) ApplySubmitted(request, happened.Origin, happened.At);
        else if (happened.LateResult is not null) KeepLateResult(happened);
        else if (happened.Woken is { } woken) ApplyWoken(happened.TaskId, woken, happened.At);
        else if (happened.Step is not null) ApplyStep(happened);
        else ApplyToTask(happened, task ?? _open[happened.TaskId]);
        if (happened.Undo is { } undo) ApplyUndo(_open[happened.TaskId], undo.Clone());
        if (happened.Mark is { } mark) ApplyMark(_open[happened.TaskId].Info, mark);
    }

    public CoordinatorSnapshot ToSnapshot() => new()
    {
        Epoch = _epoch,
        LastNumber = _lastNumber,
        OpenTasks = { _open.Values.OrderBy(task => task.Info.Number).Select(task => task.Info.Clone()) },
        EndedTasks = { _ended.Newest },
        StoredSleepers = { _limits.StoredSleepers },
        StoredQuestions = _storedQuestions,
        OwnersOfSleepers = { Shares.StoredSleepers },
        Totals = _statistics.Totals.Clone(),
        WorkCounts = _statistics.Save().ToByteString(),
        LastEventAt = _lastEventAt,
        VersionCounts = _byVersion.Save(),
        Reservations = Costs.ToSnapshot().ToByteString(),
        Rates = _rates.ToSnapshot().ToByteString(),
    };

    public void Restore(CoordinatorSnapshot snapshot)
    {
        (_epoch, _lastNumber, _lastEventAt) = (snapshot.Epoch, snapshot.LastNumber, snapshot.LastEventAt);
        _statistics.Totals = snapshot.Totals.Clone();
        _statistics.Restore(WorkCounts.Parser.ParseFrom(snapshot.WorkCounts));
        _byVersion.Restore(snapshot.VersionCounts);
        Costs.Restore(Reservations.Parser.ParseFrom(snapshot.Reservations));
        _rates.Restore(Rates.Parser.ParseFrom(snapshot.Rates));
        foreach (var info in snapshot.OpenTasks) Open(new OpenTask(info));
        foreach (var ended in snapshot.EndedTasks) RememberEnded(ended);
        foreach (var (tenant, count) in snapshot.StoredSleepers) _limits.CountStoredSleepers(tenant, count);
        foreach (var (number, owner) in snapshot.OwnersOfSleepers) Shares.AddStored(number, owner);
        _storedQuestions = snapshot.StoredQuestions;
    }

    private void ApplyEpoch(CoordinatorStarted started)
    {
        _epoch = started.Epoch;
        _lastNumber = Math.Max(_lastNumber, started.LastNumber);
        if (started.ClockSetBy == 0) return;

        // All ranks change by the same amount, so the order of waiting tasks stays. Deadlines and the times at which tasks wake do not change.
        var alarms = _alarms.ToList();
        _alarms.Clear();
        foreach (var task in _open.Values)
        {
            if (task.AlarmAt > 0 && task.AlarmAt == task.Info.RetryAt && !task.IsAsleep) task.AlarmAt += started.ClockSetBy;
            task.Rank += started.ClockSetBy;
            task.Info.MoveTimes(started.ClockSetBy);
        }

        _alarms.UnionWith(alarms);
    }

    private void Open(OpenTask task)
    {
        var (info, request) = (task.Info, task.Request);
        _open.Add(task.Id, task);

        var parent = task.Parent = request.ParentId == "" ? null : _open.GetValueOrDefault(request.ParentId);
        Index.Touch(task);
        CountOpen(task, 1);
        SetPriority(task);
        task.Budget = Budget.Narrow(request.Budget ?? (parent is null ? options.Budget?.ToMessage() : null), info.Origin?.Budget);
        if (parent is not null) AddSubTask(parent, task);
        if (task.IsQuestion)
            foreach (var asking in task.Ancestors) asking.BeginQuestion(info.SubmittedAt);
        if (task.IsAsleep) BeginSleep(task);
        if (request.Dependencies.Count > 0) WaitForOthers(task);
        if (task.OpenDependencies > 0) info.State = TaskState.Waiting;
        if (info.State is TaskState.Assigned or TaskState.InProgress) OpenAttempt(task, info.Attempts[^1], info.Attempts[^1].AssignedAt);
    }

    private void ApplySubmitted(TaskRequest request, WorkOrigin? origin, long at)
    {
        var info = new TaskInfo { Request = request, Number = ++_lastNumber, SubmittedAt = at, Origin = origin };
        if (request.ParentId != "" && _open.GetValueOrDefault(request.ParentId)?.Info is { Labels.Count: > 0 } parent)
            info.InheritedLabels.Add(TaskLabels.Inherit(parent.Labels, request));
        else if (origin is not null) info.InheritedLabels.Add(TaskLabels.Inherit(origin.Labels, request));
        info.Untrusted = info.UntrustedAtStart = UntrustedSources.Union(_open.GetValueOrDefault(request.ParentId)?.Info.Untrusted, origin?.Untrusted);
        if (!_rates.IsEmpty) info.RetryAt = _rates.Count(info, at);
        Open(new OpenTask(info));
    }

    private void WaitForOthers(OpenTask task)
    {
        foreach (var dependency in task.Request.Dependencies.Distinct())
        {
            if (!_open.TryGetValue(dependency, out var open)) continue;
            open.Dependants.Add(task);
            task.OpenDependencies++;
        }
    }

    /// <summary>A sub-task is ranked by the submission of its parent, so that it comes before tasks that were submitted after the parent.</summary>
    private void SetPriority(OpenTask task)
    {
        var (info, request, parent) = (task.Info, task.Request, task.Parent);
        var step = (long)options.PriorityStep.TotalMilliseconds;
        task.Priority = info.HasPriority ? info.Priority : request.HasPriority ? request.Priority : parent?.Priority ?? OpenTask.DefaultPriority;
        task.Rank = (parent is null ? info.SubmittedAt : parent.Rank + parent.Priority * step) - task.Priority * step;
    }

    private void ChangePriority(OpenTask task, int priority)
    {
        task.Info.Priority = priority;
        foreach (var affected in task.Descendants.Prepend(task)) SetPriority(affected);
    }

    private void ApplyToTask(TaskEvent happened, OpenTask task)
    {
        var info = task.Info;
        if (happened.Assigned is not null) Assign(task, happened);
        else if (happened.Started is { HasPlaceAgain: true }) ApplyPlaceReturned(task, happened.At);
        else if (happened.Started is { } started) Begin(task, started, happened.At);
        else if (happened.Progressed is { } progress) info.Progress = progress;
        else if (happened.Part is not null) task.Attempt!.Parts = happened.PartNumber + 1;
        else if (happened.HasPriorityChanged) ChangePriority(task, happened.PriorityChanged);
        else if (happened.HasBudgetExtended) info.BudgetExtensions = happened.BudgetExtended;
        else if (happened.AttemptEnded is { } ended) ApplyAttemptEnded(task, ended, happened.At);
        else if (happened.Slept is { } slept) ApplySlept(task, slept, happened.At);
        else if (happened.HasTreeStored) ApplyTreeStored(task);
        else if (happened.Ended is not null) Close(task, happened);
    }

    private void Assign(OpenTask task, TaskEvent happened)
    {
        var (info, assigned) = (task.Info, happened.Assigned);
        var attempt = new Attempt
        {
            Token = happened.Token, AgentId = assigned.AgentId, Node = assigned.Node, AssignedAt = happened.At, Choice = assigned.Choice,
            WaitedBefore = info.WaitedForPersonUntil(happened.At), Host = assigned.Host, Version = assigned.Version, Route = assigned.Route,
        };
        if (task.HasSubTasks) attempt.BeginSubTasks(happened.At);
        if (info.Attempts.Count == AttemptsToRemember) info.Attempts.RemoveAt(1);

        // Most tasks have one attempt, and the list would begin with room for eight.
        if (info.Attempts.Count == 0) info.Attempts.Capacity = 1;
        info.Attempts.Add(attempt);
        info.AttemptCount++;
        (info.State, info.RetryAt, info.Progress) = (TaskState.Assigned, 0, null);
        info.ModelWait = null;
        _lastAttempt = happened.Token.Number;
        OpenAttempt(task, attempt, happened.At);
    }

    /// <summary>Starts an attempt, or notes that its worker is away or back.</summary>
    private void Begin(OpenTask task, AttemptStarted started, long now)
    {
        var attempt = task.Attempt!;
        if (attempt.StartedAt == 0) SetPlace(task, started.Node, now);
        SetVersion(task, started.Version);
        (attempt.AwaySince, attempt.AwayTime) = (started.AwaySince, attempt.AwayTime + started.AwayTime);
        task.Info.State = TaskState.InProgress;
    }

    /// <summary>Ends an attempt. The task continues with another one.</summary>
    private void ApplyAttemptEnded(OpenTask task, AttemptEnded ended, long now)
    {
        var info = task.Info;
        SetVersion(task, ended.Version);
        CloseAttempt(task, ended.Node, ended.StartedAt, ended.Outcome, ended.Problem, now);
        (info.State, info.Problem, info.RetryAt) = (TaskState.Pending, ended.Problem, ended.RetryAt);
        info.ModelWait = ended.ModelWait;
        if (ended.Declined)
        {
            info.DeclinedBy.Add(info.Attempts[^1].AgentId);
        }
        else if (ended.Outcome != TaskState.Pending)
        {
            info.Failures++;
            (info.FinishedWork, info.FailuresBeforeProgress) = (ended.FinishedWork, ended.FailuresBeforeProgress);
        }

        CountCrash(task, ended);
        if (!ended.Declined) _byVersion.Count(info, info.Attempts[^1]);
    }

    private void Close(OpenTask task, TaskEvent happened)
    {
        var (info, ended, attempt) = (task.Info, happened.Ended, task.Attempt);
        SetVersion(task, ended.Version);
        if (attempt is not null) CloseAttempt(task, ended.Node, ended.StartedAt, ended.State, ended.Problem, happened.At);

        if (task.IsAsleep) EndSleep(task, happened.At);
        (info.State, info.Problem, info.Result, info.EndedAt, info.RetryAt, info.Memory) = (ended.State, ended.Problem, ended.Result, happened.At, 0, null);
        info.LeavesUndos = info is { State: TaskState.Completed, Request.ParentPool: not "", Undo.Pool: not "" };
        info.Undo = null;
        info.ModelWait = null;
        info.ParentWaits = ended.ParentWaits;
        ExcuseAncestors(task);
        task.Parent?.Info.Untrusted = UntrustedSources.Union(task.Parent.Info.Untrusted, info.Untrusted);
        _open.Remove(task.Id);
        CountOpen(task, -1);
        if (task.Parent is { } parent) RemoveSubTask(parent, task);
        if (task.IsQuestion)
            foreach (var asking in task.Ancestors) asking.EndQuestion(happened.At);
        if (task.HasDependants) task.Dependants.ForEach(EndDependency);

        _statistics.CountEnded(info, attempt);
        if (attempt is not null) _byVersion.Count(info, attempt);
        _justEnded.Add(info);
        RememberEnded(EndedTask.Of(info));
    }

    private void EndDependency(OpenTask dependant)
    {
        if (!IsOpen(dependant) || --dependant.OpenDependencies > 0) return;

        dependant.Info.State = TaskState.Pending;
        Index.Touch(dependant);
    }

    private void OpenAttempt(OpenTask task, Attempt attempt, long now)
    {
        task.Attempt = attempt;
        TakePlace(task);
        _running.Add(task);
        BeginLease(task, now);
    }

    private void SetPlace(OpenTask task, string node, long startedAt)
    {
        task.Attempt!.StartedAt = startedAt;
        if (task.Attempt.Node == node) return;

        LeavePlace(task);
        task.Attempt.Node = node;
        TakePlace(task);
    }

    private static void SetVersion(OpenTask task, string version)
    {
        if (version != "" && task.Attempt is { } attempt) attempt.Version = version;
    }

    // A task that a worker has fetched must not be sent to it again.
    private static void BeginLease(OpenTask task, long now) =>
        (task.RenewedAt, task.TellAgainAt) = (now, IsWithWorker(task.Attempt!) ? null : now + ConfirmationTime);

    private void CloseAttempt(OpenTask task, string node, long startedAt, TaskState outcome, Problem? problem, long now)
    {
        var attempt = task.Attempt!;
        LeavePlace(task);
        (attempt.Node, attempt.StartedAt, attempt.EndedAt, attempt.Outcome, attempt.Problem) = (node, startedAt, now, outcome, problem);
        attempt.EndSubTasks(now);
        attempt.EndWaitForPlace(now);
        task.Attempt = null;
        _running.Remove(task);
        Costs.Abandon(task.Id, now);
    }

    private void KeepLateResult(TaskEvent happened)
    {
        var (id, token) = (happened.TaskId, happened.Token);
        if (_open.TryGetValue(id, out var task))
        {
            if (task.Info.Attempts.FirstOrDefault(attempt => attempt.Token.Equals(token)) is { } attempt)
                (attempt.Late, attempt.Outcome) = (true, happened.LateResult.Outcome);
        }
        else if (_ended.Find(id) is { } ended)
        {
            ended.LostAttempts?.Tokens.Remove(token);
            RememberEnded(ended);
        }
    }

    private void RememberEnded(EndedTask ended) => _ended.Add(ended.Id, ended);
}
