using System.Runtime.ExceptionServices;

namespace AgentNet.Agents.Running;

/// <summary>
/// Keeps the process alive when the code of a task throws where nothing can catch it: in an async void method, a timer or a thread. The network itself
/// throws into such code, when a call fails, the task sleeps or the attempt ends.
/// </summary>
internal static class StrayExceptions
{
    // A process can have only one handler. It is set by the first task, so that an application can set its own one before.
    private static readonly Lazy<bool> Handler = new(TrySetHandler);

    public static void Catch() => _ = Handler.Value;

    private static bool TrySetHandler()
    {
        try
        {
            ExceptionHandling.SetUnhandledExceptionHandler(Handle);
            return true;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>Runs in the execution context of the code that has thrown. An exception outside of any task still ends the process.</summary>
    private static bool Handle(Exception error)
    {
        if (TaskContext.Current is not { Logger: { } logger } context) return false;
        if (error is TaskSleepsException || context.TaskHistory?.TryFail(error) == true) return true;

        // Only code that the attempt has cancelled needs no stack trace.
        var isCancelled = error is OperationCanceledException;
        logger.Log(
            isCancelled ? LogLevel.Warning : LogLevel.Error,
            isCancelled ? null : error,
            "Task {TaskId} (work-unawaited): Code that '{Capability}' has not awaited, such as an async void method, has thrown {Exception}. "
            + "Return a Task from that code, and await it.",
            context.TaskId, context.Capability, error.GetType().Name);
        return true;
    }
}
