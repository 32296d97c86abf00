using System.Threading.Channels;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tasks.Store;

namespace AgentNet.AI.Exchanges.Streaming;

/// <summary>
/// Gets the pieces of the answers that are read on this node. It asks all nodes, since the coordinator learns only after the first words where a
/// conversation runs.
/// </summary>
internal sealed class AnswerReceiver : ReceiveActor, IWithTimers
{
    public const string Name = "answer-receiver";

    /// <summary>How often it asks again, for nodes that are new or have missed the request.</summary>
    public static readonly TimeSpan FollowInterval = TimeSpan.FromSeconds(10);

    // A reader that is further behind continues with the stored parts.
    private const int MaxUnread = 1000;

    private readonly Dictionary<long, List<Channel<object>>> _readers = [];
    private readonly HashSet<long> _new = [];

    public AnswerReceiver()
    {
        Receive<Join>(join =>
        {
            if (!_readers.TryGetValue(join.TaskNumber, out var readers)) _readers[join.TaskNumber] = readers = [];
            readers.Add(join.Reader);
            if (_new.Count == 0) Self.Tell(new FollowNew());
            _new.Add(join.TaskNumber);
        });
        Receive<Leave>(leave =>
        {
            if (_readers.TryGetValue(leave.TaskNumber, out var readers) && readers.Remove(leave.Reader) && readers.Count == 0)
                _readers.Remove(leave.TaskNumber);
        });
        Receive<FollowNew>(_ =>
        {
            Follow(_new);
            _new.Clear();
        });
        Receive<FollowAll>(_ => Follow(_readers.Keys));
        Receive<AnswerPieces>(received =>
        {
            foreach (var piece in received.Pieces) Deliver(piece);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <summary>Selects the <see cref="AnswerSender"/> of each node that can answer.</summary>
    public static IEnumerable<ActorSelection> FindSenders(ActorSystem system)
    {
        var cluster = Cluster.Get(system).State;
        return cluster.Members.Except(cluster.Unreachable).Select(member => system.ActorOn(member, AnswerSender.Name));
    }

    protected override void PreStart() => Timers.StartPeriodicTimer("follow", new FollowAll(), FollowInterval);

    private void Follow(IReadOnlyCollection<long> tasks)
    {
        if (tasks.Count == 0) return;

        var follow = new FollowAnswers { TaskNumbers = { tasks } };
        foreach (var sender in FindSenders(Context.System)) sender.Tell(follow, Self);
    }

    private void Deliver(AnswerPiece piece)
    {
        if (!_readers.TryGetValue(piece.TaskNumber, out var readers)) return;

        var part = AnswerPart.Of(piece);
        foreach (var reader in readers)
            if (reader.Reader.Count < MaxUnread) reader.Writer.TryWrite(part);
    }

    public sealed record Join(long TaskNumber, Channel<object> Reader);
    public sealed record Leave(long TaskNumber, Channel<object> Reader);
    private sealed record FollowNew;
    private sealed record FollowAll;
}
