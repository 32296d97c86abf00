using System.Diagnostics;
using AgentNet.Messages;

namespace AgentNet.Common;

/// <summary>Runs a singleton for as long as its <see cref="SingletonSeat"/> keeps asking for that.</summary>
internal sealed class SingletonDeputy(Props singleton) : SingletonHost(singleton)
{
    private static readonly TimeSpan Lease = TimeSpan.FromSeconds(4);

    private IActorRef? _seat;
    private long _askedAt;

    public static string NameOf(string singleton) => $"agentnet-deputy-{singleton}";

    protected override void Deliver(object message)
    {
        switch (message)
        {
            case HostSingleton { IsWanted: true }:
                _seat = Context.Watch(Sender);
                _askedAt = Stopwatch.GetTimestamp();
                Want(true);
                break;
            case HostSingleton:
                if (Sender.Equals(_seat)) Want(false);
                break;
            case Terminated ended:
                if (ended.ActorRef.Equals(_seat)) Want(false);
                break;
            case NodeFitness.Checked:
                if (Stopwatch.GetElapsedTime(_askedAt) > Lease) Want(false);
                break;
            default:
                base.Deliver(message);
                break;
        }
    }
}
