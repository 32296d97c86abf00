using System.Threading.Channels;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tasks.Store;

namespace AgentNet.AI.Exchanges.Streaming;

/// <summary>Gets the pieces of the answers that are read on this node. It asks this node at once, and another one when an attempt has begun there.</summary>
internal sealed class AnswerReceiver : ReceiveActor, IWithTimers
{
    public const string Name = "answer-receiver";

    /// <summary>How often it asks again, for nodes that have missed the request.</summary>
    public static readonly TimeSpan FollowInterval = TimeSpan.FromSeconds(10);

    // A reader that is further behind continues with the stored parts.
    private const int MaxUnread = 1000;

    private readonly Cluster _cluster = Cluster.Get(Context.System);
    private readonly string _self;
    private readonly Dictionary<long, Answer> _answers = [];
    private readonly Dictionary<string, FollowAnswers> _unsent = [];
    private readonly Dictionary<string, ActorSelection> _senders = [];

    public AnswerReceiver()
    {
        _self = NodeId.Of(_cluster.SelfUniqueAddress);
        Receive<Join>(join =>
        {
            if (!_answers.TryGetValue(join.TaskNumber, out var answer)) _answers[join.TaskNumber] = answer = new([], [_self]);
            answer.Readers.Add(join.Reader);
            if (!string.IsNullOrEmpty(join.Node)) answer.Nodes.Add(join.Node);

            // The new reader needs the text so far.
            foreach (var node in answer.Nodes) Follow(join.TaskNumber, node);
        });
        Receive<Located>(located =>
        {
            if (_answers.GetValueOrDefault(located.TaskNumber)?.Nodes.Add(located.Node) == true) Follow(located.TaskNumber, located.Node);
        });
        Receive<Leave>(leave =>
        {
            if (_answers.GetValueOrDefault(leave.TaskNumber)?.Readers is { } readers && readers.Remove(leave.Reader) && readers.Count == 0)
                _answers.Remove(leave.TaskNumber);
        });
        Receive<FollowAll>(_ =>
        {
            _senders.Clear();
            foreach (var (task, answer) in _answers)
                foreach (var node in answer.Nodes) Follow(task, node);
        });
        Receive<Flush>(_ =>
        {
            foreach (var (node, follow) in _unsent) FindSender(node)?.Tell(follow, Self);
            _unsent.Clear();
        });
        Receive<AnswerPieces>(received =>
        {
            foreach (var piece in received.Pieces) Deliver(piece);
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer("follow", new FollowAll(), FollowInterval);

    private void Follow(long task, string node)
    {
        if (_unsent.Count == 0) Self.Tell(new Flush());
        if (!_unsent.TryGetValue(node, out var follow)) _unsent[node] = follow = new();
        follow.TaskNumbers.Add(task);
    }

    /// <summary>Null for a worker, and for a node that is gone or cannot be reached.</summary>
    private ActorSelection? FindSender(string node)
    {
        if (_senders.TryGetValue(node, out var known)) return known;

        var member = _cluster.State.Members.Except(_cluster.State.Unreachable).FirstOrDefault(member => NodeId.Of(member.UniqueAddress) == node);
        return member is null ? null : _senders[node] = Context.System.ActorOn(member, AnswerSender.Name);
    }

    private void Deliver(AnswerPiece piece)
    {
        if (!_answers.TryGetValue(piece.TaskNumber, out var answer)) return;

        var part = AnswerPart.Of(piece);
        foreach (var reader in answer.Readers)
            if (reader.Reader.Count < MaxUnread) reader.Writer.TryWrite(part);
    }

    /// <param name="Node">The node of the task's newest attempt, if it is known.</param>
    public sealed record Join(long TaskNumber, string? Node, Channel<object> Reader);

    public sealed record Located(long TaskNumber, string Node);

    public sealed record Leave(long TaskNumber, Channel<object> Reader);

    private sealed record Answer(List<Channel<object>> Readers, HashSet<string> Nodes);

    private sealed record Flush;

    private sealed record FollowAll;
}
