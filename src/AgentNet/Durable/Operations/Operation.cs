using System.Security.Cryptography;
using System.Text;
using AgentNet.Common.Schemas;
using AgentNet.Durable.Matching;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Scheduling;
using AgentNet.Durable.Values;
using AgentNet.Messages;

namespace AgentNet.Durable.Operations;

/// <summary>A call, step or wait that the code has begun in this attempt. The <see cref="TaskHistory"/> changes its state, under its lock.</summary>
internal abstract class Operation(OperationKind kind, string name, string identity = "")
{
    public OperationBegun Begun { get; } = new() { Kind = kind, Name = name, Identity = identity };

    /// <summary>What the code awaits. Its continuations run on the thread that delivers the outcome.</summary>
    public TaskCompletionSource<object?> Done { get; } = new();

    /// <summary>The code that has begun it.</summary>
    public CodeScope Scope { get; set; } = null!;

    /// <summary>What its branch had done before; null if that is unknown.</summary>
    public CodePosition? Position { get; set; }

    /// <summary>Its place in the history; null while it is unknown whether it is new.</summary>
    public RecordedOperation? Record { get; set; }

    /// <summary>Completed when a parked operation has its <see cref="Record"/>.</summary>
    public TaskCompletionSource? Unparked { get; set; }

    /// <summary>Ends when the operation has an outcome, or no longer needs one.</summary>
    public Task Running { get; set; } = Task.CompletedTask;

    public Outcome? Outcome { get; set; }

    /// <summary>The number of entries that must be stored before its effect begins, and later before the code gets its outcome.</summary>
    public int NeedsEntries { get; set; }

    /// <summary>The number of entries up to its outcome.</summary>
    public int EndEntry { get; set; }

    /// <summary>Whether its outcome is from this attempt.</summary>
    public bool HasEndedNow => EndEntry > 0;

    /// <summary>The timestamp of its beginning.</summary>
    public long BegunAt { get; set; }

    /// <summary>The number of outcomes that the code had received before. Operations with the same number may be contenders of a Task.WhenAny.</summary>
    public int Group { get; set; }

    /// <summary>Whether it has no place in the stored order, so that its outcome does not wait for the end of the replay.</summary>
    public bool IsAdded { get; set; }

    /// <summary>Whether the code began another operation at once when it got the outcome.</summary>
    public bool HasReaction { get; set; }

    /// <summary>The time at which it ended or will end, for an operation that is among the waits of the history.</summary>
    public long ReadyAt { get; set; } = long.MaxValue;

    /// <summary>The input of a call, as JSON.</summary>
    public byte[]? Input { get; init; }

    /// <summary>Whether it is a typed call, which holds its task when it changes, whatever the settings say.</summary>
    public bool IsTyped { get; init; }

    /// <summary>Gets its result, and undoes its work. Null if the code has named no undo.</summary>
    public Func<object?, Task>? Undo { get; set; }

    /// <summary>False if it only serves another try of a request, so that its end gives the task no new retries.</summary>
    public bool IsProgress { get; set; } = true;

    /// <summary>Whether it keeps the task awake.</summary>
    public virtual bool IsWorking => true;

    /// <summary>Whether a later attempt would get the same outcome without the history.</summary>
    public virtual bool IsRepeatable => false;

    /// <summary>Whether all equal operations share one slot.</summary>
    public virtual bool HasFixedSlot => false;

    protected TaskHistory History => Scope.History;

    protected TaskHistories Services => History.Services;

    protected string Slot => Record!.Begun.Slot;

    /// <summary>Returns where the outcome is found, under the name that versions without a history use too.</summary>
    /// <param name="count">1 for the first of several equal operations, 2 for the second, and so on.</param>
    public abstract string SlotOf(int count);

    /// <summary>Does the work. Returns null if there is no outcome: the operation is a wait, or is no longer needed.</summary>
    public abstract Task<Outcome?> WorkAsync();

    /// <summary>Reads the result that an earlier attempt has got.</summary>
    public abstract Task<Outcome> RecallAsync(OperationEnded end);

    /// <summary>Ends a wait whose time has come. Returns null if it has to wait on.</summary>
    public virtual Task<Outcome?> TakeAsync() => Task.FromResult(Outcome);

    /// <summary>Reads a result. If one that the code could read before no longer fits, the program has changed, and the task is held.</summary>
    protected Outcome Read(Func<object?> read, bool wasRead, string what)
    {
        try
        {
            var value = read();
            return value is TolerantValue foreign ? Accept(foreign) : Outcome.Of(value);
        }
        catch (Exception wrong) when (wasRead && ResultJson.IsMismatch(wrong))
        {
            return Outcome.OfMismatch(Begun.Name, $"{what} '{Begun.Name}'", wrong.Message);
        }
    }

    /// <summary>A replay may ignore only the fields that the first run has ignored. Any other was renamed or removed in the code.</summary>
    private Outcome Accept(TolerantValue foreign)
    {
        var outcome = Outcome.Of(foreign.Value);
        if (foreign.Ignored.Count == 0) return outcome;

        if (Record!.End?.Ignored.ToHashSet() is { } before && foreign.Ignored.FirstOrDefault(path => !before.Contains(HashOf(path))) is { } lost)
            throw new JsonException($"The type no longer has the field {lost}.");

        outcome.End.Ignored.Add(foreign.Ignored.Select(HashOf));
        return outcome;

        static uint HashOf(string path) => BitConverter.ToUInt32(SHA256.HashData(Encoding.UTF8.GetBytes(path)));
    }
}
