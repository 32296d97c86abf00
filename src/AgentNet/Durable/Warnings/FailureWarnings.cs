using AgentNet;

[assembly: ErrorCode("step-not-retried", 200, "A step with StepOptions has failed after it had begun calls, steps or waits, so only its task is retried",
    "Another try of the step would repeat them. Give the options to the inner steps, and MaxRetries to the calls.")]
[assembly: ErrorCode("retry-after-cleanup", 200, "A catch or finally block has run a step or call, and a retry would continue the work before that block",
    "Give the failing step StepOptions, which retry it inside the try block, or throw a PermanentTaskException after the cleanup. "
    + "If the task is held, `agentnet retry ID --reuse` continues it, and `agentnet task ID --cancel` ends it.")]
[assembly: ErrorCode("work-unawaited", 200, "The task's method has returned without awaiting one of its calls or steps",
    "An open call is cancelled, and the outcome of a step or a failure is lost. Await each one: use foreach or Task.WhenAll instead of List.ForEach(async ...) and async void. "
    + "For a race whose losers may be dropped, use context.FirstAsync.")]

namespace AgentNet.Durable.Warnings;

/// <summary>The mistakes that show when a step fails or the method ends.</summary>
internal static class FailureWarnings
{
    public const string RetryAfterCleanupCode = "retry-after-cleanup";

    public static CodeWarning StepNotRetried(string step) => new(
        "step-not-retried",
        step,
        $"The step '{step}' has failed after it had begun calls, steps or waits. Another try would repeat them, so its StepOptions are not used. "
        + "Give the options to the inner steps.");

    /// <param name="failure">The step that has failed, or else the type of the exception.</param>
    public static CodeWarning RetryAfterCleanup(string cleanup, string failure) => new(
        RetryAfterCleanupCode,
        cleanup,
        $"'{cleanup}' has run after {failure}, as in a catch or finally block. A retry continues the work before it, and does not run '{cleanup}' again. "
        + "Give the failing step StepOptions, which retry it inside the try block, or throw a PermanentTaskException after the cleanup.");

    public static CodeWarning FailureUnawaited(string capability, string name) => new(
        "work-unawaited",
        name,
        $"'{name}' has failed, and '{capability}' has returned without awaiting it, so it is not retried. "
        + "Await each call and step: use foreach or Task.WhenAll instead of List.ForEach.");

    public static CodeWarning WorkUnawaited(string capability, string name, bool isStep) => new(
        "work-unawaited",
        name,
        $"'{capability}' has returned before '{name}' had ended, so {(isStep ? "the outcome of this step is lost" : "this call is cancelled")}. "
        + "Await each call and step, and use no async void, as in List.ForEach(async ...). For a race, use context.FirstAsync.");
}
