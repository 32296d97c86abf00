using AgentNet.Messages;
using Akka.Actor.Setup;

namespace AgentNet.Common;

/// <summary>
/// The state of a node whose store is used by nodes that it cannot join. Its host runs, and it refuses all work until it can take over. It is also a
/// setup of the actor system, where public classes find it without another parameter in their released constructors.
/// </summary>
internal sealed class NodeWait : Setup
{
    public const string Code = "node-waiting";
    public const int RetryAfterSeconds = 2;

    /// <summary>What probes say, which need no key.</summary>
    public const string Status = "The node waits until another instance has stopped, and then takes over.";

    // For actor systems without a node, such as that of test networks.
    private static readonly NodeWait Never = new();

    private volatile Period? _current;

    /// <summary>Whether the program is a web application. Others may be meant to end, and so wait only if their settings say so.</summary>
    public bool IsWebApplication { get; init; }

    /// <summary>Whether this node waits instead of failing. It is set before the node looks for a network.</summary>
    public bool IsAllowed { get; set; }

    /// <summary>A node that this cluster admits gets work at once, before <see cref="End"/> is called.</summary>
    public Cluster? Cluster { get; set; }

    public bool IsWaiting => Reason is not null;

    /// <summary>The answer to every request, or null if the node does not wait.</summary>
    public Problem? Refusal => Reason is { } reason ? new Problem(Code, $"{Status} Nothing was accepted. {reason}") : null;

    public string? Reason => _current is { } wait && Cluster?.SelfMember.Status is null or MemberStatus.Removed ? wait.Reason : null;

    /// <summary>Completes when the node no longer waits.</summary>
    public Task Ended => _current?.End.Task ?? Task.CompletedTask;

    public static NodeWait Of(ActorSystem system) => system.Settings.Setup.Get<NodeWait>().GetOrElse(Never);

    /// <summary>Returns the state of the node from which this actor is reached.</summary>
    public static NodeWait Of(IActorRef actor) => ((IInternalActorRef)actor).Provider.Settings.Setup.Get<NodeWait>().GetOrElse(Never);

    /// <param name="reason">Who uses the store, and what would let this node work beside them.</param>
    public void Begin(string reason) =>
        _current = new Period(reason, _current?.End ?? new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

    /// <returns>False if the node has not waited.</returns>
    public bool End() => Interlocked.Exchange(ref _current, null)?.End.TrySetResult() == true;

    public void ThrowIfWaiting()
    {
        if (Refusal is { } refusal) throw new AgentNetException(refusal);
    }

    private sealed record Period(string Reason, TaskCompletionSource End);
}
