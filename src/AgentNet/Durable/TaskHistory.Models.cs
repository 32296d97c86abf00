using AgentNet.Durable.Operations;
using AgentNet.Durable.Replay;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;

namespace AgentNet.Durable;

/// <summary>What requests to models need. They are no operations, since their answers are streamed and have no place in the order.</summary>
internal sealed partial class TaskHistory
{
    private static readonly AsyncLocal<Work?> CurrentWork = new();

    private FunctionStepNames? _stepNames;

    /// <summary>The number of operations that the code has begun in this attempt.</summary>
    public int BegunCount { get; private set; }

    /// <summary>The step that runs on this thread.</summary>
    public StepOperation? CurrentStep => CurrentScope.Step;

    /// <summary>Whether an earlier attempt has begun the step that runs on this thread.</summary>
    public bool ResumesStep => CurrentStep is { } step && !ReferenceEquals(step.Record!.Begun, step.Begun);

    /// <summary>Keeps the task from sleeping while other branches of its code wait.</summary>
    /// <param name="endsByItself">Whether the work waits for no clock, task or person. A test network then waits for its end before it skips time.</param>
    public Work KeepAwake(bool endsByItself = false)
    {
        var work = new Work(this, endsByItself);
        if (endsByItself) Pump.BeginJob();
        lock (Lock) Activity.AddWork(work);
        return work;
    }

    /// <summary>Stops the code as an operation does that begins after the end of the attempt.</summary>
    public Task HaltIfEndedAsync()
    {
        lock (Lock) return End.Admits(CurrentScope) ? Task.CompletedTask : End.Refuse(CurrentScope, new TaskCompletionSource<object?>().Task);
    }

    /// <summary>Whether the end of the attempt may have cancelled the operations of the code on this thread.</summary>
    public bool MayHaveCancelledCode()
    {
        lock (Lock) return Pause is not null || !End.Admits(CurrentScope);
    }

    /// <inheritdoc cref="ReplayCursor.IsBehind"/>
    public bool IsBehind()
    {
        lock (Lock) return Replay.IsBehind();
    }

    /// <inheritdoc cref="ReplayCursor.HasUnorderedWork"/>
    public bool HasUnorderedWork()
    {
        lock (Lock) return Replay.HasUnorderedWork();
    }

    /// <summary>Whether an earlier attempt has begun a step that this one has not reached.</summary>
    public bool Expects(string step)
    {
        lock (Lock) return Replay.FindUnmatched(new OperationKey(OperationKind.Step, step, "", 0)).Any();
    }

    /// <inheritdoc cref="FunctionStepNames.NameOf"/>
    public string NameStep(string name)
    {
        if (CurrentStep?.Record is not { } outer) return name;
        lock (Lock) return (_stepNames ??= new FunctionStepNames(_stored.Operations)).NameOf(name, outer);
    }

    /// <summary>Adds a text that later attempts can read wherever they are. It is stored with the next result.</summary>
    public void AddNote(string name, string text)
    {
        lock (Lock)
            if (End.Admits(CurrentScope))
                Recorder.Record(new OperationBegun { Kind = OperationKind.Value, Name = name, Value = text, IsUnordered = true }, _method);
    }

    /// <summary>Returns the notes of earlier attempts, oldest first.</summary>
    public List<string> FindNotes(string name)
    {
        lock (Lock) return [.. Replay.FindValues(name)];
    }

    /// <summary>Whether an operator has decided that a changed call gets the result of the earlier one.</summary>
    public bool IsToReuse(string subject) => _stored.FindDecision(CodeWarnings.CallChangedCode, subject) == true;

    internal sealed class Work(TaskHistory history, bool isJob) : IDisposable
    {
        /// <summary>The last operation that it has begun.</summary>
        public Operation? Operation { get; set; }

        /// <summary>Makes the operations of the calling async method its own.</summary>
        public void Enter() => CurrentWork.Value = this;

        public void Dispose()
        {
            lock (history.Lock)
            {
                history.Activity.RemoveWork(this);
                history.Pump.KickIfPending();
                if (isJob) history.Pump.EndJob();
            }
        }
    }
}
