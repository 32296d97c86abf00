using Akka.Event;

namespace AgentNet.Node;

/// <summary>Logs the dead letters of the application's actors. Akka.NET's own log would spend its ten lines on the node's messages, which are sent again.</summary>
internal sealed class OwnDeadLetters : ReceiveActor
{
    private const int MaxLines = 10;

    private static readonly TimeSpan Period = TimeSpan.FromMinutes(5);

    private DateTimeOffset _periodEnd;
    private int _lines;

    public OwnDeadLetters(TimeProvider clock, ILogger<OwnDeadLetters> logger) => Receive<AllDeadLetters>(letter =>
    {
        if (letter is SuppressedDeadLetter || !IsOfApplication(letter)) return;
        if (clock.GetUtcNow() > _periodEnd) (_periodEnd, _lines) = (clock.GetUtcNow() + Period, 0);
        if (++_lines > MaxLines) return;

        logger.LogInformation(
            "The message {Type} to {Recipient} was not {Outcome}.",
            letter.Message.GetType().Name, letter.Recipient.Path, letter is UnhandledMessage ? "handled" : "delivered");
    });

    protected override void PreStart() => Context.System.EventStream.Subscribe(Self, typeof(AllDeadLetters));

    private static bool IsOfApplication(AllDeadLetters letter) =>
        letter.Recipient.Path.Elements is not ["user", Messaging.AgentDirectory.Name, ..]
        && letter.Message.GetType().Assembly.GetName().Name?.Split('.')[0] is not ("Akka" or "AgentNet");
}
