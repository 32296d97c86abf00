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
        var unstoredSleepers = tasks.JustSlept.Reverse().Concat(unstored.All.Where(task => task.AsleepSince > 0)).DistinctBy(task => task.Number).ToDictionary(task => task.Number);
        foreach (var due in found.Due)
            if (IsAsleep(due) && !unstoredSleepers.ContainsKey(due.Number)) tasks.Wake(due.Request.Id, due);
        tasks.Wake(found.Signalled);

        // Those that fell asleep a moment ago are not in the store yet.
        var isNamed = _query.Ids.Concat(_query.BatchIds).ToHashSet();
        foreach (var named in unstoredSleepers.Values.Where(task => isNamed.Contains(task.Request.Id) || isNamed.Contains(task.Request.BatchId)).Concat(found.Named))
            if (IsAsleep(named)) tasks.Recall(named);
        foreach (var (command, answer) in _next)
        {
            if (Decide(command) is not { } reply) continue;
            if (reply is TasksCancelled cancelled) cancelled.HasMore = _query.BatchIds.Count > 0 && found.Named.Count >= SleeperQuery.MaxOfBatches;
            AfterWrite(() => answer(reply));
        }

        _next = [];
        _hasMoreDue = found.Due.Count > 0 && found.Due.Count >= _query.MaxDue;
    }

    private bool IsAsleep(TaskInfo task) => tasks.IsElsewhere(task.Request.Id) && unstored.Find(task.Request.Id) is not { EndedAt: > 0 };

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
        SubmitTasks submission => submission.Tasks.SelectMany(task => task.Dependencies).Where(id => tasks.IsElsewhere(id)
            && (tasks.Find(id) ?? submission.EndedTasks.FirstOrDefault(known => known.Id == id)) is { State: < TaskState.Completed }),
        _ => [],
    };
}
