namespace AgentNet.Messages;

public sealed partial class Problem
{
    /// <param name="code">A stable code that programs can check.</param>
    /// <param name="message">What happened, and what to do. It is shortened, since an exception can contain a whole page.</param>
    public Problem(string code, string message)
        : this() => (Code, Message) = (code, Texts.Shorten(message));

    /// <summary>The code for tasks that are nested too deeply. A retry does not help.</summary>
    internal const string TooDeep = "too-deep";

    /// <summary>The code for something that the client or the task may not use. A retry does not help.</summary>
    internal const string NotAllowed = "not-allowed";

    /// <summary>The code of a task that sleeps until its program is updated or an operator lets it go on.</summary>
    internal const string Held = "held";

    /// <summary>The code of a task that has used up its budget.</summary>
    internal const string BudgetExceeded = "budget-exceeded";

    /// <summary>The code of a task whose tenant or person has used up a cap on tokens or money. Its message is written for that person.</summary>
    internal const string CapReached = "cap-reached";

    /// <summary>The code for a new task that exceeds a cap on tasks or uploads, or the share of its person. Its message is written for that person.</summary>
    internal const string RateLimited = "rate-limited";

    /// <summary>The code for a new task for which the network has no room now. Clients and nodes of all releases repeat such a request later.</summary>
    internal const string QueueFull = "queue-full";

    /// <summary>The code for a request for whose body the node has no memory now.</summary>
    internal const string NodeBusy = "node-busy";

    /// <summary>The code for a limit in money on a model without prices.</summary>
    internal const string PriceMissing = "price-missing";

    /// <summary>The code for the id of a task that has expired or was forgotten.</summary>
    internal const string TaskDeleted = "task-deleted";

    /// <summary>The code for an exception from the agent's own code.</summary>
    internal const string AgentError = "agent-error";

    /// <summary>The code of a task whose process has crashed too often.</summary>
    internal const string MaxCrashesExceeded = "max-crashes-exceeded";

    /// <summary>The code for an undo that has thrown an exception or timed out.</summary>
    internal const string UndoFailed = "undo-failed";

    /// <summary>The code for an undo whose process has crashed too often. A change of the nodes does not release its task.</summary>
    internal const string UndoCrashed = "undo-crashed";

    /// <summary>Returns the reason for which a task is held while it undoes its work.</summary>
    internal static Problem OfHeldUndo(string code, string cause, bool mayReuse) =>
        new(Held, $"{Texts.Shorten(cause, 600).TrimEnd('.')}. Correct the cause and run `agentnet retry ID`, or add --skip-undo. ({code})")
        {
            Attached = new ProblemReason { HeldFor = code, MayReuse = mayReuse },
        };

    /// <summary>Creates the warning about a step or call that was running when its task began to undo its work.</summary>
    internal static Problem OfWorkWithoutUndo(string name, bool hasFinished) => hasFinished
        ? new("undo-missing", $"'{name}' has finished while the task was being stopped. It has no undo, so it stays done. Take it back by hand if needed.")
        : new("undo-uncertain", $"'{name}' was stopped before it had a result, and has no undo. Check whether it has had its effect, which stays done.");

    /// <summary>Converts an exception to a problem for clients.</summary>
    internal static Problem Of(Exception error) => error switch
    {
        AgentNetException refused => refused.Problem,
        TaskDeclinedException => new Problem(TaskDeclinedException.Code, error.Message),
        TaskPostponedException => new Problem(TaskPostponedException.Code, error.Message),
        PermanentTaskException permanent => new Problem(permanent.Code, permanent.Message) { Attached = permanent.Reason },
        SubTaskException { Outcome.Problem: { Code: TooDeep or CapReached } problem } => problem,
        SubTaskException => new Problem("sub-task-failed", error.Message),
        _ => new Problem(AgentError, $"{error.GetType().Name}: {error.Message}"),
    };
}
