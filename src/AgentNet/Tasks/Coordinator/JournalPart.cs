using System.Numerics;
using System.Runtime.InteropServices;
using AgentNet.Agents;
using AgentNet.Costs;
using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>Consecutive turns of the journal, or a snapshot, with a hash of each task, conversation and person that they mention.</summary>
internal sealed class JournalPart(long firstTurn)
{
    private const int MaxTurns = 128;
    private const int MaxBytes = 256 << 10;

    private readonly List<int> _hashes = [];
    private int _turns;
    private long _lastTurn;
    private long _events;
    private long _bytes;

    public long FirstTurn => firstTurn;

    public bool IsSnapshot { get; private init; }

    public bool IsFull => _turns >= MaxTurns || _bytes >= MaxBytes;

    /// <summary>Returns a hash that is the same in every process and release, since it is stored.</summary>
    public static int Hash(string name)
    {
        var hash = uint.MaxValue;
        foreach (ushort character in name) hash = BitOperations.Crc32C(hash, character);
        return (int)hash;
    }

    public static JournalPart Of(long turn, CoordinatorSnapshot snapshot)
    {
        var part = new JournalPart(turn) { IsSnapshot = true, _lastTurn = turn };
        foreach (var task in snapshot.OpenTasks.Concat(snapshot.UnstoredTasks.Select(unstored => unstored.Task))) part.Mention(task.Request, task.Origin);
        foreach (var recent in snapshot.RecentTurns) part.Mention(recent);
        foreach (var id in SnapshotCosts.FindTaskIds(snapshot).Concat(snapshot.Totals.Warnings.Select(warning => warning.TaskId))) part.Mention(id);
        return part;
    }

    public void Add(Turn turn)
    {
        _lastTurn = turn.Sequence;
        _turns++;
        _events += turn.Events.Count;
        _bytes += turn.Size;
        Mention(turn);
    }

    /// <summary>Returns the values in the order of the columns of the table "journal_index".</summary>
    public object[] ToRow() =>
        [IsSnapshot ? 1L : 0L, _lastTurn, firstTurn, _events, _bytes, MemoryMarshal.AsBytes(_hashes.Distinct().ToArray().AsSpan()).ToArray()];

    private void Mention(Turn turn)
    {
        for (var index = 0; index < turn.Events.Count; index++)
        {
            var happened = turn.Events[index];
            if (happened.Submitted is { } request) Mention(request, happened.Origin);
            else if (happened.Woken?.Task is { } task) Mention(task.Request, task.Origin);
            else Mention(happened.TaskId);

            // The turn that has submitted the task may be deleted.
            if (happened.Ended is { } ended && AgentId.IsConversation(ended.AgentId)) Mention(ended.AgentId);
        }
    }

    private void Mention(TaskRequest request, WorkOrigin? origin)
    {
        Mention(request.Id);
        Mention(request.ParentId);
        Mention(request.Person == "" ? origin?.Person ?? "" : request.Person);
        if (AgentId.IsConversation(request.Agent)) Mention(request.Agent);
    }

    private void Mention(string name)
    {
        if (name != "") _hashes.Add(Hash(name));
    }
}
