using AgentNet.Tasks;

namespace AgentNet.Resources;

/// <summary>
/// The claim to a node of a waiting line that smaller tasks overtake. It ends when a task of the line starts. It is not stored: the next coordinator sees
/// the overtaking again.
/// </summary>
/// <param name="example">A task of the line. All of them have the same requirements.</param>
/// <param name="overtakenSince">By the coordinator's monotonic clock, as are all times here.</param>
internal sealed class NodeReservation(WaitingLine line, OpenTask example, long overtakenSince)
{
    // Small tasks have the nodes for at least this long between two reservations of one line.
    private const long Delay = 5_000;
    private const long FirstDuration = 60_000;

    private long _duration = FirstDuration;
    private long _endsAt;
    private (string Node, long Until) _pause;
    private double _lostTurns;

    public OpenTask Example => example;

    /// <summary>The reserved node, or null while there is none.</summary>
    public string? Node { get; private set; }

    public bool IsWanted => line.Reservation == this && !line.IsEmpty;

    public bool IsFor(OpenTask task) => line.Contains(task);

    /// <summary>Whether a task may use the reserved resources. So may the sub-tasks of a task that holds resources, which cannot end without them.</summary>
    public bool Admits(OpenTask task) => IsFor(task) || task.HasAncestorWithNeeds;

    /// <param name="turns">The weight of the waiting tenant, divided by that of the tenant whose task has started.</param>
    public void CountOvertaking(double turns) => _lostTurns += turns;

    public bool MayBegin(string node, long now) =>
        Node is null && now - overtakenSince >= Delay && _lostTurns >= 1 && (node != _pause.Node || now >= _pause.Until);

    public void Begin(string node, long now)
    {
        Node = node;
        _endsAt = now + _duration;
    }

    public bool IsOverdue(long now) => now >= _endsAt;

    /// <summary>
    /// Gives up the node for a while: its running tasks may wait for small ones in a way that the coordinator cannot see, such as a signal. The next
    /// reservation lasts twice as long, since they may also just be slow.
    /// </summary>
    public void GiveUp(long now)
    {
        _pause = (Node!, now + _duration);
        if (IsOverdue(now)) _duration *= 2;
        Node = null;
    }
}
