using System.Security.Cryptography;
using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Telemetry;

namespace AgentNet.Messaging;

/// <summary>Records the messages that no agent took, as far as this node knows of them, and puts them into the store.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class DeadLetters : ReceiveActor, IWithTimers
{
    public const string Name = "dead-letters";

    // They travel in one message, which must fit a frame, see node.conf.
    private const int MaxBytes = 2 << 20;
    private const int IdBytes = 5;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly Queue<DeadLetter> _letters = [];
    private readonly List<(IActorRef Client, DeadLetter? Newest)> _readers = [];
    private readonly DeadLetterStore _store;
    private int _bytes;
    private bool _isStoring;

    public DeadLetters(DeadLetterStore store, PayloadStore payloads, AgentNetOptions options, AgentNetMetrics metrics, TimeProvider clock, ILogger<DeadLetters> logger)
    {
        _store = store;
        Receive<DeadLetter>(letter =>
        {
            var (message, reason) = (letter.Message, letter.Reason);
            logger.LogWarning("No agent took message '{Type}' from '{Sender}' to '{AgentId}' ({Code}): {Reason}", message.Type, message.Sender, message.AgentId, reason.Code, reason.Message);
            metrics.MessageDied(reason);
            (letter.At, letter.Node) = (clock.GetUtcNow().ToUnixTimeMilliseconds(), options.Name);
            letter.Id = message.DeadLetterId != "" ? message.DeadLetterId : Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(IdBytes));
            letter.Message = new AgentMessage(message) { Content = payloads.Seal(letter.Id, message.Content) };
            _letters.Enqueue(letter);
            _bytes += letter.CalculateSize();
            while (_bytes > MaxBytes) _bytes -= _letters.Dequeue().CalculateSize();
            StoreNext();
        });
        Receive<Stored>(stored =>
        {
            _isStoring = false;
            foreach (var letter in stored.Letters) letter.IsStored = true;
            Answer();
            StoreNext();
        });
        Receive<Status.Failure>(failure =>
        {
            logger.LogWarning("Dead letters cannot be stored, and are lost if this node stops. Trying again in {Delay}: {Problem}", RetryDelay, failure.Cause.Message);
            Timers.StartSingleTimer(nameof(Retry), new Retry(), RetryDelay);
            Answer();
        });
        Receive<Retry>(_ =>
        {
            _isStoring = false;
            StoreNext();
        });
        Receive<GetDeadLetters>(_ =>
        {
            _readers.Add((Sender, _letters.LastOrDefault()));
            Answer();
        });
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private void StoreNext()
    {
        if (_isStoring || _letters.Where(letter => !letter.IsStored).ToList() is not { Count: > 0 } letters) return;

        _isStoring = true;
        NodeFitness.Of(Context.System).Writers.WatchAsync("dead letters", () => _store.SaveAsync(letters)).PipeTo(Self, success: () => new Stored(letters));
    }

    /// <summary>Readers wait until the store has what they ask for, unless the database is away.</summary>
    private void Answer() => _readers.RemoveAll(reader =>
    {
        if (reader.Newest is { IsStored: false } && !Timers.IsTimerActive(nameof(Retry))) return false;

        reader.Client.Tell(new DeadLettersFound { Letters = { _letters } });
        return true;
    });

    private sealed record Stored(List<DeadLetter> Letters);
    private sealed record Retry;
}
