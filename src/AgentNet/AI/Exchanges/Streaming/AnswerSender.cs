using System.Threading.Channels;
using AgentNet.Messages;
using AgentNet.Wire;

namespace AgentNet.AI.Exchanges.Streaming;

/// <summary>Keeps the drafts that this node writes, and sends their pieces to the nodes that follow them. Pieces of the same moment share a message.</summary>
internal sealed class AnswerSender : ReceiveActor, IWithTimers
{
    public const string Name = "answer-sender";

    // Longer pieces might not fit a frame. Readers get them from the stored parts.
    public const int MaxPieceLength = 256 << 10;

    private static readonly TimeSpan FollowTime = 3 * AnswerReceiver.FollowInterval;

    private readonly Dictionary<long, LatestDraft> _drafts = [];
    private readonly Dictionary<long, Dictionary<IActorRef, long>> _followers = [];
    private readonly Dictionary<IActorRef, List<AnswerPiece>> _unsent = [];
    private readonly LiveAnswers _live;

    public AnswerSender(LiveAnswers live)
    {
        _live = live;
        live.Followed.Clear();
        Receive<ReadChanges>(_ =>
        {
            ApplyChanges();
            WaitForChanges();
        });
        Receive<FollowAnswers>(follow =>
        {
            foreach (var task in follow.TaskNumbers) Follow(task, Sender);
            Flush();
        });
        Receive<GetAnswerDraft>(wanted =>
        {
            ApplyChanges();
            Sender.Tell(FindDraft(wanted.TaskNumber) is { } draft && Fits(draft) ? new AnswerPieces { Pieces = { draft } } : new AnswerPieces());
        });
        Receive<Expire>(_ => ForgetSilentFollowers());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Timers.StartPeriodicTimer("expire", new Expire(), AnswerReceiver.FollowInterval);
        WaitForChanges();
    }

    private static bool Fits(AnswerPiece piece) => piece.Reasoning.Length + piece.Text.Length <= MaxPieceLength;

    private void WaitForChanges() => _live.Changes.WaitToReadAsync().AsTask().PipeTo(Self, success: _ => new ReadChanges());

    private void ApplyChanges()
    {
        for (var left = _live.Changes.Count; left > 0 && _live.Changes.TryRead(out var change); left--)
        {
            if (change.Part is { } part) Write(change.TaskNumber, part);
            else if (_drafts.GetValueOrDefault(change.TaskNumber)?.Writer <= change.Writer) _drafts.Remove(change.TaskNumber);
        }

        Flush();
    }

    private void Write(long task, AnswerPart part)
    {
        if (!_drafts.TryGetValue(task, out var draft)) _drafts[task] = draft = new();
        draft.Add(part);
        if (!_followers.TryGetValue(task, out var followers)) return;

        var piece = part.ToPiece(task);
        foreach (var follower in followers.Keys) Send(piece, follower);
    }

    /// <summary>The answer may begin later. If the follower is this node, it may also begin on another one.</summary>
    private void Follow(long task, IActorRef follower)
    {
        if (!_followers.TryGetValue(task, out var followers)) _followers[task] = followers = [];
        _live.Followed[task] = true;
        followers[follower] = Environment.TickCount64 + (long)FollowTime.TotalMilliseconds;
        if (FindDraft(task) is { } draft) Send(draft, follower);
    }

    private AnswerPiece? FindDraft(long task) => _drafts.GetValueOrDefault(task)?.ToPart().ToPiece(task);

    private void Send(AnswerPiece piece, IActorRef follower)
    {
        if (!Fits(piece)) return;
        if (!_unsent.TryGetValue(follower, out var pieces)) _unsent[follower] = pieces = [];
        pieces.Add(piece);
    }

    private void Flush()
    {
        foreach (var (follower, pieces) in _unsent)
            foreach (var together in Frame.Divide(pieces)) follower.Tell(new AnswerPieces { Pieces = { together } });
        _unsent.Clear();
    }

    private void ForgetSilentFollowers()
    {
        foreach (var (task, followers) in _followers)
        {
            foreach (var (follower, until) in followers)
                if (until < Environment.TickCount64) followers.Remove(follower);
            if (followers.Count == 0 && _followers.Remove(task)) _live.Followed.TryRemove(task, out _);
        }
    }

    /// <param name="Part">Null if the writer has ended.</param>
    public readonly record struct Change(long TaskNumber, long Writer, AnswerPart? Part);

    private sealed record ReadChanges;
    private sealed record Expire;
}
