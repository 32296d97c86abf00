using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using AgentNet.Common;
using AgentNet.Messages;

namespace AgentNet.AI.Exchanges.Streaming;

/// <summary>
/// Carries each token from its writer to its readers on any node, without the coordinator and the store. Pieces can be lost: the stored parts and the
/// transcript have the same text. A test network has only those.
/// </summary>
internal sealed class LiveAnswers([OfNode] ActorSystem system)
{
    private static readonly TimeSpan NodeTimeout = TimeSpan.FromSeconds(3);

    // On a busy node, an actor would fall behind if each token were a message.
    private readonly Channel<AnswerSender.Change> _changes = Channel.CreateUnbounded<AnswerSender.Change>();

    public bool IsAvailable => Receiver is not null;

    public ChannelReader<AnswerSender.Change> Changes => _changes.Reader;

    /// <summary>The numbers of the tasks whose pieces some node has asked for.</summary>
    public ConcurrentDictionary<long, bool> Followed { get; } = [];

    private IActorRef? Receiver => field ??= ActorRegistry.For(system).TryGet<AnswerReceiver>(out var actor) ? actor : null;

    public void Write(long taskNumber, AnswerPart part) => Add(new(taskNumber, part.Writer, part));

    public void Close(long taskNumber, long writer) => Add(new(taskNumber, writer, Part: null));

    /// <summary>Returns each <see cref="TaskEvent"/> up to the task's end, and between them each <see cref="AnswerPart"/> as it arrives.</summary>
    public IAsyncEnumerable<object> AddTo(IAsyncEnumerable<TaskEvent> events, TaskInfo task, string storedId, CancellationToken cancellationToken) =>
        Receiver is { } receiver ? MergeAsync(receiver, events, task, storedId, cancellationToken) : events;

    /// <summary>Asks a node for its pieces of a task that is being read, since an attempt has begun there.</summary>
    public void Locate(long taskNumber, string node) => Receiver?.Tell(new AnswerReceiver.Located(taskNumber, node), ActorRefs.NoSender);

    /// <summary>Returns the unfinished messages of the attempts that still write an answer.</summary>
    public async Task<IEnumerable<AnswerPart>> FindDraftsAsync(long taskNumber, CancellationToken cancellationToken)
    {
        if (!IsAvailable) return [];

        // Only a stopped answer needs this, and its attempt may have been stopped before the coordinator knew its node.
        var cluster = Cluster.Get(system).State;
        var answers = await Task.WhenAll(cluster.Members.Except(cluster.Unreachable).Select(member => system.ActorOn(member, AnswerSender.Name)
            .AskOrNullAsync<AnswerPieces>(new GetAnswerDraft { TaskNumber = taskNumber }, NodeTimeout, cancellationToken)));
        return answers.SelectMany(answer => answer?.Pieces ?? []).Select(AnswerPart.Of);
    }

    private static async IAsyncEnumerable<object> MergeAsync(
        IActorRef receiver, IAsyncEnumerable<TaskEvent> events, TaskInfo task, string storedId, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var arrivals = Channel.CreateUnbounded<object>();
        receiver.Tell(new AnswerReceiver.Join(task.Number, task.Attempts.LastOrDefault()?.Node, arrivals), ActorRefs.NoSender);
        var copying = CopyAsync(events, storedId, arrivals.Writer, end.Token);
        try
        {
            await foreach (var arrival in arrivals.Reader.ReadAllAsync(cancellationToken))
                yield return arrival is AnswerPart part ? JoinWaiting(part, arrivals.Reader) : arrival;
        }
        finally
        {
            receiver.Tell(new AnswerReceiver.Leave(task.Number, arrivals), ActorRefs.NoSender);
            await end.CancelAsync();
            await copying;
        }
    }

    private static async Task CopyAsync(IAsyncEnumerable<TaskEvent> events, string storedId, ChannelWriter<object> arrivals, CancellationToken stop)
    {
        try
        {
            await foreach (var happened in events.WithCancellation(stop))
            {
                arrivals.TryWrite(happened);

                // Cancelling the wait for a further event would cost each answer several exceptions.
                if (happened.Ended is not null && happened.TaskId == storedId) break;
            }

            arrivals.Complete();
        }
        catch (Exception error)
        {
            arrivals.Complete(error);
        }
    }

    /// <summary>A reader that is behind catches up with fewer and longer pieces.</summary>
    private static AnswerPart JoinWaiting(AnswerPart part, ChannelReader<object> arrivals)
    {
        while (arrivals.TryPeek(out var next) && next is AnswerPart following && part.TryJoin(following) is { } joined && arrivals.TryRead(out _))
            part = joined;
        return part;
    }

    private void Add(AnswerSender.Change change)
    {
        if (IsAvailable) _changes.Writer.TryWrite(change);
    }
}
