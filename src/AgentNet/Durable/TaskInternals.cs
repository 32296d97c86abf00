using System.Reflection;

namespace AgentNet.Durable;

/// <summary>Reads from a <see cref="Task"/> what no public API tells. If a runtime lacks a field, the code counts as correct.</summary>
internal static class TaskInternals
{
    private static readonly FieldInfo? Continuation = FieldOf(typeof(Task), "m_continuationObject");

    public static bool IsAwaited(Task task)
    {
        var next = Continuation is null ? task : Continuation.GetValue(task);
        if (next is not List<object?> several) return next is not null;

        lock (several) return several.Exists(one => one is not null);
    }

    /// <summary>Whether a task would raise UnobservedTaskException, which comes only after a garbage collection.</summary>
    public static bool IsFailureUnobserved(Task task) =>
        task.IsFaulted && Read(Read(Read(task, "m_contingentProperties"), "m_exceptionsHolder"), "m_isHandled") is false;

    private static object? Read(object? owner, string name) => owner is null ? null : FieldOf(owner.GetType(), name)?.GetValue(owner);

    private static FieldInfo? FieldOf(Type type, string name) => type.GetField(name, BindingFlags.Instance | BindingFlags.NonPublic);
}
