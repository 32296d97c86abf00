using AgentNet.History.Operations;
using AgentNet.Messages;

namespace AgentNet.History;

/// <summary>What requests to models need. They are no operations, since their answers are streamed and have no place in the order.</summary>
internal sealed partial class TaskHistory
{
    private static readonly AsyncLocal<Work?> CurrentWork = new();

    private List<Work>? _work;
    private long? _lastWorkAt;
    private FunctionStepNames? _stepNames;

    /// <summary>The number of operations that the code has begun in this attempt.</summary>
    public int BegunCount { get; private set; }

    /// <summary>The step that runs on this thread.</summary>
    public StepOperation? CurrentStep => CurrentScope.Step;

    /// <summary>Whether an earlier attempt has begun the step that runs on this thread.</summary>
    public bool ResumesStep => CurrentStep is { } step && !ReferenceEquals(step.Record!.Begun, step.Begun);

    /// <summary>Work that only waits for its own operation, such as a question about the budget, does not count.</summary>
    private bool HasWork => _work?.Exists(work => work.Operation is null || !_open.Contains(work.Operation)) == true;

    /// <summary>Keeps the task from sleeping while other branches of its code wait.</summary>
    public Work KeepAwake()
    {
        var work = new Work(this);
        lock (_lock)
        {
            (_work ??= []).Add(work);
            _lastEventAt = _lastBeginAt = Stopwatch.GetTimestamp();
        }

        return work;
    }

    /// <summary>Stops the code as an operation does that begins after the end of the attempt.</summary>
    public Task HaltIfEndedAsync()
    {
        lock (_lock) return _isClosed ? Refuse(CurrentScope, new TaskCompletionSource<object?>().Task) : Task.CompletedTask;
    }

    /// <summary>Whether earlier attempts have begun calls, steps or waits that this one has not reached.</summary>
    public bool IsBehind()
    {
        lock (_lock)
            return _known.Any(known => known.Key.Kind is not (OperationKind.Value or OperationKind.Saved) && known.Value.Any(record => record.Live is null));
    }

    /// <summary>Whether an earlier attempt has begun a step that this one has not reached.</summary>
    public bool Expects(string step)
    {
        lock (_lock) return FindUnmatched(_known, new OperationKey(OperationKind.Step, step, "", 0)).Any();
    }

    /// <inheritdoc cref="FunctionStepNames.NameOf"/>
    public string NameStep(string name)
    {
        if (CurrentStep?.Record is not { } outer) return name;
        lock (_lock) return (_stepNames ??= new FunctionStepNames(_stored.Operations)).NameOf(name, outer);
    }

    /// <summary>Adds a text that later attempts can read wherever they are. It is stored with the next result.</summary>
    public void AddNote(string name, string text)
    {
        lock (_lock)
            if (!_isClosed) Record(new OperationBegun { Kind = OperationKind.Value, Name = name, Value = text, IsUnordered = true }, _method, out _);
    }

    /// <summary>Returns the notes of earlier attempts, oldest first.</summary>
    public List<string> FindNotes(string name)
    {
        lock (_lock) return [.. _known.GetValueOrDefault(new OperationKey(OperationKind.Value, name, "", 0))?.Select(note => note.Begun.Value) ?? []];
    }

    /// <summary>Whether an operator has decided that a changed call gets the result of the earlier one.</summary>
    public bool IsToReuse(string subject) => _stored.FindDecision(CodeWarnings.CallChangedCode, subject) == true;

    /// <summary>Reports a warning that never holds the task.</summary>
    public void Advise(CodeWarning warning)
    {
        lock (_lock) Report(warning);
    }

    /// <summary>Holds the task, whatever the settings say.</summary>
    public void HoldFor(CodeWarning warning)
    {
        lock (_lock) Hold(warning);
    }

    internal sealed class Work(TaskHistory history) : IDisposable
    {
        /// <summary>The last operation that it has begun.</summary>
        public Operation? Operation { get; set; }

        /// <summary>Makes the operations of the calling async method its own.</summary>
        public void Enter() => CurrentWork.Value = this;

        public void Dispose()
        {
            lock (history._lock)
            {
                history._work!.Remove(this);
                history._lastWorkAt = history._lastEventAt = history.Stopwatch.GetTimestamp();
                if (history.HasPendingWork) history.Kick();
            }
        }
    }
}
