namespace AgentNet.History;

/// <summary>The mistakes that the network can see in the code of a task, each with its remedy. They name fields, never their values.</summary>
internal static class CodeWarnings
{
    public const string CallChangedCode = "call-changed";

    public static CodeWarning CallChanged(string capability, IEnumerable<string> fields) => new(
        CallChangedCode,
        capability,
        $"'{capability}' was called before, and is now called with {Describe([.. fields])}. "
        + "Take times and ids from context.GetUtcNow() and context.NewGuid(), read other changing data in a step, or give the call a key.");

    public static CodeWarning SleepSwallowed(string capability) => new(
        "sleep-swallowed",
        capability,
        $"'{capability}' has caught TaskSleepsException and gone on, although the task only sleeps. Write: catch (Exception error) when (error is not TaskSleepsException).");

    public static CodeWarning StepNameReused(string step) => new(
        "step-name-reused",
        step,
        $"The step '{step}' is used twice, and runs only the first time. Give each step a name of its own, or use context.Steps.EachAsync.");

    public static CodeWarning ResultUnreadable(string step, string loss) => new(
        "result-unreadable",
        step,
        $"The result of the step '{step}' is not the same when the method runs again: {loss} Return a record, or give the properties setters.");

    public static CodeWarning StoredDataMismatch(string subject, string what, string problem) => new(
        "stored-data-mismatch",
        subject,
        $"The stored {what} no longer fits the code: {problem.TrimEnd('.')}. Run a version that accepts it, and the task goes on by itself.");

    public static CodeWarning FailureRetried(string step) => new(
        "failure-retried",
        step,
        $"'{step}' runs again although the code had caught its failure and gone on, because the method threw another exception later. "
        + "With AgentNet:Tasks:ChangedCalls=hold, a caught failure stays.");

    public static CodeWarning HistoryLong(string capability, int operations) => new(
        "history-long",
        capability,
        $"The task has made {operations} calls, steps and waits, and goes through all of them whenever it wakes. Call context.StartOverAsync(input) from time to time.");

    private static string Describe(List<string> fields) => fields switch
    {
        [] => "another agent, id or key",
        ["$"] => "another input",
        _ => $"another value in {string.Join(", ", fields.Take(5))}",
    };
}
