namespace AgentNet.Workers.HostedWorkers;

/// <summary>
/// Decides whether a program hangs. It is silent while none of its requests is open, so the time that the node needs for an answer never
/// counts. The watch has no clock, and counts only the time that the node has watched: a node that was frozen itself blames no program.
/// </summary>
/// <param name="earlierHangs">The <see cref="Hangs"/> of the previous program, if that was ended for its silence.</param>
internal sealed class SilenceWatch(int earlierHangs = 0)
{
    private const int MaxDoublings = 3;

    // A program may back off for this long after the node has failed to serve it.
    private static readonly TimeSpan MaxBackoff = TimeSpan.FromMinutes(2);

    // A later hang has nothing to do with that of the previous program.
    private static readonly TimeSpan StableRunTime = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private TimeSpan _age;
    private TimeSpan _silence;
    private int _openRequests;
    private bool _hasNodeFailed;
    private volatile bool _hasFetched;
    private volatile bool _isService;

    /// <summary>The number of hangs in a row, if this program hangs too.</summary>
    public int Hangs => IsStable ? 1 : earlierHangs + 1;

    /// <summary>Whether the program has fetched tasks, and has run for long.</summary>
    public bool IsStable => _hasFetched && _age >= StableRunTime;

    public void BeginRequest()
    {
        lock (_lock) _openRequests++;
    }

    /// <param name="hasNodeFailed">Whether the node could not serve the request, for example without its store.</param>
    public void EndRequest(bool hasNodeFailed)
    {
        lock (_lock)
        {
            _openRequests--;
            _silence = TimeSpan.Zero;
            _hasNodeFailed = hasNodeFailed;
        }
    }

    public void NoteFetch() => _hasFetched = true;

    /// <summary>A service is called by the nodes, and has no reason to send requests.</summary>
    public void NoteService() => _isService = true;

    /// <summary>Lets time pass. Returns why the program is to be ended, or null.</summary>
    /// <param name="lease">How long it may be silent once it has asked for a task.</param>
    /// <param name="startTimeout">How long it may be silent before that; null for any time.</param>
    public string? Advance(TimeSpan time, TimeSpan lease, TimeSpan? startTimeout)
    {
        lock (_lock)
        {
            _age += time;
            if (_openRequests > 0 || _isService) return null;

            _silence += time;
            if (_hasNodeFailed && _silence <= MaxBackoff) return null;
            if (!_hasFetched)
            {
                return _silence > startTimeout
                    ? $"The program has asked for no task within {startTimeout.Value.TotalSeconds} s, and was ended: "
                        + "it must send AGENTNET_KEY to AGENTNET_URL. If it starts slowly, raise its StartTimeout"
                    : null;
            }

            // A program that blocks once after each start, as when it loads a model, would otherwise never get past that.
            var limit = IsStable ? lease : lease * (1 << Math.Min(earlierHangs, MaxDoublings));
            return _silence > limit ? $"The program was silent for {limit.TotalSeconds} s, and was ended" : null;
        }
    }
}
