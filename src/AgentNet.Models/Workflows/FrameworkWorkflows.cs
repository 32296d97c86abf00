using System.Reflection;
using System.Runtime.ExceptionServices;
using AgentNet.AI.Metering;
using AgentNet.AI.Requests;
using AgentNet.Durable.Warnings;
using AgentNet.Models.Requests;
using AgentNet.Models.Teams;
using AgentNet.Models.Workflows;
using AgentNet.Models.Workflows.Checkpoints;
using Microsoft.Agents.AI.Workflows;

namespace AgentNet;

/// <summary>Runs workflows of Microsoft Agent Framework within tasks.</summary>
public static class FrameworkWorkflows
{
    /// <summary>
    /// Runs a workflow until it ends or waits at a port. Each invocation of an executor, each request to a model and each function is a step: after a
    /// crash, a retry or a sleep, only what is missing runs. See docs/ai/framework-workflows.md.
    /// </summary>
    public static async Task<Run> RunWorkflowAsync<TInput>(this TaskContext context, Workflow workflow, TInput input)
        where TInput : notnull
    {
        // Run.ResumeAsync would report the exception of a sleep as the failure of an executor.
        context.TaskHistory.ThrowsToSleep = false;
        var models = context.Models;
        foreach (var part in TeamMembers.Of(workflow).Workflows) await part.ReleaseAsync();

        var fingerprint = Fingerprint.Of($"{workflow.Name} {Fingerprint.WithoutRandomPart(workflow.StartExecutorId)} {Fingerprint.Of(input)}");
        var run = await TaskWorkflows.Of(context).NameAsync(fingerprint, isNew => CheckpointedRun.IsNeededAsync(context, isNew)) is { } name
            ? await RunAsync(context, name, workflow, input)
            : await CheckpointedRun.RunAsync(context, workflow, input);

        // The framework returns a cancelled run as if it had ended.
        context.CancellationToken.ThrowIfCancellationRequested();
        if (FindFailure(context, run) is { } failure)
        {
            await run.DisposeAsync();
            ExceptionDispatchInfo.Throw(failure);
        }

        models.MethodEnded += error => CheckResumed(context, run, error);
        return run;
    }

    private static async Task<Run> RunAsync<TInput>(TaskContext context, string name, Workflow workflow, TInput input)
        where TInput : notnull
    {
        // The run has a loop of its own, which keeps this scope when the caller resumes it.
        StepScope.Enter(context, () => name);
        ExecutorProxy.IsBypassed.Value = false;
        return await InProcessExecution.RunAsync(workflow, input, CheckpointManager.CreateInMemory(), context.TaskId, context.CancellationToken);
    }

    /// <summary>Run.ResumeAsync never throws. Code that misses the outputs fails with another exception, which would hide the kind of the failure.</summary>
    /// <param name="error">Null if the method of the task has returned.</param>
    private static void CheckResumed(TaskContext context, Run run, Exception? error)
    {
        if (HasKind(error) || FindFailure(context, run) is not { } failure) return;
        if (error is not null) ExceptionDispatchInfo.Throw(failure);

        context.TaskHistory.Advise(new CodeWarning(
            "workflow-failure-ignored",
            context.Capability,
            $"'{context.Capability}' has returned, although its workflow failed after ResumeAsync. To retry, throw the exception of the WorkflowErrorEvent."));
    }

    private static Exception? FindFailure(TaskContext context, Run run)
    {
        if (run.OutgoingEvents.OfType<WorkflowErrorEvent>().FirstOrDefault() is not { } failure) return null;

        var cause = failure.Exception;
        while (cause is TargetInvocationException { InnerException: { } inner }) cause = inner;
        if (HasKind(cause)) return cause;
        if (cause is null || !context.Models.IsFailureOfAgent(cause) || Refusal.Of(cause) is null)
            return new AgentNetException("agent-error", $"The workflow failed: {cause?.Message}", failure.Exception);

        var ofModel = ModelFailure.Of(cause);
        context.Models.NoteFailure(ofModel);
        return ofModel;
    }

    private static bool HasKind(Exception? error) =>
        error is AgentNetException or PermanentTaskException or TaskPostponedException or TaskDeclinedException or TaskSleepsException;
}
