using AgentNet.Messages;
using Google.Protobuf;

namespace AgentNet.Tasks;

/// <summary>Takes sleeping tasks from the store back into memory: when they are due, and when a command names them.</summary>
public sealed partial class CoordinatorLoop
{
    private const int MaxWokenAtOnce = 1_000;

    private List<(IMessage Command, Action<IMessage> Answer)> _waiting = [];
    private List<(IMessage Command, Action<IMessage> Answer)> _next = [];
    private SleeperQuery _query = new(0, 0, [], []);
    private bool _isStoring;
    private bool _isStoringWaits;
    private bool _isLooking;
    private bool _isTimeToLook;
    private bool _hasMoreDue;

    /// <summary>Looks for due tasks as soon as nothing is being stored.</summary>
    /// <param name="always">Also if no task should be asleep.</param>
    public void LookForSleepers(bool always = false) => _isTimeToLook |= always || tasks.SleeperCount > 0 || _waiting.Count > 0;

    /// <summary>
    /// Returns which tasks to read from the store, or null if there is no need. Nothing is stored meanwhile, so the answer is still valid when it
    /// arrives, except for tasks that are known here.
    /// </summary>
    public SleeperQuery? BeginLooking()
    {
        if (!_isTimeToLook || _isStoring || _isLooking) return null;

        (_isLooking, _isTimeToLook) = (true, false);
        (_next, _waiting) = (_waiting, []);
        return _query = new SleeperQuery(
            tasks.Now,
            Math.Min(MaxWokenAtOnce, tasks.RoomToWake),
            [.. _next.SelectMany(waiting => FindNeeded(waiting.Command)).Distinct()],
            [.. _next.Select(waiting => waiting.Command).OfType<CancelTasks>().Select(cancel => cancel.BatchId).Where(id => id != "").Distinct()]);
    }

    /// <param name="found">Null if the store could not be read. It is read again after a while.</param>
    public void FinishLooking(Sleepers? found)
    {
        _isLooking = false;
        if (found is null)
        {
            _waiting.InsertRange(0, _next);
            return;
        }

        tasks.NoticePause();
        var sleepers = new KnownSleepers(tasks, unstored, found);
        WakeDue(found, sleepers);

        // A task that was in memory when the store was asked may have left since.
        var ids = _next.SelectMany(waiting => FindNeeded(waiting.Command)).ToHashSet();
        var named = sleepers.Unstored.Where(task => ids.Contains(task.Request.Id) || _query.BatchIds.Contains(task.Request.BatchId));
        foreach (var task in named.Concat(found.Named)) tasks.Recall(sleepers.FindTree(task));
        foreach (var (command, answer) in _next)
        {
            if (Decide(command) is not { } reply) continue;
            if (reply is TasksCancelled cancelled) cancelled.HasMore = _query.BatchIds.Count > 0 && found.Named.Count >= SleeperQuery.MaxOfBatches;
            AfterWrite(() => answer(reply));
        }

        _next = [];
        _hasMoreDue = found.Due.Count > 0 && found.Due.Count >= _query.MaxDue;
    }

    private void WakeDue(Sleepers found, KnownSleepers sleepers)
    {
        var hasTrees = false;
        foreach (var due in found.Due.Where(sleepers.IsCurrent))
        {
            if (due.RootNumber == 0)
            {
                tasks.Wake(due.Request.Id, due);
            }
            else if (tasks.RoomToWake > 0)
            {
                tasks.Recall(sleepers.FindTree(due));
                hasTrees = true;
            }
        }

        tasks.Wake(found.Signalled);
        if (hasTrees || found.Due.Any(due => due.Request.Deadline > 0)) tasks.WakeDue();
    }

    private void DecideLater(IMessage command, Action<IMessage> answer)
    {
        _waiting.Add((command, answer));
        _isTimeToLook = true;
    }

    private bool NeedsSleepers(IMessage command) => command is CancelTasks { BatchId: not "" } || FindNeeded(command).Any();

    /// <summary>Returns the ids of tasks that a command needs, and that may be asleep in the store.</summary>
    private IEnumerable<string> FindNeeded(IMessage command) => command switch
    {
        CancelTasks { BatchId: "" } cancel => ((string[])[cancel.TaskId]).Where(tasks.IsElsewhere),
        ChangePriority change => ((string[])[change.TaskId]).Where(tasks.IsElsewhere),
        StartTask start => ((string[])[start.TaskId]).Where(tasks.IsElsewhere),
        AnswerQuestion answer => ((string[])[answer.TaskId]).Where(tasks.IsElsewhere),
        SubmitTasks submission => submission.Tasks.SelectMany(task => task.Dependencies).Where(id => tasks.IsElsewhere(id)
                && (tasks.Find(id) ?? submission.EndedTasks.FirstOrDefault(known => known.Id == id)) is { State: < TaskState.Completed })
            .Concat(submission.Tasks.Select(task => task.ParentId).Where(id => id != "" && tasks.IsElsewhere(id))),
        _ => [],
    };
}
