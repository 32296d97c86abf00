using System.Collections.Concurrent;
using AgentNet.Balancing;
using AgentNet.Messages;
using AgentNet.Registry;
using AgentNet.Sealing;
using AgentNet.Storage;
using AgentNet.Tasks;

namespace AgentNet.Node.Updates;

/// <summary>Stands in for the coordinator during a check. It has the tasks that the journal had at one moment, and changes none of them.</summary>
internal sealed class StoredCoordinator(
    Database database, CoordinatorJournal journal, TaskStore store, AgentRegistry registry, BalancingStrategies strategies, AgentNetOptions options)
{
    private const int MaxReads = 5;

    private readonly ConcurrentDictionary<string, TaskInfo> _replayed = [];
    private Dictionary<string, TaskInfo> _tasks = [];
    private long _lastTurn;

    /// <summary>The tasks that are open, or that the table of tasks does not have yet, by their ids.</summary>
    public IReadOnlyDictionary<string, TaskInfo> Tasks => _tasks;

    /// <summary>Reads the journal, as a coordinator does that takes over.</summary>
    public async Task LoadAsync(CancellationToken cancellationToken)
    {
        // The live coordinator deletes the turns before each new snapshot.
        for (var reads = 0; reads < MaxReads; reads++)
            if (await TryLoadAsync(cancellationToken)) return;

        throw new AgentNetException(UpdateCheck.Failed, "The journal of the coordinator lacks turns, so the open tasks are unknown. Run `agentnet doctor`.");
    }

    /// <summary>Makes a task known during its replay. A sleeping one may leave its table meanwhile.</summary>
    public void Add(TaskInfo task) => _replayed[task.Request.Id] = task;

    public void Remove(TaskInfo task) => _replayed.TryRemove(task.Request.Id, out _);

    public void Receive(object command, Action<object> answer) => answer(command switch
    {
        FindTasks query => Find(query),
        RecordStep => new StepRecorded(),
        MarkTask => new TaskMarked(),
        _ => new Problem(Refusals.Code, Refusals.Explain("submits or changes a task")),
    });

    public void ReceiveAtFeed(object request, Action<object> answer)
    {
        if (request is TaskFeed.WaitForTurns { After: < 0 }) answer(new TaskFeed.TurnsRead([], IsWhole: true, _lastTurn));
    }

    private TasksFound Find(FindTasks query)
    {
        var known = query.Ids.Count == 0
            ? _tasks.Values
            : query.Ids.Select(id => _replayed.GetValueOrDefault(id) ?? _tasks.GetValueOrDefault(id)).OfType<TaskInfo>();
        return TasksFound.Of([.. query.KeepBelow(known).Where(query.Fits)], query);
    }

    private async Task<bool> TryLoadAsync(CancellationToken cancellationToken)
    {
        const string Id = CoordinatorJournal.PersistenceId;
        var queue = new TaskQueue(() => registry.View, options.Tasks, strategies, TimeProvider.System, Random.Shared, options.Tenants) { Caps = options.Caps };
        var loop = new CoordinatorLoop(queue, new UnstoredTasks(await store.GetStoredTurnAsync(cancellationToken)), _ => { });
        var snapshots = await database.ReadRowsAsync(
            $"SELECT sequence_number, snapshot FROM snapshot WHERE persistence_id = {Id} ORDER BY sequence_number DESC LIMIT 1",
            row => (Turn: row.GetInt64(0), Content: (byte[])row.GetValue(1)));
        var turn = snapshots.FirstOrDefault().Turn;
        if (snapshots is [var newest]) loop.Restore(TextSeal.Open(CoordinatorSnapshot.Parser.ParseFrom(newest.Content)));

        var (snapshotTurn, hasGap) = (turn, false);
        var last = await database.ReadAsync(db =>
            db.ReadValueAsync<long?>($"SELECT MAX(sequence_number) FROM journal WHERE persistence_id = {Id}", cancellationToken));
        await foreach (var page in journal.ReadPagesAsync(turn, last ?? 0, cancellationToken))
        {
            foreach (var (number, content) in page)
            {
                hasGap |= number != turn + 1;
                loop.Replay(Turn.Read(content));
                turn = number;
            }
        }

        // Without a newer snapshot, the gap is one that a failover has left, and the live coordinator has passed it too.
        if ((hasGap || turn < last) && journal.HasSnapshotAfter(snapshotTurn)) return false;

        _tasks = queue.OpenTasks.Select(task => task.Info).Concat(loop.Unstored.All).DistinctBy(task => task.Request.Id).ToDictionary(task => task.Request.Id);
        _lastTurn = turn;
        return true;
    }
}
