using AgentNet.Messages;

namespace AgentNet.Durable.Warnings;

/// <summary>The mistakes that the network can see in the code of a task, each with its remedy. They name fields, never their values.</summary>
internal static class CodeWarnings
{
    public const string CallChangedCode = "call-changed";
    public const string MismatchCode = "stored-data-mismatch";
    public const string UnreadableCode = "result-unreadable";

    private const string DropAdvice = "Or drop the call with `agentnet retry ID --again`: the model can then make a new one.";

    /// <summary>Returns why a task is held, and what lets it go on. A correction of the code cannot take back a call that is stored.</summary>
    public static Problem ExplainHold(CodeWarning warning) => new(Problem.Held, warning.Code == CallChangedCode
        ? $"{warning.Message} This task then needs `agentnet retry ID` with --reuse if it is the same call, or with --again if it is another one. ({warning.Code})"
        : $"{warning.Message} ({warning.Code})")
    {
        Attached = new ProblemReason { HeldFor = warning.Code, Subject = warning.Subject.TrimEnd('/'), MayDrop = warning.MayDrop },
    };

    public static CodeWarning CallChanged(string capability, IEnumerable<string> fields) => new(
        CallChangedCode,
        capability,
        $"'{capability}' was called before, and is now called with {Describe([.. fields])}. "
        + "Take times and ids from context.GetUtcNow() and context.NewGuid(), read other changing data in a step, or give the call a key.");

    public static CodeWarning CallOfWorkerChanged(string capability, IEnumerable<string> fields) => new(
        CallChangedCode,
        capability,
        $"'{capability}' was called before, and is now called with {Describe([.. fields])}. "
        + "Read times, ids and other changing data in a step, or give the call a key.");

    public static CodeWarning PromptChanged(string run) => new(
        CallChangedCode,
        run,
        $"A model was asked before in '{run}', and is now asked something else, so its answer may differ and its functions run again. "
        + "Take times and ids in the prompt from context.GetUtcNow() and context.NewGuid(), and read other changing data in a step.");

    /// <param name="earlier">The prefix of the run that has made the call.</param>
    public static CodeWarning CallRepeated(string function, string earlier, string now) => new(
        CallChangedCode,
        earlier,
        $"'{earlier.TrimEnd('/')}' has called '{function}' before, and '{now.TrimEnd('/')}' now calls it with the same arguments. "
        + "Give a renamed agent its old name back. Before you change a team, add it with AddAgent, and use it as a keyed agent.");

    public static CodeWarning FailureSwallowed(string capability) => new(
        "failure-swallowed",
        capability,
        $"A member of a team in '{capability}' has failed, and the method has returned all the same, so nothing is retried or undone. "
        + "With the defaults of 0.4, the task fails instead.");

    public static CodeWarning UndoLost(string function) => new(
        "undo-lost",
        function,
        $"'{function}' has run with an undo, which this version lacks, so the task is held if it fails or is stopped. "
        + "Keep the tool with its undo until the task has ended, or give its successor FormerlyNamed.");

    public static CodeWarning RunsAmbiguous(string run) => new(
        "runs-ambiguous",
        run,
        $"'{run}' runs several times at once with the same prompt and tools, so a replay may swap the runs. "
        + "Name the item in the message or in the agent's name, or put each run into a step with a name of its own.");

    public static CodeWarning FunctionChanged(string function, string problem) =>
        StoredDataMismatch(function, $"call of the function '{function}'", problem);

    /// <summary>Says that a begun call cannot run any more, and how an operator drops it.</summary>
    /// <param name="place">Tells the call from others of its function, since an operator decides about each.</param>
    public static CodeWarning CallObsolete(string function, string place, string problem) =>
        new(MismatchCode, $"{function} ({place})", $"{FunctionChanged(function, problem).Message} {DropAdvice}") { MayDrop = true };

    public static CodeWarning AgentBroken(string capability, Exception error) => new(
        "agent-broken",
        capability,
        $"The agent of '{capability}' cannot be created ({error.GetType().Name}), and the log of its node says why. "
        + "Correct the build or roll it back, and the task goes on by itself.");

    public static CodeWarning NotDurable(string part, string reason) => new("not-durable", part, $"'{part}' runs again after a crash or a sleep: {reason}");

    public static CodeWarning SleepSwallowed(string capability) => new(
        "sleep-swallowed",
        capability,
        $"'{capability}' has caught TaskSleepsException and gone on, although the task only sleeps. "
        + "Write: catch (Exception error) when (error is not TaskSleepsException). In a Task.WhenAny, use context.DelayAsync instead of Task.Delay.");

    public static CodeWarning StepNameReused(string step) => new(
        "step-name-reused",
        step,
        $"The step '{step}' is used twice, and runs only the first time. Give each step a name of its own, or use context.Steps.EachAsync.");

    public static CodeWarning ResultUnreadable(string step, string loss) => new(
        UnreadableCode,
        step,
        $"The result of '{step}' is not the same when it is read from JSON: {loss} "
        + "Return a record as its own type, or give the properties setters.");

    public static CodeWarning ResultDiffers(string step, string difference) => new(
        UnreadableCode,
        step,
        $"The result of '{step}' is not the same in a replay: {difference} "
        + "Declare the exact type or list it with [JsonDerivedType], keep data in properties, and mark what a replay does not need with [JsonIgnore].");

    public static CodeWarning FailureUnreadable(string step, string loss) => new(
        "failure-unreadable",
        step,
        $"The exception of '{step}' is not the same in a replay: {loss} "
        + "If a catch clause looks at that, catch the exception inside the step, and return what has happened as a result.");

    public static CodeWarning QuestionChanged() => new(
        CallChangedCode,
        Tasks.OpenTask.QuestionCapability,
        "A user has answered a question that the code no longer asks, and it now asks another one. "
        + "Give questions a key, so that they can be reworded.");

    public static CodeWarning StoredDataMismatch(string subject, string what, string problem) => new(
        MismatchCode,
        subject,
        $"The stored {what} no longer fits the code: {problem.TrimEnd('.')}. Run a version that accepts it, and the task goes on by itself.");

    public static CodeWarning FailureRetried(string step) => new(
        "failure-retried",
        step,
        $"'{step}' runs again although the code had caught its failure and gone on, because the method threw another exception later. "
        + "With AgentNet:Tasks:ChangedCalls=hold, a caught failure stays.");

    public static CodeWarning ReactionOutdated(string failed, string reaction) => new(
        "failure-retried",
        failed,
        $"'{failed}' has succeeded in a new attempt, but '{reaction}', which followed its failure, stays done. "
        + "After work that undoes something, such as a refund, end the task with a PermanentTaskException.");

    public static CodeWarning WorkReplaced(string earlier, string now) => new(
        "work-replaced",
        earlier,
        $"The method has left out '{earlier}' of an earlier run, and has begun '{now}' instead. "
        + "Unless an update intends that, read what decides between them in a step, and keep the names of steps and signals the same in each run.");

    public static CodeWarning HistoryLong(string capability, int operations) => new(
        "history-long",
        capability,
        $"The task has made {operations} calls, steps and waits, and goes through all of them whenever it wakes. Call context.StartOverAsync(input) from time to time.");

    public static CodeWarning HistoryOfWorkerLong(string capability, int operations) => new(
        "history-long",
        capability,
        $"The task has made {operations} calls, steps and waits, and goes through all of them whenever it wakes. Move parts of the work into sub-tasks.");

    private static string Describe(List<string> fields) => fields switch
    {
        [] => "another agent, id or key",
        ["$"] => "another input",
        _ => $"another value in {string.Join(", ", fields.Take(5))}",
    };
}
