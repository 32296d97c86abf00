using AgentNet.Schemas;
using AgentNet.Tasks.Waits;

namespace AgentNet.Workflows.Files;

/// <summary>What a stage waits for, instead of running a task. The texts can contain references.</summary>
/// <param name="Signal">The signal, such as "payment/17"; null for a stage that waits only for a time.</param>
/// <param name="Time">A duration since the stage has begun, or a time; null for a signal without a time limit.</param>
/// <param name="Otherwise">The template for the result if the signal does not arrive in time.</param>
/// <param name="HasOtherwise">Without such a result, the stage fails.</param>
internal sealed record StageWait(string? Signal, string? Time, JsonNode? Otherwise, bool HasOtherwise)
{
    public const string Example = "a duration such as 30m or 3d, or a time such as 2026-12-24T07:00+01:00";

    private static readonly TimeSpan MaxDuration = TimeSpan.FromDays(3650);

    /// <summary>Returns null if the text is neither a duration up to ten years nor a time.</summary>
    public static DateTimeOffset? FindEnd(string time, DateTimeOffset begin) =>
        Duration.TryParse(time, out var duration) ? duration >= TimeSpan.Zero && duration <= MaxDuration ? begin + duration : null
        : IsoTime.TryParse(time, out DateTimeOffset end) ? end : null;

    /// <exception cref="FormatException">A reference points to a missing value, or to one that is not a time.</exception>
    public DateTimeOffset FindEnd(DateTimeOffset begin, IReadOnlyDictionary<string, JsonNode?> values)
    {
        if (Time is null) return begin + SignalRules.LongestWait;

        var time = Template.FillText(Time, values);
        return FindEnd(time, begin) ?? throw new FormatException($"{Time} is '{time}', and must be {Example}");
    }
}
