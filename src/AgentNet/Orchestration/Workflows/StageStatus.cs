using AgentNet.Messages;

namespace AgentNet.Workflows;

/// <summary>The progress of a stage. The task of a run reports a list of these as the details of its progress.</summary>
/// <param name="Total">The number of tasks; 0 while the stage waits.</param>
/// <param name="Running">The number of tasks that were submitted and have not ended.</param>
/// <param name="Problem">Why the stage failed, or the problem of its first failed task.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record StageStatus(
    string Id, string Name, StageState State, bool IsMap, int Total, int Completed, int Failed, int Running, Problem? Problem)
{
    private const int MaxTextLength = 200;

    /// <summary>When a stage that waits ends at the latest.</summary>
    public DateTimeOffset? Until { get; init; }

    /// <summary>The signal for which the stage waits, such as "payment/17".</summary>
    public string? Signal { get; init; }

    /// <summary>The limit for which further tasks of the stage wait.</summary>
    public string? WaitsFor { get; init; }

    internal static string Shorten(string text) => text.Length <= MaxTextLength ? text : $"{text.AsSpan(0, MaxTextLength)}...";
}
