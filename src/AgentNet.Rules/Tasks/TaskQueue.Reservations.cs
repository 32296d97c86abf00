using AgentNet.Resources;
using AgentNet.Tenants;

namespace AgentNet.Tasks;

/// <summary>Reserves a node for tasks with large needs, if smaller tasks keep taking each part of it that becomes free.</summary>
public sealed partial class TaskQueue
{
    // Comparing a start with all waiting lines is expensive, so it is done once for each kind of start between two checks.
    private readonly HashSet<(string Node, string Tenant, string Capability, string Needs)> _comparedStarts = [];

    private FairShares ReservationShares => field ??= new(_limits);

    /// <summary>Called before a task with needs starts, since that task may take the last place of a limit which it shares with the overtaken ones.</summary>
    private void ReserveForOvertaken(OpenTask starting, string node)
    {
        if (Waiting.Count == 0 || starting.HasAncestorWithNeeds || _agents.Resources.IsReserved(node)) return;
        if (!_comparedStarts.Add((node, starting.Tenant, starting.Request.Capability, string.Join(',', starting.Needs)))) return;

        var now = Uptime;
        var due = new List<(NodeReservation Reservation, OpenTask Task)>();
        foreach (var line in Waiting.LinesWithNeeds)
        {
            if (line.FindNext()?.MostUrgent is not { } task || !Overtakes(starting, task) || _agents.Resources.HasRoom(task, node)) continue;
            if (_limits.IsFull(task) || !CouldRunOn(task, node)) continue;

            var reservation = line.Reservation ??= new(line, task, now);
            reservation.CountOvertaking((double)_limits.WeightOf(task.Tenant) / _limits.WeightOf(starting.Tenant));
            if (reservation.MayBegin(node, now)) due.Add((reservation, task));
        }

        if (due.Count == 0) return;

        var first = due.MinBy(one => (ReservationShares.Of(one.Task.Tenant), one.Task.Rank, one.Task.Info.Number));
        ReservationShares.Count(first.Task.Tenant);
        first.Reservation.Begin(node, now);
        _agents.Resources.Reservations[node] = first.Reservation;
    }

    /// <summary>Whether a task competes for a resource with a waiting one, and is not ahead of it by its age and priority.</summary>
    private bool Overtakes(OpenTask starting, OpenTask waiting)
    {
        if (!starting.Needs.Any(need => ResourceAmount.Find(waiting.Needs, need.Name) > 0)) return false;

        // Ranks do not serve: the sub-tasks of an old parent, which may never end, all have its rank.
        var headStart = (starting.Priority - waiting.Priority) * (long)options.PriorityStep.TotalMilliseconds;
        return starting.Tenant != waiting.Tenant || starting.Info.SubmittedAt - headStart > waiting.Info.SubmittedAt;
    }

    private bool CouldRunOn(OpenTask task, string node) => _agents.CouldRunOn(task, node) && Versions.FindMissing(task) is null;

    /// <summary>Ends reservations that do not help. Called after waiting tasks were served, so a task that has room by now waits for something else.</summary>
    private void CheckReservations()
    {
        _comparedStarts.Clear();
        var (resources, now) = (_agents.Resources, Uptime);
        if (resources.Reservations.Count == 0) return;

        foreach (var (node, reservation) in resources.Reservations)
        {
            var task = reservation.Example;
            if (reservation.IsWanted && !reservation.IsOverdue(now) && CouldRunOn(task, node) && !resources.HasFree(task, node)) continue;

            reservation.GiveUp(now);
            resources.Reservations.Remove(node);
        }
    }
}
