using AgentNet.Messages;
using Akka.Event;

namespace AgentNet.Common;

/// <summary>
/// What Akka.NET runs on the oldest node, which it gives up only by leaving the cluster. While that node is unfit, the singleton itself runs at a
/// <see cref="SingletonDeputy"/> of another node, and this actor forwards its messages. The two may overlap for a moment, as in a failover.
/// </summary>
internal sealed class SingletonSeat(string name, Props singleton) : SingletonHost(singleton)
{
    private readonly NodeFitness _fitness = NodeFitness.Of(Context.System);
    private (Member Node, ActorSelection Actor)? _deputy;

    protected override void PreStart()
    {
        base.PreStart();
        Place();
    }

    protected override void PostStop() => _deputy?.Actor.Tell(new HostSingleton());

    protected override void Deliver(object message)
    {
        if (message is NodeFitness.Checked) Place();
        else if (_deputy is { } deputy) deputy.Actor.Tell(message, Sender);
        else base.Deliver(message);
    }

    private void Place()
    {
        var chosen = _fitness.Own.IsUnfit ? _fitness.View.FindDeputy(_fitness.Self) : null;
        var node = chosen is null || chosen == _fitness.Self
            ? null
            : _fitness.Cluster!.State.Members.FirstOrDefault(member => NodeId.Of(member.UniqueAddress) == chosen);
        if (!Equals(node, _deputy?.Node))
        {
            Context.GetLogger().Info("The singleton '{0}' moves to {1}.", name, node is null ? "this node" : NodeId.NameOf(node));
            _deputy?.Actor.Tell(new HostSingleton());
            _deputy = node is null ? null : (node, Context.System.ActorOn(node, SingletonDeputy.NameOf(name)));
        }

        Want(_deputy is null);
        _deputy?.Actor.Tell(new HostSingleton { IsWanted = true });
    }
}
