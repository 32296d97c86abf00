namespace AgentNet.Node.Isolation;

/// <summary>Stands in for an actor, and handles each message on the sender's thread. So no message is ever on its way when the time skips.</summary>
/// <param name="receive">Gets the message and a function that answers it.</param>
internal sealed class InlineActor<TActor>(ActorSystem system, Action<object, Action<object>> receive) : MinimalActorRef, IRequiredActor<TActor>
{
    public override ActorPath Path { get; } = ((ExtendedActorSystem)system).Provider.TempPath();

    public override IActorRefProvider Provider => ((ExtendedActorSystem)system).Provider;

    public IActorRef ActorRef => this;

    public Task<IActorRef> GetAsync(CancellationToken cancellationToken = default) => Task.FromResult(ActorRef);

    protected override void TellInternal(object message, IActorRef sender) => receive(message, answer => sender?.Tell(answer, this));
}
