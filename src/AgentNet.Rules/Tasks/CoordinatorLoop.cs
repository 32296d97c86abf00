using AgentNet.Messages;
using Google.Protobuf;

namespace AgentNet.Tasks;

/// <summary>
/// The coordinator between its messages and its journal. It decides each command at once, and answers when the decisions are written.
/// What it decides during a write goes into the next one.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed partial class CoordinatorLoop(TaskQueue tasks, UnstoredTasks unstored, Action<RunAttempt> sendToAgent, int eventsPerSnapshot = int.MaxValue)
{
    // A turn travels to every node in one message, which must fit a frame, see node.conf.
    private const int MaxTurnBytes = 1 << 20;

    private List<Action> _answers = [];
    private long _writtenTurn;

    public TaskQueue Tasks => tasks;

    public UnstoredTasks Unstored => unstored;

    /// <summary>Turns are being written to the journal.</summary>
    public bool IsWriting { get; private set; }

    /// <summary>The last turn that was decided. Its write may still be under way.</summary>
    public long LastTurn { get; private set; }

    internal SnapshotSchedule Snapshots { get; } = new(eventsPerSnapshot);

    public void Restore(CoordinatorSnapshot snapshot)
    {
        tasks.Restore(snapshot);
        tasks.Versions.Rollouts.Restore(snapshot.Rollouts);
        foreach (var ended in snapshot.UnstoredTasks) unstored.Add(ended.Turn, [ended.Task]);
        foreach (var change in CostChanges.Parser.ParseFrom(snapshot.UnstoredCosts).Changes) UnstoredCosts.Add(change);
        Snapshots.Restore(tasks.EstimateSnapshotBytes());
    }

    /// <summary>Repeats a turn of the journal. Returns the ids of tasks of which the journal has lost earlier events.</summary>
    public IReadOnlyList<string> Replay(Turn turn)
    {
        if (!turn.Rollouts.IsEmpty) tasks.Versions.Rollouts.Restore(turn.Rollouts);
        var unknown = turn.Events.Where(happened => !tasks.Replay(happened)).Select(happened => happened.TaskId).Distinct().ToList();
        unstored.Add(turn.Sequence, tasks.TakeSlept());
        unstored.Add(turn.Sequence, tasks.TakeEnded());
        UnstoredCosts.EndTurn(turn.Sequence);
        Snapshots.CountEvents(turn.Events);
        Snapshots.CountTurn(turn);
        return unknown;
    }

    /// <summary>Takes over after this turn, see <see cref="TaskQueue.Start(string, long, long?)"/>.</summary>
    public void Start(string node, long lastTurn, long lastNumber, long? clockDifference)
    {
        LastTurn = _writtenTurn = lastTurn;
        tasks.Start(node, lastNumber, clockDifference);
    }

    /// <summary>Decides a command. The answer, if it has one, is sent when the decision is written.</summary>
    public void Receive(IMessage command, Action<IMessage> answer)
    {
        tasks.NoticePause();
        if (command is SubmitMany many) ReceiveAll(many.Submissions, answer);
        else if (command is AdmitExchange exchange) answer(tasks.Admit(exchange));
        else if (command is BeginCall call) answer(Check(call));
        else if (command is ForgetCosts forget) Forget(forget, answer);
        else if (tasks.SleeperCount > 0 && NeedsSleepers(command)) DecideLater(command, answer);
        else if (Decide(command) is { } reply) AfterWrite(() => answer(reply));
    }

    public void CheckAttempts(HashSet<string> members, HashSet<string> unreachable)
    {
        tasks.NoticePause();
        foreach (var unconfirmed in tasks.CheckAttempts(members, unreachable)) AfterWrite(() => Send(unconfirmed, isFirst: false));
    }

    /// <summary>Sends something once all that was decided before it is written.</summary>
    public void AfterWrite(Action send) => _answers.Add(send);

    /// <summary>Returns what to write next. Null while the last write is under way, and when there is nothing to write: answers are sent at once then.</summary>
    public JournalWrite? NextWrite()
    {
        if (IsWriting || tasks.WaitsForAgents) return null;

        tasks.ReportQuestions();
        tasks.ReturnPlaces();
        tasks.StoreSleepingTrees();
        var (decisions, answers) = (tasks.TakeDecisions(), _answers);
        _answers = [];
        var rollouts = tasks.TakeChangedRollouts();
        if (decisions.Count == 0 && rollouts is null && !Snapshots.IsRequested)
        {
            answers.ForEach(send => send());
            return null;
        }

        // The snapshot and the ended tasks are taken now: they belong to exactly these decisions.
        IsWriting = true;
        Snapshots.CountEvents(decisions);
        var snapshot = Snapshots.IsDue ? tasks.ToSnapshot() : null;
        var (turns, ended) = (ToTurns(decisions), tasks.TakeEnded());
        if (rollouts is not null) turns.Add(new Turn { Sequence = ++LastTurn, Rollouts = rollouts });

        // The last turn is never deleted, so the snapshot of a quiet network gets an empty one.
        if (turns.Count == 0) turns.Add(new Turn { Sequence = ++LastTurn });
        if (snapshot is null) turns.ForEach(Snapshots.CountTurn);
        else Snapshots.Restart(tasks.Uptime, tasks.EstimateSnapshotBytes());
        snapshot?.Rollouts = tasks.Versions.Rollouts.Save();
        unstored.Add(LastTurn, tasks.TakeSlept());
        unstored.Add(LastTurn, ended);
        UnstoredCosts.EndTurn(LastTurn);
        snapshot?.UnstoredCosts = new CostChanges { Changes = { UnstoredCosts.All } }.ToByteString();
        return new JournalWrite(turns, ended, answers, snapshot);
    }

    /// <summary>The journal has the turns: agents get their tasks, and clients their answers.</summary>
    public void Finish(JournalWrite write)
    {
        (IsWriting, _writtenTurn) = (false, write.Turns[^1].Sequence);
        foreach (var turn in write.Turns)
            foreach (var happened in turn.Events)
                if (happened.Assigned is not null) Send(new AttemptId { TaskId = happened.TaskId, Token = happened.Token }, isFirst: true);
        foreach (var send in write.Answers) send();
        write.Snapshot?.UnstoredTasks.Add(unstored.ToSnapshot());
    }

    /// <summary>Returns tasks to store, unless there are none or some are being stored.</summary>
    public (long Turn, List<TaskInfo> Tasks)? BeginStoring()
    {
        if (_isStoring || _isLooking || unstored.Next(_writtenTurn) is not { Tasks.Count: > 0 } next) return null;

        _isStoring = true;
        _isStoringWaits = next.Tasks.Exists(task => task.AwaitedSignals.Count > 0);
        return next;
    }

    /// <summary>The tasks that ended or fell asleep up to this turn are stored. Null when that has failed.</summary>
    public void FinishStoring(long? turn)
    {
        _isStoring = false;
        if (turn is { } last) unstored.ForgetUntil(last);

        // Until now, the store would have returned the same tasks again. It has also marked new waits whose signals had arrived before.
        _isTimeToLook |= _hasMoreDue || (_isStoringWaits && turn is not null);
    }

    /// <summary>Returns what the store must know about these tasks before it deletes any that have expired.</summary>
    internal TasksInUse FindInUse(IReadOnlySet<string> ids)
    {
        var (needed, inMemory) = (new HashSet<string>(), new Dictionary<string, long>());
        foreach (var task in tasks.OpenTasks.Select(open => open.Info).Concat(unstored.All).Concat(tasks.JustEnded).Concat(tasks.JustSlept))
        {
            if (ids.Contains(task.Request.Id)) inMemory.TryAdd(task.Request.Id, task.RoundAfterNumber);
            if (task.HasNeededTasks) needed.UnionWith(task.NeededTasks.Where(ids.Contains));
        }

        return new TasksInUse(needed, inMemory, unstored.StoredTurn);
    }

    /// <summary>Decides each submission on its own, and answers once all have an answer.</summary>
    private void ReceiveAll(IReadOnlyList<SubmitTasks> submissions, Action<IMessage> answer)
    {
        var (answers, missing) = (new SubmissionAnswer[submissions.Count], submissions.Count);
        for (var index = 0; index < answers.Length; index++)
        {
            var own = index;
            Receive(submissions[own], reply =>
            {
                answers[own] = new SubmissionAnswer { Accepted = reply as TasksSubmitted, Refusal = reply as Problem };
                if (--missing == 0) answer(new ManySubmitted { Answers = { answers } });
            });
        }
    }

    private IMessage? Decide(IMessage command)
    {
        switch (command)
        {
            case SubmitTasks submission: return Submit(submission);
            case CancelTasks cancel: return new TasksCancelled { Count = tasks.Cancel(cancel) };
            case ChangePriority change: return tasks.ChangePriority(change) ?? (IMessage)new PriorityChanged();
            case AnswerQuestion answer: return tasks.Answer(answer) ?? (IMessage)new QuestionAnswered();
            case AttemptResult result: return Complete(result);
            case AttemptResults several:
                Record(several.EarlierSteps);
                return new ResultsRecorded { Results = { several.Results.Select(Complete) } };
            case ReserveBudget reservation:
                Record(reservation.EarlierSteps);
                return tasks.Reserve(reservation);
            case ExtendBudget extension: return tasks.Extend(extension);
            case RecordStep record: return tasks.Record(record);
            case ReportProgress report: return new ProgressRecorded { Attempt = report.Attempt, NextPart = tasks.Report(report) };
            case RenewLeases renewal: return Renew(renewal);
            case BeginEffect effect: return tasks.Allow(effect);
            case MarkTask mark: return tasks.Mark(mark);
            case FindTasks query: return Find(query);
            case GetVersions: return tasks.ReportVersions();
            case ChangeRollout change: return tasks.ChangeRollout(change);
            case StartTask start: return tasks.Start(start) ?? (IMessage)new TaskStarting();
            case SignalSent signal:
                _isTimeToLook |= !signal.WakesNone;
                return null;
            case AttemptRejected rejected:
                tasks.Reject(rejected);
                return null;
            case WorkerSeen worker:
                tasks.WelcomeBack(worker.AgentId);
                return null;
            default: throw new ArgumentException($"{command.Descriptor.Name} is not a command of the coordinator.");
        }
    }

    private CallChecked Check(BeginCall call)
    {
        Record(call.Steps);
        return new CallChecked { IsRunning = tasks.FindOpen(call.TaskId)?.Info is { EndedAt: 0, IsUndoing: false } };
    }

    private void Record(IEnumerable<RecordStep> steps)
    {
        foreach (var step in steps) tasks.Record(step);
    }

    private LeasesRenewed Renew(RenewLeases renewal) =>
        new() { Unwanted = { tasks.Renew(renewal) }, Stopping = { tasks.FindStopping(renewal) }, RenewedAt = tasks.Uptime, ClockEpoch = tasks.Epoch };

    private ResultRecorded Complete(AttemptResult result) => new() { Attempt = result.Attempt, Late = !tasks.Complete(result) };

    private IMessage Submit(SubmitTasks submission)
    {
        if (unstored.IsFull)
            return new Problem("store-behind", "Tasks end faster than the database can store them. No task was accepted. Try again in a moment.");

        // The queue remembers the newest that ended. Those before them may not be in the store yet.
        foreach (var task in submission.Tasks)
        {
            AddEnded(task.Id);
            for (var index = 0; index < task.Dependencies.Count; index++) AddEnded(task.Dependencies[index]);
        }

        if (submission.RefusesDeleted && FindDeleted(submission) is { } deleted)
        {
            return new Problem(
                Problem.TaskDeleted,
                $"Task '{deleted.Id}' has ended and was deleted with its result. No task was accepted. Choose another id to do its work again.");
        }

        return tasks.Submit(submission, out var submitted) is { } refusal ? refusal : submitted;

        void AddEnded(string id)
        {
            if (unstored.Find(id) is { } ended) submission.EndedTasks.Add(EndedTask.Of(ended));
        }
    }

    /// <summary>One turn, unless it would be too large.</summary>
    private List<Turn> ToTurns(List<TaskEvent> decisions)
    {
        var (turns, bytes) = (new List<Turn>(), 0);
        foreach (var decision in decisions)
        {
            var size = decision.CalculateSize();
            bytes += size;
            if (turns.Count == 0 || bytes > MaxTurnBytes)
            {
                turns.Add(new Turn { Sequence = ++LastTurn });
                bytes = size;
            }

            turns[^1].Add(decision, size);
        }

        return turns;
    }

    private void Send(AttemptId attempt, bool isFirst)
    {
        if (tasks.Find(attempt) is not { Attempt.AgentId: var agentId } task) return;

        var request = task.Info.InheritedLabels.Count == 0 ? task.Request : new TaskRequest(task.Request) { Labels = { task.Info.InheritedLabels } };
        if (TaskQueue.FindInheritedCaller(task) is { } caller) request = new TaskRequest(request) { Caller = caller };
        sendToAgent(new RunAttempt
        {
            AgentId = agentId, Attempt = attempt, Number = task.Info.AttemptCount, Task = request, HasBudget = tasks.LimitsModels(task),
            Node = task.Needs.Count > 0 ? task.Attempt!.Node : "", Memory = task.Info.Memory, IsFirstSend = isFirst, Route = task.Attempt!.Route,
            Undo = task.Info.Undo, Origin = tasks.DescribeOrigin(task), Untrusted = task.Info.Untrusted, UntrustedAtStart = task.Info.UntrustedAtStart,
            RenewedAt = tasks.Uptime - Math.Max(0, tasks.Now - task.RenewedAt), ClockEpoch = tasks.Epoch, TreeNumber = task.TreeNumber,
            TaskNumber = task.Info.Number, SubmittedAt = task.Info.SubmittedAt,
        });
    }
}
