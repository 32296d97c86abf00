using AgentNet.AI.Requests;
using AgentNet.Messages;

namespace AgentNet.AI.Metering;

/// <summary>The models that one request tries in turn, and what it does when none of them takes it now.</summary>
internal sealed class ModelChoice(IEnumerable<ModelCandidate> candidates, long inputTokens, TimeProvider clock)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    // Another attempt must replay what this one has done, and must pay again for the answers that are not stored.
    private static readonly TimeSpan StoredPatience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan UnstoredPatience = TimeSpan.FromMinutes(5);

    // For an undo, which waits in no line.
    private static readonly TimeSpan PlainDelay = TimeSpan.FromSeconds(5);

    private readonly Queue<ModelCandidate> _untried = new(candidates);
    private readonly List<(ModelCandidate Model, ModelDelay Delay)> _delayed = [];
    private long? _waitingSince;

    public ModelCandidate Current => _untried.Peek();

    /// <summary>Whether a model may still answer, now or later.</summary>
    public bool HasAny => _untried.Count > 0 || IsDelayed;

    /// <summary>Whether another model follows the current one.</summary>
    public bool HasNext => _untried.Count > 1;

    public bool IsDelayed => _delayed.Count > 0;

    private string Reason => string.Join(' ', _delayed.Select(delayed => delayed.Delay.Reason));

    /// <param name="delay">Null if waiting for the current model would not help.</param>
    public void Skip(ModelDelay? delay)
    {
        var model = _untried.Dequeue();
        if (delay is not null) _delayed.Add((model, delay));
    }

    /// <summary>Returns the next model to try. If all are delayed, it waits for a moment, or ends the attempt so that its agent can do other work.</summary>
    /// <param name="isStored">Whether the answers of the task survive its attempt.</param>
    public async ValueTask<ModelCandidate> NextAsync(bool isStored, CancellationToken cancellationToken)
    {
        if (_untried.Count > 0) return Current;

        if (!_delayed.Exists(delayed => delayed.Delay.HasBegun && !(isStored ? delayed.Delay.IsPaused : delayed.Delay.IsDown))) throw Postpone();

        // Without the cost of a retry, such a task could pay for its first answers again and again.
        if (clock.GetElapsedTime(_waitingSince ??= clock.GetTimestamp()) > (isStored ? StoredPatience : UnstoredPatience))
            throw isStored ? Postpone() : new AgentNetException("model-failed", $"{Reason} Give the method a TaskContext, so that it can wait for longer.");

        await Task.Delay(PollInterval, clock, cancellationToken);
        foreach (var (model, _) in _delayed) _untried.Enqueue(model);
        _delayed.Clear();
        return Current;
    }

    public TaskPostponedException Postpone() => new(PlainDelay, Reason)
    {
        ModelWait = new ModelWait { Models = { _delayed.Select(delayed => delayed.Model.Route) }, InputTokens = inputTokens },
    };
}
