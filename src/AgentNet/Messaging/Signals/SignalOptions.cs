using System.ComponentModel.DataAnnotations;
using AgentNet.Tasks.Waits;

namespace AgentNet.Signals;

/// <summary>How long signals are kept for tasks that do not wait for them yet, and how many.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SignalOptions
{
    /// <summary>The time for which a signal is kept if it does not name another one. A signal that is sent again within this time is recognized by its id.</summary>
    [Range(typeof(TimeSpan), SignalRules.MinTime, SignalRules.MaxTime)]
    public TimeSpan KeepFor { get; set; } = TimeSpan.FromDays(7);

    /// <summary>The maximum number of signals that are kept for each tenant. Further ones are refused. Signals that have a trigger do not count.</summary>
    [Range(1, int.MaxValue)]
    public int MaxKept { get; set; } = 100_000;
}
