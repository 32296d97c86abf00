using AgentNet.People;

namespace AgentNet.Tasks.People;

/// <summary>The approvals that one call needs, and those that it has got. Null stands for clients with keys.</summary>
internal sealed class Demands
{
    public const string Key = "key";

    private readonly List<Addressee?> _met = [];
    private readonly List<string> _approvedBy = [];
    private Queue<Addressee?> _open = [];

    public bool IsOpen => _open.Count > 0;

    public Addressee? Next => _open.Peek();

    /// <summary>The number of times that a person has said yes.</summary>
    public int YesCount { get; private set; }

    public IReadOnlyList<string> ApprovedBy => _approvedBy;

    /// <summary>The demands that are met, without their time limits. A yes of a fallback counts for the original addressee.</summary>
    public Addressee?[] Met => [.. _met.Select(met => met?.WithoutLimit())];

    /// <summary>Replaces the open demands by those of these that are not met.</summary>
    public void Require(IReadOnlyList<Addressee?> wanted)
    {
        // A key may have given an approval that came before four eyes were demanded, so its role approves again.
        var again = wanted.Any(one => one is { NeedsFourEyes: true }) ? _met.FindAll(met => met is { IsPerson: false, NeedsFourEyes: false }) : [];
        if (again is not []) _approvedBy.Clear();
        _met.RemoveAll(again.Contains);
        _open = new Queue<Addressee?>(Addressee.Reduce([.. again, .. wanted], [.. _met]).SelectMany(Addressee.Split));
    }

    /// <summary>Does the same after the last yes. An approval holds under the terms with which it was asked.</summary>
    public void RequireAgain(IReadOnlyList<Addressee?> wanted)
    {
        for (var index = 0; index < _met.Count; index++) _met[index] = _met[index]?.WithoutLimit();
        Require(wanted);
    }

    /// <summary>Notes the approval of the <see cref="Next"/> demand.</summary>
    public void NoteYes(Answer answer) => NoteYes(_open.Dequeue(), answer);

    public void NoteYes(Addressee? addressee, Answer answer)
    {
        _met.Add(addressee);
        YesCount++;
        if (answer.By is { } by) _approvedBy.Add(by);
    }

    public ApprovalCall Describe(string tool, JsonElement arguments) => new(tool, arguments, [.. _met.Concat(_open).Select(to => to?.ToString() ?? Key)]);
}
