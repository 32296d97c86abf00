using System.Reflection;

namespace AgentNet.Testing.Runtime;

/// <summary>
/// Finds the code that awaits some tasks, directly or not, by following their continuations as a debugger does. No public API tells this, and without
/// it the loser of a Task.WhenAny would look like a wait while the method is busy with something else.
/// </summary>
internal sealed class Continuations
{
    private const BindingFlags Private = BindingFlags.Instance | BindingFlags.NonPublic;

    private static readonly FieldInfo Next = typeof(Task).GetField("m_continuationObject", Private)
        ?? throw new PlatformNotSupportedException("This version of .NET needs a newer version of AgentNet.Testing.");

    // The fields in which wrappers keep the next continuation. The last one is that of runtime-async.
    private static readonly string[] Links = ["_continuation", "m_action", "RuntimeAsyncTask"];

    private readonly HashSet<Task> _waiting = [];

    /// <summary>The number of threads that are blocked until one of the tasks ends, as in Task.Result.</summary>
    public int BlockedThreads { get; private set; }

    /// <summary>Whether a task is that of Task.Delay, and not a time limit such as that of WaitAsync.</summary>
    public static bool IsDelay(Task task) => task.GetType().Name.StartsWith("DelayPromise", StringComparison.Ordinal);

    /// <summary>Whether a task awaits one of those that were followed.</summary>
    public bool IsWaiting(Task? task) => task is not null && _waiting.Contains(task);

    /// <summary>Notes all tasks that await this one. Returns true if the trail is lost in code that is known to pass the outcome on.</summary>
    public bool Follow(Task task)
    {
        if (task.IsCompleted || !_waiting.Add(task)) return false;
        if (IsLoopOfWorkflow(task)) return true;
        return Next.GetValue(task) is { } next ? Follow(next) : PassesOutcomeOn(task);
    }

    private bool Follow(object next)
    {
        switch (next)
        {
            case Task task:
                return Follow(task);
            case List<object?> several:
                object[] all;
                lock (several) all = [.. several.OfType<object>()];
                return all.Aggregate(false, (isLost, one) => Follow(one) | isLost);
            // Debuggers and tracing wrap continuations in delegates.
            case Delegate { Target: { } target }:
                return Follow(target);
            case ManualResetEventSlim:
                BlockedThreads++;
                return true;
            default:
                // A task that has just ended has a plain object here.
                if (next.GetType() == typeof(object)) return false;
                var link = Links.Select(name => next.GetType().GetField(name, Private | BindingFlags.Public)).FirstOrDefault(field => field is not null);
                return link?.GetValue(next) is not { } inner || Follow(inner);
        }
    }

    /// <summary>A workflow of Agent Framework runs its executors in a loop of its own, whose events reach the caller through a channel.</summary>
    private static bool IsLoopOfWorkflow(Task task) =>
        task.GetType().GenericTypeArguments is [_, { DeclaringType.FullName: "Microsoft.Agents.AI.Workflows.Execution.StreamingRunEventStream" }];

    /// <summary>Nothing awaits the task of an async iterator, or that of a worker of Parallel.ForEachAsync. They complete other objects.</summary>
    private static bool PassesOutcomeOn(Task task) => task.GetType().GenericTypeArguments is [_, var stateMachine]
        ? stateMachine.IsAssignableTo(typeof(IAsyncDisposable)) || IsOfPlatform(stateMachine)
        : IsOfPlatform(RuntimeAsync.FindMethod(task)?.DeclaringType);

    private static bool IsOfPlatform(Type? type) => type?.Namespace?.StartsWith("System.", StringComparison.Ordinal) == true;
}
