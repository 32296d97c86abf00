using AgentNet.Durable.Undo;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;

namespace AgentNet.Durable.Recording;

/// <summary>What earlier attempts of a task have stored: its operations, their order, and values by name.</summary>
internal sealed partial class StoredHistory
{
    private readonly List<HistoryEntry> _entries;
    private readonly List<Mark> _marks = [];
    private readonly Dictionary<string, bool> _decisions = [];
    private readonly List<string> _holds = [];

    /// <param name="values">The named payloads of the task. The content of large ones is null.</param>
    public StoredHistory(IEnumerable<HistoryEntry> entries, Dictionary<string, byte[]?> values, int nextRow)
    {
        (_entries, Values, NextRow) = ([.. entries], values, nextRow);
        _entries.RemoveRange(0, Math.Max(0, _entries.FindLastIndex(entry => entry.Round is not null)));
        if (_entries.FindIndex(entry => entry.Undo is { HasBegunAt: true }) is >= 0 and var undos)
        {
            UndoEntries = _entries[(undos + 1)..];
            _entries.RemoveRange(undos, _entries.Count - undos);
        }

        foreach (var entry in _entries) Apply(entry);
        foreach (var operation in Operations)
            operation.HasResult = operation.Begun.Kind is OperationKind.Step or OperationKind.Race && values.ContainsKey(NameOf(operation.Begun.Slot));
    }

    /// <summary>All operations by their numbers, which begin with 1.</summary>
    public List<RecordedOperation> Operations { get; } = [];

    /// <summary>The entries of the current round.</summary>
    public IReadOnlyList<HistoryEntry> Entries => _entries;

    /// <summary>The entries of the undos, which are a history of their own. Null unless the task has begun to undo its work.</summary>
    public IReadOnlyList<HistoryEntry>? UndoEntries { get; }

    /// <summary>The work with an undo, as it was when this was first read.</summary>
    public UndoLog UndoLog => field ??= new UndoLog(this);

    public Dictionary<string, byte[]?> Values { get; }

    public int NextRow { get; }

    /// <summary>Whether a retry continues the task, so that no row can follow.</summary>
    public bool IsClosed { get; init; }

    /// <summary>The defaults with which the task has begun. Empty if it has stored nothing, and null if an earlier release has begun it.</summary>
    public string? Defaults { get; init; } = "";

    /// <summary>The round of a task that has started over, or null.</summary>
    public RoundBegun? Round { get; private set; }

    /// <summary>The number of the last attempt of which no entry is missing.</summary>
    public int ClosedAttempt { get; private set; }

    /// <summary>The number of outcomes, including those that no longer count.</summary>
    public int EndCount { get; private set; }

    /// <summary>When an earlier attempt last skipped a step that had stored only its result; 0 if none has.</summary>
    public long LastSkippedAt { get; private set; }

    public bool IsEmpty => NextRow == 0 && Values.Count == 0;

    /// <summary>The beginnings and outcomes that a replay is expected to repeat.</summary>
    public IEnumerable<Mark> Order => _marks.Where(mark =>
        mark.Operation is { IsDropped: false, IsInEndedStep: false, Begun.IsUnordered: false }
        && (mark.End is null || ReferenceEquals(mark.End, mark.Operation.End)));

    /// <summary>Returns the name of the payload for a slot. Each round has its own, so that a late attempt of an earlier round cannot fill them.</summary>
    public string NameOf(string slot) => Round is null ? slot : $"round {Round.Number} {slot}";

    /// <summary>Returns what an operator has decided about a warning: true for --reuse, false for --again, or null.</summary>
    public bool? FindDecision(string code, string subject) => _decisions.TryGetValue($"{code} {subject}", out var reuse) ? reuse : null;

    /// <summary>Decides as --reuse does, but only for this attempt.</summary>
    public void AssumeReuse(string code, string subject) => _decisions.TryAdd($"{code} {subject}", true);

    public bool WasHeldFor(string code, string subject) => _holds.Count > 0 && _holds.Contains($"{code} {subject}");

    /// <summary>Adds an entry that is being stored.</summary>
    public void Add(HistoryEntry entry)
    {
        _entries.Add(entry);
        Apply(entry);
    }

    private RecordedOperation At(int number) => Operations[number - 1];

    private void Apply(HistoryEntry entry)
    {
        switch (entry.KindCase)
        {
            case HistoryEntry.KindOneofCase.Begun:
                Operations.Add(new RecordedOperation(Operations.Count + 1, entry.Begun, entry.Begun.Parent == 0 ? null : At(entry.Begun.Parent)));
                Operations[^1].EndsBefore = EndCount;
                _marks.Add(new Mark(Operations[^1]));
                NoteIfVerdict(Operations[^1]);
                break;
            case HistoryEntry.KindOneofCase.Ended:
                End(At(entry.Ended.Operation), entry.Ended);
                break;
            case HistoryEntry.KindOneofCase.Amended:
                Amend(entry.Amended);
                break;
            case HistoryEntry.KindOneofCase.Order:
                _marks.Clear();
                _marks.AddRange(entry.Order.Marks.Select(number => number > 0 ? new Mark(At(number)) : new Mark(At(-number), At(-number).End)));
                break;
            case HistoryEntry.KindOneofCase.ClosedAttempt:
                ClosedAttempt = entry.ClosedAttempt;
                ExpireDecisions();
                break;
            case HistoryEntry.KindOneofCase.Held:
                _holds.Add(entry.Held);
                break;
            case HistoryEntry.KindOneofCase.Reuse:
                _decisions[_holds.LastOrDefault("")] = entry.Reuse;
                break;
            case HistoryEntry.KindOneofCase.Round:
                Round = entry.Round;
                break;
        }
    }

    private void End(RecordedOperation operation, OperationEnded end)
    {
        operation.End = end;
        operation.EndPosition = ++EndCount;
        operation.CaughtFailure = null;
        LastSkippedAt = Math.Max(LastSkippedAt, end.SkippedAt);
        if (end.Failure is not null) operation.FailedAfter ??= Operations.Count;
        _marks.Add(new Mark(operation, end));
    }

    private void Amend(Amendment amendment)
    {
        foreach (var operation in amendment.Reopened.Select(At)) operation.End = null;
        foreach (var operation in amendment.Guessed.Select(At)) (operation.CaughtFailure, operation.End) = (operation.End, null);
        foreach (var operation in amendment.Restored.Select(At)) (operation.End, operation.CaughtFailure) = (operation.CaughtFailure, null);
        foreach (var operation in amendment.Dropped.Select(At)) operation.IsDropped = true;
    }

    /// <summary>The permission to make a changed call again holds for one attempt only.</summary>
    private void ExpireDecisions()
    {
        foreach (var (warning, reuse) in _decisions)
            if (!reuse && warning.StartsWith(CodeWarnings.CallChangedCode, StringComparison.Ordinal)) _decisions.Remove(warning);
    }
}
