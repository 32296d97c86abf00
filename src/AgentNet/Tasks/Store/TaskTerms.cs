using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Storage;

namespace AgentNet.Tasks.Store;

/// <summary>
/// The terms of the <see cref="TaskIndexStore"/>. A text becomes a hash of 32 bits, and the terms of times lie above those in the order of their minutes.
/// Terms are stored, so a change here must make nodes build the index again.
/// </summary>
internal static class TaskTerms
{
    /// <summary>Stands for the state Pending. It is never stored, since tasks wake, and the table of tasks has an index of those that sleep.</summary>
    public const long Asleep = -1;

    private const long SubmittedMinutes = 1L << 32, EndedMinutes = 2L << 32;

    private enum Kind
    {
        Capability = 1,
        Agent = 2,
        Label = 3,
        Tenant = 4,
        State = 5,
    }

    public static long SubmittedAt(long time) => SubmittedMinutes + MinuteOf(time);

    public static long EndedAt(long time) => EndedMinutes + MinuteOf(time);

    public static IEnumerable<long> Of(TaskRow task)
    {
        yield return SubmittedAt(task.SubmittedAt);
        if (task.WakeAt == 0) yield return EndedAt(task.EndedAt);
        yield return Hash(Kind.Capability, task.Capability);

        // A search names "greeter", "greeter-1" or "@alice". The table of tasks has an index for "greeter@alice".
        yield return Hash(Kind.Agent, AgentId.PoolOf(task.Agent));
        yield return Hash(Kind.Agent, task.Agent.AsSpan(Math.Max(0, task.Agent.IndexOf('@'))));
        if (task.Tenant != "") yield return Hash(Kind.Tenant, task.Tenant);
        if ((TaskState)task.State is not (TaskState.Completed or TaskState.Pending) and var state) yield return Of(state);
        foreach (var label in OfLabels(task.Labels)) yield return label;
    }

    /// <summary>Returns the conditions of a search, apart from its times. A task that matches has one term of each.</summary>
    public static IEnumerable<long[]> Of(FindTasks query)
    {
        if (query.Capability != "") yield return [Hash(Kind.Capability, query.Capability)];
        if (query.Agent != "") yield return [Hash(Kind.Agent, query.Agent)];
        if (query.Tenant != "") yield return [Hash(Kind.Tenant, query.Tenant)];
        if (query.States.Count > 0 && !query.States.Contains(TaskState.Completed)) yield return [.. query.States.Distinct().Select(Of)];
        foreach (var label in query.Labels.SelectMany(OfLabels).Distinct()) yield return [label];
    }

    private static long Of(TaskState state) => state == TaskState.Pending ? Asleep : Hash(Kind.State, [(char)state]);

    // The network's own labels, such as ".message-id=17", have another value for each task. Only their names become terms.
    private static IEnumerable<long> OfLabels(string lines) => lines == ""
        ? []
        : lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(label => Hash(Kind.Label, label[0] == '.' ? label.Split('=')[0] : label));

    private static long MinuteOf(long time) => Math.Clamp(time / TimeSpan.MillisecondsPerMinute, 0, uint.MaxValue);

    /// <summary>FNV-1a. The hash codes of .NET differ in each process.</summary>
    private static long Hash(Kind kind, ReadOnlySpan<char> text)
    {
        const uint Prime = 16777619;
        var hash = unchecked((2166136261 ^ (uint)kind) * Prime);
        foreach (var character in text) hash = unchecked((hash ^ character) * Prime);
        return hash;
    }
}
