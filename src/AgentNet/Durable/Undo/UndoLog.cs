using AgentNet.Agents;
using AgentNet.Durable.Recording;
using AgentNet.Messages;

namespace AgentNet.Durable.Undo;

/// <summary>Reads from a stored history which work has an undo, and how far the undos are.</summary>
internal sealed class UndoLog
{
    /// <summary>The undos are a round of their own, so their steps and sub-tasks never get the names of others.</summary>
    public const int Round = -1;

    /// <summary>The content of the payload of a run that was stopped, and may have had its effect.</summary>
    public static readonly byte[] Unfinished = [.. "\"unfinished\""u8];

    /// <summary>The content of the payload of a run without an undo that has finished while its task was being stopped.</summary>
    public static readonly byte[] Late = [.. "\"late\""u8];

    private static readonly string Prefix = $"round {Round} ";

    private readonly StoredHistory _stored;
    private readonly Dictionary<int, Runs> _runs = [];
    private readonly HashSet<int> _withUndo = [];
    private readonly Dictionary<int, LostRace> _races = [];
    private readonly Dictionary<int, string> _shared = [];
    private readonly HashSet<string> _undoneTasks = [];
    private readonly Dictionary<int, Undoable> _byNumber;
    private int _begun;

    public UndoLog(StoredHistory stored)
    {
        _stored = stored;
        foreach (var entry in stored.Entries) Apply(entry);

        var losers = _races.Values.SelectMany(race => race.Operations).ToHashSet();
        var outer = stored.Operations.Where(inner => inner.Begun.Kind != OperationKind.Value && !IsBackoff(inner) && !inner.IsDropped)
            .Select(inner => inner.Parent).ToHashSet();
        All =
        [
            .. from number in _withUndo
               let operation = stored.Operations[number - 1]
               where !operation.IsDropped
               orderby operation.End is { Failure: null } ? operation.EndPosition : int.MaxValue descending, number descending
               select new Undoable(operation, StateOf(operation, outer.Contains(operation)), losers.Contains(number), FindResult(number))
               {
                   SubTaskId = _shared.GetValueOrDefault(number),
               },
        ];
        _byNumber = All.ToDictionary(work => work.Operation.Number);
    }

    /// <summary>All work with an undo: first that without a stored end, then the rest from the last to the first.</summary>
    public IReadOnlyList<Undoable> All { get; }

    /// <summary>The work that this task has undone, and that its retry does again.</summary>
    public IEnumerable<Undoable> Undone => All.Where(work => work.Result?.Note == UndoResult.Undone);

    /// <summary>Returns the slot that says that a run has ended without a result.</summary>
    public static string SlotOfRun(string id) => $"run {id}";

    /// <summary>Returns the content of the payload of a run whose result was stored after its attempt, and differs from its copy.</summary>
    public static byte[] MarkOfDifference(string difference) => JsonSerializer.SerializeToUtf8Bytes<string[]>([difference], AgentJson.Options);

    /// <summary>Returns the name of the payload with the <see cref="UndoResult"/> of an operation.</summary>
    public static string NameOfResult(int operation) => Prefix + Slots.OfStep(Undoable.StepOf(operation));

    public static bool IsOfUndos(string payload) => payload.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>Whether an operation is the delay between two tries of a step with retries.</summary>
    public static bool IsBackoff(OperationBegun inner, OperationBegun step) =>
        inner.Kind == OperationKind.Delay && inner.Name.StartsWith($"{step.Name} retry ", StringComparison.Ordinal);

    /// <summary>Returns the work to undo before the task ends, in the order of its undos. A task that has completed keeps all but that of losers.</summary>
    public List<Undoable> Plan(TaskState ending) =>
        [.. All.Where(work => work.State != Undoable.Work.NotDone && (work.HasLost || ending != TaskState.Completed))];

    /// <summary>Returns the steps without an undo that have finished while the task was being stopped, or whose outcome is unknown.</summary>
    public IEnumerable<RecordedOperation> FindStaying()
    {
        // A step that waits runs again from its beginning, so its effects are steps inside it, which are judged by themselves.
        var waiting = _stored.Operations.Where(IsOpenWait).SelectMany(FindOpenOuter).ToHashSet();
        return _runs.Keys.Except(_withUndo).Select(number => _stored.Operations[number - 1]).Where(step => !step.IsDropped && (step.IsCompleted
            ? _runs[step.Number].All.Exists(id => FindLateEnd(id).AsSpan().SequenceEqual(Late))
            : !waiting.Contains(step) && StateOf(step, hasInner: false) != Undoable.Work.NotDone));
    }

    /// <summary>Returns how the stored result of a step differs from the object that it has returned, or null.</summary>
    public string? FindDifference(RecordedOperation step)
    {
        if (step.End is { Failure: null } end) return end.Difference == "" ? null : end.Difference;

        var mark = _runs[step.Number].All.Select(FindLateEnd).LastOrDefault(content => content is [(byte)'[', ..]);
        return mark is null ? null : JsonSerializer.Deserialize<string[]>(mark, AgentJson.Options)![0];
    }

    public Undoable? Find(int operation) => _byNumber.GetValueOrDefault(operation);

    /// <summary>Whether a task that this one continues has undone this sub-task.</summary>
    public bool WasUndone(string taskId) => _undoneTasks.Contains(taskId);

    private static bool IsOpenWait(RecordedOperation operation) => operation.End is null && !IsBackoff(operation)
        && operation.Begun is { Name: Tasks.OpenTask.QuestionCapability } or { Kind: OperationKind.Delay or OperationKind.Signal };

    /// <summary>Returns the steps that stand still for a wait. The wait of a loser stays open after its race, and holds up nothing.</summary>
    private static IEnumerable<RecordedOperation> FindOpenOuter(RecordedOperation wait)
    {
        for (var step = wait.Parent; step is { End: null }; step = step.Parent) yield return step;
    }

    private static bool IsBackoff(RecordedOperation operation) => operation.Parent is { } step && IsBackoff(operation.Begun, step.Begun);

    private void Apply(HistoryEntry entry)
    {
        if (entry.Ended is { Failure: not null } failed) _runs.GetValueOrDefault(failed.Operation)?.Fail();

        var subject = entry.Begun is not null ? _stored.Operations[_begun++] : entry.Ended is { } ended ? _stored.Operations[ended.Operation - 1] : null;
        if (subject is not null && IsBackoff(subject)) _runs.GetValueOrDefault(subject.Parent!.Number)?.SetBackoff(isOpen: entry.Begun is not null);

        switch (entry.Undo)
        {
            case { Named: > 0 and var operation }:
                _runs.TryAdd(operation, new Runs());
                _withUndo.Add(operation);
                break;
            case { Run: { } run }:
                _runs.TryAdd(run.Operation, new Runs());
                _runs[run.Operation].Add(run.Id);
                if (!run.HasNoUndo) _withUndo.Add(run.Operation);
                break;
            case { Shared: { } shared }:
                _runs.TryAdd(shared.Operation, new Runs());
                _withUndo.Add(shared.Operation);
                _shared[shared.Operation] = shared.TaskId;
                break;
            case { Lost: { } lost }:
                _races[lost.Race] = lost;
                break;
            case { Redo: { } redo }:
                _runs.Remove(redo.Operation);
                _withUndo.Remove(redo.Operation);
                _undoneTasks.Add(redo.TaskId);
                break;
        }
    }

    private Undoable.Work StateOf(RecordedOperation operation, bool hasInner)
    {
        if (operation.IsCompleted || operation.Begun.Kind == OperationKind.Call) return Undoable.Work.Done;

        // Another run would do the inner operations again.
        var runs = _runs[operation.Number];
        if (runs.WithoutEnd.Any(id => FindLateEnd(id) is null)) return hasInner ? Undoable.Work.Unfinished : Undoable.Work.Interrupted;
        return runs.All.Exists(id => FindLateEnd(id).AsSpan().SequenceEqual(Unfinished)) ? Undoable.Work.Unfinished : Undoable.Work.NotDone;
    }

    private byte[]? FindLateEnd(string run) => _stored.Values.GetValueOrDefault(_stored.NameOf(SlotOfRun(run)));

    private UndoResult? FindResult(int operation) =>
        _stored.Values.GetValueOrDefault(NameOfResult(operation)) is { } json ? JsonSerializer.Deserialize<UndoResult>(json, AgentJson.Options) : null;

    private sealed class Runs
    {
        private bool _isBackingOff;

        public List<string> All { get; } = [];

        public HashSet<string> WithoutEnd { get; } = [];

        public void Add(string id)
        {
            All.Add(id);
            if (!_isBackingOff) WithoutEnd.Add(id);
        }

        public void Fail()
        {
            if (All is [.., var last]) WithoutEnd.Remove(last);
        }

        /// <summary>A backoff begins when a try has thrown, and the next try begins when it ends.</summary>
        public void SetBackoff(bool isOpen)
        {
            _isBackingOff = isOpen;
            if (isOpen) Fail();
            else if (All is [.., var last]) WithoutEnd.Add(last);
        }
    }
}
