using AgentNet.Durable.Recording;

namespace AgentNet.Durable.Matching;

/// <summary>The equal operations of a method or step. A replay gives them their stored outcomes in the order of their arrival.</summary>
internal sealed class UseSeries
{
    private readonly List<Use> _uses = [];
    private readonly bool _areStoredAlike = true;
    private HashSet<RecordedOperation>? _doubtful;

    // The uses from this index on have got the same from earlier attempts.
    private int _alikeFrom;
    private RecordedOperation? _missingCause;
    private bool _hasMisplacedUse;

    /// <param name="stored">The uses of earlier attempts, oldest first.</param>
    public UseSeries(IReadOnlyList<(RecordedOperation Record, UseResult Result)> stored)
    {
        // A use and all back to its rival form a group, and so do groups that overlap. Earlier uses with the same cause belong to it too: they may
        // have come first only because an await was over at once.
        for (var end = stored.Count; end > 0;)
        {
            var (start, rival, areAlike) = (end - 1, stored[end - 1].Record.Begun.Rival, true);
            for (; start > 0 && rival > 0 && (stored[start - 1].Record.Number >= rival || HasSameCause(start - 1, start)); start--)
            {
                areAlike &= stored[start - 1].Result.IsSame(stored[start].Result);
                if (stored[start - 1].Record.Begun.Rival is > 0 and var earlier) rival = Math.Min(rival, earlier);
            }

            for (var index = start; index < end && !areAlike; index++) (_doubtful ??= []).Add(stored[index].Record);
            _areStoredAlike &= areAlike && (start == 0 || stored[start - 1].Result.IsSame(stored[start].Result));
            end = start;
        }

        IsFromEarlierRelease = stored.Any(use => use.Record.Begun.Build == ProgramBuild.Unknown);

        bool HasSameCause(int one, int other) => stored[one].Record.Begun.Cause == stored[other].Record.Begun.Cause;
    }

    /// <summary>Whether a release that did not store how its uses arrived has begun any.</summary>
    public bool IsFromEarlierRelease { get; }

    /// <summary>Whether a use has got what another build had stored.</summary>
    public bool HasResultOfOtherBuild { get; set; }

    /// <summary>The number of the first use that the newest one could have overtaken; 0 if it follows all.</summary>
    public int Rival => _uses[^1].Rival < _uses.Count - 1 ? _uses[_uses[^1].Rival].Record.Number : 0;

    /// <summary>Notes that the next use comes before the outcome that led to its stored one. That shows nothing if the code leaves out the operation.</summary>
    public void NoteEarlyUse(RecordedOperation cause) => _missingCause = cause;

    /// <summary>Notes that the next use comes from an outcome that followed its stored one.</summary>
    public void NoteLateUse() => _hasMisplacedUse = true;

    /// <summary>Adds a use of this attempt. Returns whether it may have been confused with one that has another result.</summary>
    public bool Add(CodePosition position, RecordedOperation record, UseResult result)
    {
        if (_uses.Count > 0 && !_uses[^1].Result.IsSame(result)) _alikeFrom = _uses.Count;
        _hasMisplacedUse |= _missingCause?.Live is not null;
        var rival = FindRival(position);
        _uses.Add(new Use(position.Number, record, result, rival));
        return rival < _alikeFrom || _doubtful?.Contains(record) == true || (_hasMisplacedUse && (_alikeFrom > 0 || !_areStoredAlike));
    }

    /// <summary>Returns the index of the first use that does not come before this position in every run, or the number of uses.</summary>
    private int FindRival(CodePosition position)
    {
        var first = IndexFrom(position.CauseNumber);
        if (first == _uses.Count) return first;

        foreach (var earlier in position.BackTo(_uses[first].Position))
        {
            if (IndexFrom(earlier.Number) is var own && (own == _uses.Count || _uses[own].Position != earlier.Number)) continue;

            // It follows the last use of its own branch, and all that this one follows.
            return Math.Max(_uses[own].Rival, first) is var inherited && inherited < own ? inherited : own + 1;
        }

        return first;
    }

    /// <summary>Returns the index of the first use at or after a position.</summary>
    private int IndexFrom(long position)
    {
        var (low, high) = (0, _uses.Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_uses[middle].Position < position) low = middle + 1;
            else high = middle;
        }

        return low;
    }

    /// <param name="Rival">An index; its own if it follows all earlier uses.</param>
    private readonly record struct Use(long Position, RecordedOperation Record, UseResult Result, int Rival);
}
