using AgentNet.Messages;
using AgentNet.Zones;

namespace AgentNet.Tasks;

/// <summary>Submission of tasks.</summary>
public sealed partial class TaskQueue
{
    private const int MinEventLimit = 1000;

    /// <summary>Accepts all tasks or none. A repeated request gets the state of the first one.</summary>
    public Problem? Submit(SubmitTasks submission, out TasksSubmitted answer)
    {
        answer = new TasksSubmitted();
        var added = new Dictionary<string, TaskRequest>(submission.Tasks.Count);
        var ended = new Dictionary<string, EndedTask>();
        foreach (var task in submission.EndedTasks) ended[task.Id] = task;
        foreach (var request in submission.Tasks)
        {
            var known = Find(request.Id) ?? ended.GetValueOrDefault(request.Id);
            var problem = TaskRequestRules.Check(request);
            if (request.Strategy != "" && strategies.Find(request.Strategy) is null)
                problem ??= new Problem("invalid-request", $"There is no strategy '{request.Strategy}'. Known are {strategies.Names}.");
            if (known is not null && !IsSame(known, request, submission.WorkOrigin))
                problem = new Problem("duplicate-id", $"Task '{request.Id}' exists with other content. Choose another id.");
            if (known is null && !added.TryAdd(request.Id, request))
                problem = new Problem("duplicate-id", $"The submission has two tasks '{request.Id}'. Give each its own id.");
            if (known is null && request.ParentId != "") problem ??= CheckParent(request);
            if (known is null) problem ??= InheritRegion(request);
            if (problem is not null) return problem;

            answer.Tasks.Add(new SubmittedTask { Id = request.Id, State = known?.State ?? TaskState.Pending, Existing = known is not null });
        }

        if (CheckShares(added.Values, submission) is { } beyondShare) return beyondShare;

        var full = CheckRoom(added, submission.CanWait);
        if (full?.Code == Problem.QueueFull && submission.IsAdmitted) CountRefusal(full.Message);
        foreach (var request in added.Values)
            if (request.ParentId != "") _open[request.ParentId].Refusal = full is null ? null : (full.Message, Now);
        if ((full ?? CheckCaps(added.Values, submission.WorkOrigin)) is { } refusal) return refusal;

        List<TaskRequest> sorted = [.. added.Values];
        if (sorted.Exists(request => request.Dependencies.Count > 0) && SortByDependencies(added, ended, sorted) is { } wrong) return wrong;

        foreach (var request in sorted)
            Decide(request.Id, null, new TaskEvent { Submitted = request, Origin = FindOrigin(request, submission.WorkOrigin) });

        // If agents are free, the most urgent tasks of the batch get them.
        var tasks = sorted.ConvertAll(request => _open[request.Id]);
        if (submission.Tasks.Count == 1 && tasks is [{ Info: var only }]) (answer.Number, answer.SubmittedAt) = (only.Number, only.SubmittedAt);
        foreach (var task in tasks) EnterMessageLine(task);
        if (submission.IsAdmitted)
            foreach (var task in tasks) Exchanges.CountAwaited(task, 1);
        if (tasks.Count > 1) tasks.Sort(WaitingTasks.ByUrgency);
        if (submission.Origin != "" && Location.Parse(submission.Origin) is var origin)
            foreach (var task in tasks) task.Origin = origin;
        foreach (var task in tasks)
            if (IsOpen(task) && task.Attempt is null) StartNew(task, ended);
        ServeExchanges();
        Waiting.ServeFreed(TryAssign);
        return null;
    }

    private Problem? InheritRegion(TaskRequest request) => RegionBinding.Inherit(
        request,
        request.ParentId != "" && _open[request.ParentId] is { IsBound: true } parent ? parent.Request.Region : _limits.RegionOfTenant(request));

    private bool IsSame(EndedTask known, TaskRequest request, WorkOrigin? origin)
    {
        if (known.Fingerprint == EndedTask.FingerprintOf(request)) return true;

        // The same code may have submitted it before its program passed the list on.
        if (origin?.Only is { } only && only.Equals(request.Only) && known.Fingerprint == EndedTask.FingerprintOf(new TaskRequest(request) { Only = null }))
            return true;

        // Earlier versions write the priority of the parent into each sub-task, and may run beside this one.
        if (_open.GetValueOrDefault(request.ParentId) is not { Request: { HasPriority: true } parent }) return false;
        var other = request.Clone();
        if (other.HasPriority) other.ClearPriority();
        else other.Priority = parent.Priority;
        return known.Fingerprint == EndedTask.FingerprintOf(other);
    }

    private Problem? CheckParent(TaskRequest request)
    {
        // An attempt that has not stopped yet must not begin new work.
        if (!_open.TryGetValue(request.ParentId, out var parent) || (parent.IsEnding && !(parent.IsUndoing && request.IsOfUndo)))
            return new Problem("parent-ended", $"Task '{request.ParentId}', which asks for this one, has ended.");

        foreach (var waiting in parent.Ancestors.Prepend(parent))
            if (request.Dependencies.Contains(waiting.Id) || (waiting.IsConversation && waiting.Request.Agent == request.Agent))
                return new Problem("dependency-cycle", $"Task '{waiting.Id}' waits for this one, which could start only after it. Ask another agent.");

        return CheckDepth(parent, request);
    }

    private Problem? CheckRoom(Dictionary<string, TaskRequest> added, bool canWait)
    {
        // Sub-tasks have a higher limit: if they were refused, their parents could not finish, and the queue would stay full.
        if (added.Values.All(request => request.ParentId != "" && _open[request.ParentId].IsInUndo)) return null;

        var later = added.Values.Count(request => request.StartAt > 0 && request.StartAt > Now);
        if (later > 0 && _limits.StoredSleeperCount + later > options.MaxSleeping)
            return new Problem("too-many-sleeping", $"{_limits.StoredSleeperCount} tasks sleep, and the limit is {options.MaxSleeping}. No task was accepted. Submit tasks that start soon, or raise AgentNet:Tasks:MaxSleeping.");

        var isForOthers = added.Values.All(request => request.ParentId != "" || IsMessageOfAgent(request));
        var factor = isForOthers && !canWait ? 2L : 1;
        var (open, max) = (_open.Count - _limits.OpenEvents, factor * options.MaxOpen);
        if (_limits.OpenEvents >= Math.Max(options.MaxOpen, MinEventLimit) && added.Values.Any(request => request.IsQuestion))
        {
            return new Problem(
                Problem.QueueFull, $"{_limits.OpenEvents} events of questions are not delivered, so new questions wait. See `agentnet doctor`.");
        }

        return open + added.Count - later <= max || added.Count == later
            ? (added.Count == later ? null : CheckBytes(factor)) ?? _limits.CheckOpen(added.Values, factor)
            : new Problem(Problem.QueueFull, $"{open} tasks are open, and the limit is {max}. {TaskLimits.Advise(added.Count - later, max)}");
    }

    /// <summary>Sorts the tasks so that each one comes after its dependencies.</summary>
    private Problem? SortByDependencies(Dictionary<string, TaskRequest> added, Dictionary<string, EndedTask> ended, List<TaskRequest> sorted)
    {
        sorted.Clear();
        foreach (var id in added.Values.SelectMany(request => request.Dependencies).Where(id => !added.ContainsKey(id) && !_open.ContainsKey(id)))
        {
            if (_ended.Find(id) is { } known) ended[id] = known;
            else if (!ended.ContainsKey(id)) return new Problem("dependency-unknown", $"There is no task '{id}'. Submit it first, or in the same batch.");
        }

        var blockers = added.Values.ToDictionary(request => request.Id, request => request.Dependencies.Distinct().Count(added.ContainsKey));
        var dependants = added.Values
            .SelectMany(request => request.Dependencies.Distinct(), (request, dependency) => (request, dependency))
            .ToLookup(edge => edge.dependency, edge => edge.request);
        var ready = new Queue<TaskRequest>(added.Values.Where(request => blockers[request.Id] == 0));
        while (ready.TryDequeue(out var request))
        {
            sorted.Add(request);
            foreach (var dependant in dependants[request.Id])
                if (--blockers[dependant.Id] == 0) ready.Enqueue(dependant);
        }

        if (sorted.Count == added.Count) return null;

        // Following the dependencies of blocked tasks long enough leads into the cycle.
        var blocked = added.Values.First(request => blockers[request.Id] > 0).Id;
        for (var step = 0; step < added.Count; step++) blocked = NextBlocked(blocked);
        var cycle = new List<string> { blocked };
        while (NextBlocked(cycle[^1]) is var next && next != blocked) cycle.Add(next);
        return new Problem("dependency-cycle", $"These tasks wait for each other: {string.Join(", ", cycle.Take(10))}. Remove one of the dependencies.");

        string NextBlocked(string id) => added[id].Dependencies.First(dependency => blockers.GetValueOrDefault(dependency) > 0);
    }

    /// <summary>Starts a new task, or ends it if one of its dependencies has already failed.</summary>
    private void StartNew(OpenTask task, Dictionary<string, EndedTask> ended)
    {
        for (var index = 0; index < task.Request.Dependencies.Count; index++)
        {
            var id = task.Request.Dependencies[index];
            if (!ended.TryGetValue(id, out var dependency) || dependency.State < TaskState.Completed || ConsequenceOf(id, dependency.State, task) is not var (state, problem)) continue;

            End(task, state, problem);
            return;
        }

        if (task.OpenDependencies > 0) SetAlarm(task, task.Request.Deadline);
        else StartOrWait(task);
    }

    private void StartOrWait(OpenTask task)
    {
        if (task.Request.StartAt > 0 && task.Request.StartAt > Now)
            DecideSleep(task, new TaskSlept { WakeAt = Math.Max(task.Request.StartAt, task.Info.RetryAt) });
        else
            StartNow(task);
    }

    private void StartNow(OpenTask task)
    {
        if (task.IsQuestion) _unreported.Add((task.Info, QuestionEvents.Asked));

        // Tasks that are already waiting come first.
        if (!task.IsQuestion && TryEnterCaps(task) && !Waiting.HasLineFor(task) && TryAssign(task)) return;

        Wait(task);

        // The parent's agent is waiting for this task, and has capacity for others.
        if (task.Parent?.Attempt is { } parent) ServeAgent(parent.AgentId);
    }

    /// <summary>Returns how a task ends if one of its dependencies did not complete, or null if it continues.</summary>
    private static (TaskState State, Problem Problem)? ConsequenceOf(string dependency, TaskState state, OpenTask task)
    {
        var policy = task.Request.OnFailedDependency;
        if (state == TaskState.Completed || policy == DependencyPolicy.Proceed) return null;

        var reason = $"Task '{dependency}' did not complete. Look at that one first.";
        return policy == DependencyPolicy.Skip
            ? (TaskState.Cancelled, new Problem("dependency-skipped", reason))
            : (TaskState.Failed, new Problem("dependency-failed", reason));
    }
}
