using AgentNet.Agents;
using AgentNet.Registry;
using DeadLetter = Akka.Event.DeadLetter;

namespace AgentNet.Messaging;

/// <summary>The actor /user/agents. Programs that speak Akka send messages to /user/agents/greeter-1 or /user/agents/greeter, on any node.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class AgentDirectory : ReceiveActor, IWithTimers
{
    public const string Name = "agents";

    private RegistryView? _known;

    public AgentDirectory(AgentRegistry registry, MessageClient messages)
    {
        Receive<Update>(_ =>
        {
            if (registry.View == _known) return;

            _known = registry.View;
            var names = _known.Agents.SelectMany(agent => (string[])[agent.Id, agent.Name]).ToHashSet();
            foreach (var child in Context.GetChildren().Where(child => !names.Contains(child.Path.Name))) Context.Stop(child);
            foreach (var name in names.Where(name => Context.Child(name).IsNobody()))
                Context.ActorOf(ForwarderTo(name), name);
        });

        // Akka found no actor at this path. It may be a conversation, or an agent that has just started; if there is none, the sender gets an error.
        var door = new AgentDoor(messages);
        Receive<DeadLetter>(
            letter => letter.Recipient.Path.Parent.Equals(Self.Path), letter => door.Forward(letter.Recipient.Path.Name, letter.Message, letter.Sender, Self));
        Receive<DeadLetter>(_ => { });

        Props ForwarderTo(string agent) => Props.Create(() => new AgentForwarder(agent, messages));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Timers.StartPeriodicTimer("update", new Update(), TimeSpan.Zero, TimeSpan.FromMilliseconds(500));
        Context.System.EventStream.Subscribe(Self, typeof(DeadLetter));
    }

    private sealed record Update;
}
