using AgentNet.Balancing;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Tenants;

namespace AgentNet.Tasks;

/// <summary>The state machine for open tasks. Each decision is an event, and the same events always lead to the same state.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class TaskQueue(
    Func<IKnownAgents> agents, TaskOptions options, StrategyChoice strategies, TimeProvider clock, Random random,
    IReadOnlyDictionary<string, TenantOptions>? tenants = null)
{
    // The coordinator checks its tasks twice a second. A longer pause means that its process was frozen.
    private const long LongestPause = 2_000;

    // Smaller corrections of the clock are ignored until they add up to this value.
    private const long LargestClockError = 1_000;

    private static readonly Comparer<OpenTask> ByAlarm =
        Comparer<OpenTask>.Create((task, other) => (task.AlarmAt, task.Info.Number).CompareTo((other.AlarmAt, other.Info.Number)));

    private readonly Dictionary<string, OpenTask> _open = [];
    private readonly HashSet<OpenTask> _running = [];
    private readonly TaskLimits _limits = new(options, tenants ?? new Dictionary<string, TenantOptions>());
    private readonly SortedSet<OpenTask> _alarms = new(ByAlarm);
    private readonly AgentBalancer _agents = new(agents, options, strategies, random);
    private readonly TaskStatistics _statistics = new();
    private readonly RecentMessages<EndedTask> _ended = new(EndedTask.Parser, EndedTasksToRemember);
    private List<TaskEvent> _decisions = [];
    private List<TaskInfo> _justEnded = [];
    private List<TaskInfo> _justSlept = [];
    private long _epoch;
    private long _lastAttempt;
    private long _lastNumber;
    private string _node = "";
    private long _awakeAt;
    private long _bootTime;
    private long _lastEventAt;

    public IReadOnlyCollection<OpenTask> OpenTasks => _open.Values;

    /// <summary>The ended tasks that <see cref="TakeEnded"/> will return.</summary>
    public IReadOnlyCollection<TaskInfo> JustEnded => _justEnded;

    public long Epoch => _epoch;

    internal OpenTaskIndex Index => field ??= new(_open);

    internal AgentBalancer Agents => _agents;

    internal PoolDemandMeter Pools => field ??= new(agents, _agents, Versions, _limits, Waiting);

    private WaitExplainer Explainer => field ??= new(agents, _agents, Versions, _limits, Exchanges, _messages);

    private WaitingTasks Waiting => field ??= new(_limits, _agents.Resources, () => Uptime);

    internal long Now => clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Milliseconds of a monotonic clock, which cannot be set.</summary>
    internal long Uptime => (long)clock.GetElapsedTime(0).TotalMilliseconds;

    public void Start(string node) => Start(node, lastNumber: 0);

    /// <summary>Starts a new epoch, so that the tokens of this coordinator are newer than all earlier ones.</summary>
    /// <param name="lastNumber">The highest task number in the store.</param>
    /// <param name="clockDifference">How far this clock is ahead of the last coordinator's clock, in milliseconds, or null if unknown.</param>
    public void Start(string node, long lastNumber, long? clockDifference = null)
    {
        _node = node;

        // If the last event is in the future, this clock is behind.
        var clockSetBy = clockDifference ?? (_lastEventAt == 0 ? 0 : Math.Min(0, Now - _lastEventAt));
        BeginEpoch(_epoch + 1, Math.Abs(clockSetBy) > LargestClockError ? clockSetBy : 0, lastNumber > _lastNumber ? lastNumber : 0);
        RestoreMessageLines();
        RestoreCaps();
        foreach (var task in _open.Values.Where(task => task.Attempt is null))
        {
            if (task.OpenDependencies == 0) Wait(task);
            else SetAlarm(task, task.Deadline);
        }

        // A coordinator of an earlier version ends a question without waking the task that has asked.
        var answered = _open.Values.Where(task => task.Info is { AwaitsQuestion: true, MayLeaveMemory: false })
            .Where(task => !task.SubTasks.Any(sub => sub.IsQuestion || sub.Info.PausedSince > 0)).ToList();
        answered.ForEach(WakeForSubTask);
    }

    /// <summary>
    /// Called before every command. After a pause, another coordinator may have taken over, so an event is written first, which fails in that case. If the
    /// clock was set, the times of all open tasks are corrected.
    /// </summary>
    public void NoticePause()
    {
        var uptime = Uptime;
        var clockSetBy = Now - uptime - _bootTime;
        if (Math.Abs(clockSetBy) > LargestClockError) BeginEpoch(_epoch, clockSetBy);
        else if (uptime - _awakeAt > LongestPause) BeginEpoch(_epoch);
        _awakeAt = uptime;
    }

    /// <summary>Ends a task or a batch with all sub-tasks. Nodes that run them learn this when they renew their leases.</summary>
    public int Cancel(CancelTasks cancel)
    {
        var tasks = cancel.BatchId == ""
            ? _open.TryGetValue(cancel.TaskId, out var one) ? [one] : []
            : _open.Values.Where(task => task.Request.BatchId == cancel.BatchId).ToList();
        var before = _open.Count;
        var reason = new Problem("cancelled", cancel.Reason == "" ? "It was cancelled on request." : cancel.Reason);
        var withUndo = tasks.Where(task => task.Info.Undo is not null || task.Request.HasUndo)
            .SelectMany(task => task.Descendants.Prepend(task)).Where(task => !task.IsEnding).ToHashSet();
        foreach (var task in tasks.Where(IsOpen))
        {
            if (cancel.GivesUpUndo) GiveUp(task, reason);
            else Cancel(task, reason);
        }

        if (tasks.Count > 0) Waiting.Serve(TryAssign);
        return before - _open.Count + withUndo.Count(task => task.IsEnding);
    }

    public Problem? ChangePriority(ChangePriority change)
    {
        if (change.Priority is < 0 or > 10) return new Problem("invalid-request", $"The priority is {change.Priority}. Use 0 to 10; larger comes first.");
        if (!_open.TryGetValue(change.TaskId, out var task)) return new Problem("unknown-task", $"Task '{change.TaskId}' does not exist or has ended.");

        // The position of a waiting task depends on its priority, and sub-tasks inherit the priority of their parent.
        var affected = task.Descendants.Prepend(task).Where(one => one is { Attempt: null, OpenDependencies: 0 }).ToList();
        affected.ForEach(Waiting.Remove);
        foreach (var one in task.Tree) one.Gates?.ForEach(gate => gate.Remove(one));
        Decide(task.Id, null, new TaskEvent { PriorityChanged = change.Priority });
        affected.ForEach(Wait);
        return null;
    }

    /// <summary>Completes a question with the answer of a person.</summary>
    public Problem? Answer(AnswerQuestion answer)
    {
        if (_open.GetValueOrDefault(answer.TaskId) is not { IsQuestion: true, OpenDependencies: 0 } question)
            return new Problem("question-closed", $"Question '{answer.TaskId}' is not open: it was already answered or withdrawn. See `agentnet inbox`.");

        End(question, TaskState.Completed, problem: null, answer.Answer);
        return null;
    }

    /// <summary>Returns the open task of this attempt, or null if the task has ended or has a newer attempt.</summary>
    public OpenTask? Find(AttemptId attempt) =>
        _open.TryGetValue(attempt.TaskId, out var task) && attempt.Token.Equals(task.Attempt?.Token) ? task : null;

    /// <summary>Explains the limit or resource for which a task waits. Returns null if it does not wait for one.</summary>
    public string? ExplainWait(string taskId) => _open.TryGetValue(taskId, out var task)
        ? Explainer.ExplainOrder(task) ?? ExplainModel(task) ?? ExplainCaps(task) ?? Explainer.Explain(task, Now) ?? ExplainQuarantine(task)
        : null;

    public OpenTask? FindOpen(string taskId) => _open.GetValueOrDefault(taskId);

    /// <summary>Returns a task that is open, or has ended or fallen asleep recently.</summary>
    public EndedTask? Find(string taskId) => _open.TryGetValue(taskId, out var task) ? EndedTask.Of(task.Info) : _ended.Find(taskId);

    public Statistics GetStatistics()
    {
        var statistics = _statistics.Summarize(Index.Work, Now);
        statistics.Epoch = _epoch;
        statistics.MaxOpen = options.MaxOpen;
        statistics.OpenBytes = OpenBytes;
        statistics.MaxOpenBytes = options.OpenBytesLimit;
        (statistics.RefusedExchanges, statistics.LastRefusalAt, statistics.LastRefusal) = _refusals;
        statistics.Sleeping = SleeperCount;
        AddStoredQuestions(statistics);
        statistics.Versions = SummarizeVersions();
        statistics.DrainedNodes.Add(_agents.DrainedNodes);
        statistics.Resources.Add(_agents.Resources.Summarize());
        statistics.Caps.Add(Spending.Summarize(Now));
        statistics.Models.Add(SummarizeModels());
        return statistics;
    }

    /// <summary>Returns the decisions since the last call. They must be written to the journal before anything is sent.</summary>
    public List<TaskEvent> TakeDecisions() => Take(ref _decisions);

    /// <summary>Returns the tasks that have ended since the last call.</summary>
    public List<TaskInfo> TakeEnded() => Take(ref _justEnded);

    private static List<T> Take<T>(ref List<T> list)
    {
        // An empty result must not be the list that keeps growing.
        if (list.Count == 0) return [];
        var taken = list;
        list = new(taken.Count);
        return taken;
    }

    private void BeginEpoch(long epoch, long clockSetBy = 0, long lastNumber = 0)
    {
        var started = new CoordinatorStarted { Epoch = epoch, Node = _node, ClockSetBy = clockSetBy, LastNumber = lastNumber };
        Decide("", null, new TaskEvent { CoordinatorStarted = started });
        _awakeAt = Uptime;
        _bootTime = Now - _awakeAt;

        // While there was no coordinator, leases could not be renewed.
        foreach (var task in _running) BeginLease(task, Now);
    }

    /// <summary>Ends the task, its sub-tasks, and all tasks that need its result.</summary>
    private void EndWithOthers(OpenTask task, TaskState state, Problem? problem, Payload? result)
    {
        EndAlone(task, state, problem, result);
        if (!task.HasSubTasks && !task.HasDependants) return;

        var endings = new Queue<OpenTask>([task]);
        while (endings.TryDequeue(out var ended))
        {
            foreach (var subTask in ended.SubTasks.ToList())
            {
                EndAlone(subTask, TaskState.Cancelled, new Problem("parent-ended", $"Task '{ended.Id}', which asked for it, has ended."));
                endings.Enqueue(subTask);
            }

            foreach (var dependant in ended.Dependants.Where(IsOpen))
            {
                if (ConsequenceOf(ended.Id, ended.Info.State, dependant) is { } consequence)
                {
                    EndAlone(dependant, consequence.State, consequence.Problem);
                    endings.Enqueue(dependant);
                }
                else if (dependant is { OpenDependencies: 0, Attempt: null, IsAsleep: false })
                {
                    StartOrWait(dependant);
                }
            }
        }
    }

    private void EndAlone(OpenTask task, TaskState state, Problem? problem, Payload? result = null)
    {
        var attempt = task.Attempt;
        var ended = new TaskEnded { State = state, Result = result, Problem = problem, Version = attempt?.Version ?? "" };
        ended.ParentWaits = LeavesParentWithoutPlace(task);
        ended.Untrusted = task.Info.Untrusted;
        if (task is { IsConversation: true, Info.Usage: { } usage }) (ended.InputTokens, ended.OutputTokens) = (usage.InputTokens, usage.OutputTokens);
        if (attempt is null) Waiting.Remove(task);
        else (ended.AgentId, ended.Node, ended.StartedAt) = (attempt.AgentId, attempt.Node, attempt.StartedAt);
        SetAlarm(task, 0);
        Decide(task.Id, attempt?.Token, new TaskEvent { Ended = ended });
        LeaveCaps(task);
        LeaveModelLines(task, forgetsFailures: true);
        LeaveMessageLine(task);
        NoteEndInTrees(task);
        if (task.IsQuestion) NoteEndOfQuestion(task);
        if (task.Parent is { } waiting) WakeForSubTask(waiting);
    }

    private bool IsOpen(OpenTask task) => _open.ContainsKey(task.Id);

    private void Decide(string taskId, Token? token, TaskEvent decision)
    {
        (decision.At, decision.TaskId, decision.Token) = (Now, taskId, token);
        Apply(decision);
        _decisions.Add(decision);
    }
}
