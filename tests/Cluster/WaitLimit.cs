namespace ClusterTests;

/// <summary>The time after which a wait fails. The gate must pass on a busy machine, so all its waits have one generous limit.</summary>
internal static class WaitLimit
{
    private static readonly TimeSpan Generous = TimeSpan.FromMinutes(5);

    /// <summary>Whether only outcomes are judged, and no times. It is set once, before the first story.</summary>
    public static bool IgnoresTimes { get; set; }

    public static TimeSpan Of(TimeSpan onQuietMachine) => IgnoresTimes && onQuietMachine < Generous ? Generous : onQuietMachine;
}
