using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace AgentNet.Common;

/// <summary>Sends requests to actors that may not answer, because they move or their node has died.</summary>
internal static class ActorRequests
{
    /// <summary>The maximum size of a command. It must fit into a frame, see node.conf.</summary>
    private const int MaxCommandBytes = (3 << 20) + (768 << 10);

    private static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(20);

    // The timestamp of each singleton's last answer to this node.
    private static readonly ConditionalWeakTable<IActorRef, StrongBox<long>> LastAnswers = [];

    /// <summary>Returns the answer of an actor, or null if it does not answer in time.</summary>
    public static async Task<T?> AskOrNullAsync<T>(this ICanTell actor, object request, TimeSpan timeout, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            return await actor.Ask<T>(request, timeout, cancellationToken);
        }
        catch (AskTimeoutException)
        {
            return null;
        }
    }

    /// <summary>Selects the actor /user/<paramref name="name"/> of a node.</summary>
    public static ActorSelection ActorOn(this ActorSystem system, Member node, string name) =>
        system.ActorSelection(new RootActorPath(node.Address) / "user" / name);

    /// <summary>The path of a local actor has no host.</summary>
    public static Address AddressOf(this Cluster cluster, IActorRef actor) => actor.Path.Address.HasLocalScope ? cluster.SelfAddress : actor.Path.Address;

    /// <summary>
    /// Sends a command to a cluster singleton, and repeats it while the singleton moves. So the command must be safe to repeat. The answer can be a
    /// refusal: most callers use AskSingletonAsync, which throws it.
    /// </summary>
    /// <param name="size">The size of the command in bytes.</param>
    public static async Task<object> SendToSingletonAsync(this IActorRef singleton, IMessage command, int size, CancellationToken cancellationToken)
    {
        NodeWait.Of(singleton).ThrowIfWaiting();
        if (size > MaxCommandBytes)
        {
            throw new AgentNetException(
                "payload-too-large", $"The request has {size} bytes, and the limit for a message between nodes is {MaxCommandBytes}. Shorten its texts.");
        }

        // A node that was removed from the cluster must stop waiting here: it gets no answer any more, and can only end when its requests have ended.
        var systemEnd = ((IInternalActorRef)singleton).Provider.TerminationTask;
        var lastAnswer = LastAnswers.GetOrCreateValue(singleton);
        var started = Stopwatch.GetTimestamp();
        var interval = RepeatInterval;
        var isBehind = false;

        // Only the answer to the newest copy counts: after a refusal of an earlier one, the singleton may still accept it.
        var newest = SendAsync();
        while (true)
        {
            await ((Task)newest).WaitAsync(interval, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            if (newest.IsCompleted && await newest is { } answer) return answer;
            if (newest.IsCompleted || systemEnd.IsCompleted)
            {
                throw new AgentNetException(
                    "coordinator-timeout", "The coordinator does not answer. Repeat the request with the same id. `agentnet doctor` shows what is wrong.");
            }

            // A singleton that answers other requests is busy, and more copies would add to that. A silent one is moving, and may have lost them.
            interval = Stopwatch.GetElapsedTime(lastAnswer.Value) < RepeatInterval / 2 ? interval * 2 : RepeatInterval;
            if (!Interlocked.Exchange(ref isBehind, false)) newest = SendAsync();
        }

        async Task<object?> SendAsync()
        {
            var left = CommandTimeout - Stopwatch.GetElapsedTime(started);
            if (left <= TimeSpan.Zero || await singleton.AskOrNullAsync<object>(command, left, cancellationToken) is not { } answer) return null;

            lastAnswer.Value = Stopwatch.GetTimestamp();
            isBehind = true;
            return answer;
        }
    }
}
