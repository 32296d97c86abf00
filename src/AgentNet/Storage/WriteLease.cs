using System.Diagnostics;
using Npgsql;

namespace AgentNet.Storage;

/// <summary>The time until which this node may confirm writes to PostgreSQL. It is unlimited, unless a second region stands by.</summary>
internal sealed class WriteLease
{
    /// <summary>Matches the rows of the table "settings" that describe the standby.</summary>
    public const string SettingsPattern = "standby-%";

    private const long Never = long.MaxValue;

    private long _endsAt = Never;

    public bool HasEnded => Stopwatch.GetTimestamp() >= Volatile.Read(ref _endsAt);

    /// <param name="from">A timestamp of <see cref="Stopwatch"/>.</param>
    /// <param name="duration">Null for no limit.</param>
    public void Set(long from, TimeSpan? duration) =>
        Volatile.Write(ref _endsAt, duration is { } limit ? from + (long)(limit.TotalSeconds * Stopwatch.Frequency) : Never);

    /// <summary>Called after a commit, since the process may have been frozen until then. Callers treat the failure like a lost connection.</summary>
    public void ThrowIfEnded()
    {
        if (HasEnded) throw new NpgsqlException("The lease of this node has ended, so the standby may have taken over without this write.");
    }
}
