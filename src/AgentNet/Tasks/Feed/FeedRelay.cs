using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Wire;

namespace AgentNet.Tasks.Feed;

/// <summary>Sends other nodes the results and events that they wait for, from this node's feed. See <see cref="RelayChooser"/>.</summary>
internal sealed class FeedRelay : ReceiveActor
{
    public const string Name = "feed-relay";

    /// <summary>A request for turns gets an empty answer after this time, so that a lost message delays its stream only briefly.</summary>
    public static readonly TimeSpan MaxTurnWait = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan MaxResultWait = TimeSpan.FromMinutes(1);

    private readonly HashSet<(IActorRef Node, string TaskId)> _awaited = [];
    private readonly Gatherer<Result> _found;
    private readonly TaskResults _results;

    public FeedRelay(IRequiredActor<TaskFeed> feed, TaskResults results)
    {
        var self = Self;
        _results = results;
        _found = new(found => self.Tell(found));

        Receive<AwaitTurns>(request => { _ = AnswerAsync(feed.ActorRef, request, Sender); });
        Receive<AwaitResults>(request =>
        {
            foreach (var id in request.TaskIds)
                if (_awaited.Add((Sender, id))) _ = WaitForResultAsync(Sender, id);
        });
        Receive<List<Result>>(found =>
        {
            foreach (var (node, end) in found) _awaited.Remove((node, end.TaskId));
            foreach (var ends in found.GroupBy(result => result.Node, result => result.End))
                foreach (var some in Frame.Divide(ends.ToList())) ends.Key.Tell(new ResultsRelayed { Ends = { some } });
        });
    }

    private async Task WaitForResultAsync(IActorRef node, string taskId) =>
        _found.Add(new Result(node, new TaskEvent { TaskId = taskId, Ended = await _results.WaitAsync(taskId, MaxResultWait, CancellationToken.None) }));

    private static async Task AnswerAsync(IActorRef feed, AwaitTurns request, IActorRef reader)
    {
        var wait = new TaskFeed.WaitForTurns(request.After, MaxTurnWait) { TaskIds = request.AllTasks ? null : request.TaskIds.ToHashSet() };
        var read = await feed.Ask<TaskFeed.TurnsRead>(wait, 2 * MaxTurnWait);
        var tree = request.AllTasks ? null : new TaskTree(request.TaskIds);
        var excerpts = read.Turns.Select(turn => ToExcerpt(turn, tree)).Where(excerpt => excerpt.Events.Count > 0).ToList();
        var first = Frame.Divide(excerpts).FirstOrDefault([]);
        reader.Tell(new TurnsRelayed { Turns = { first }, IsWhole = read.IsWhole, Last = first.Count < excerpts.Count ? first[^1].Sequence : read.Last });
    }

    private static TurnExcerpt ToExcerpt(Turn turn, TaskTree? tree)
    {
        var excerpt = new TurnExcerpt { Sequence = turn.Sequence };
        foreach (var (index, happened) in turn.Events.Index())
        {
            var isWanted = tree is null || tree.Contains(happened) || (happened.Receiver is { } receiver && tree.Contains(receiver));
            if (!isWanted) continue;

            excerpt.Events.Add(happened);
            excerpt.Indexes.Add(index);
        }

        return excerpt;
    }

    private sealed record Result(IActorRef Node, TaskEvent End);
}
