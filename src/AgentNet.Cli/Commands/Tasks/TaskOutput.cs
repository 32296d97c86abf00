using AgentNet.Cli.Output;
using AgentNet.Gateway.Tasks;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using Spectre.Console;

namespace AgentNet.Cli.Commands.Tasks;

/// <summary>Waits for tasks, and prints how they ended.</summary>
internal static class TaskOutput
{
    /// <summary>Waits until the task has ended. In a terminal its progress is shown.</summary>
    public static async Task<TaskResource> WaitForEndAsync(this CommandContext context, TaskResource task)
    {
        var hasTold = false;
        string? toldHold = null;
        try
        {
            if (task.FinishedAt is null && context.IsWatched)
                await context.Error.Status().StartAsync(ProgressOf(task), status => WaitAsync("1", () => status.Status = ProgressOf(task)));
            else
                await WaitAsync("10", TellOnce);
            return task;
        }
        catch (OperationCanceledException)
        {
            throw new CommandException(ExitCode.Interrupted, "interrupted", $"The task continues. See its result with: agentnet task {task.Id} --wait");
        }
        catch (AgentNetHttpException lost) when (ExitCode.Of(lost) == ExitCode.NoNode)
        {
            throw new CommandException(ExitCode.NoNode, lost.Code, $"{lost.Message}\nThe task continues as soon as a node runs. See its result with: agentnet task {task.Id} --wait");
        }

        void TellOnce()
        {
            var hold = ExplainHold(task);
            if (hold is not null && hold != toldHold) context.Tell(hold);
            toldHold = hold;
            if (task.State != TaskState.Pending || task.RetryAt is not null || hold is not null || hasTold) return;

            hasTold = true;
            context.Tell($"No agent has taken {task.Capability} yet. See why with: agentnet task {task.Id}");
        }

        async Task WaitAsync(string time, Action show)
        {
            if (task.IsHeld == true) show();
            while (task.FinishedAt is null)
            {
                task = await context.GetAsync<TaskResource>($"/v1/tasks/{task.Id}?wait={time}");
                show();
            }
        }
    }

    /// <summary>Prints the result, or why there is none.</summary>
    public static async Task<int> PrintEndAsync(this CommandContext context, TaskResource task)
    {
        if (task.State != TaskState.Completed && !context.WantsJson)
            throw new CommandException(ExitCode.Failed, task.Problem?.Code ?? "cancelled", task.Problem?.Message ?? "The task was cancelled.");

        var result = task.ResultPath is { } path && !context.WantsJson ? await context.GetContentAsync(path) : [];
        context.Print(task, Format.Result(result));
        if (!context.WantsJson && Authorship.Of(task) is { } author) context.Tell($"({author})");
        return task.State == TaskState.Completed ? ExitCode.Done : ExitCode.Failed;
    }

    public static bool HasFailed(TaskResource task) => task.State > TaskState.Completed;

    /// <summary>Returns the name of the state for people.</summary>
    public static string StateOf(TaskResource task) => TaskStateName.Of(
        task.State, task.IsHeld == true, (task.AsleepSince ?? task.PausedSince ?? task.AsksPersonSince) is not null || task.Capability == Question.Capability);

    /// <summary>Returns the command that continues a failed task, or null.</summary>
    public static string? SuggestRetry(TaskResource task) => !HasFailed(task) || task.ParentId is not null ? null
        : task.RetriedAs is { } retry ? $"See its retry with: agentnet task {retry}"
        : $"Continue it with: agentnet retry {task.Id}";

    /// <summary>Returns why a task or one of its sub-tasks is held, or null.</summary>
    public static string? ExplainHold(TaskResource task) => task switch
    {
        { IsHeld: true } => $"The task is held: {task.Problem?.Message} See what to do with: agentnet task {task.Id}",
        { HeldSubTask: { } held } => ExplainHeldSubTask(held),
        _ => null,
    };

    public static string ExplainHeldSubTask(string id) => $"A sub-task is held. See why with: agentnet task {id}";

    private static string ProgressOf(TaskResource task) => Markup.Escape(SafeText.OfLine(ExplainHold(task) ?? task switch
    {
        { AsksPersonSince: not null } => $"{task.Capability} waits for a user: agentnet inbox",
        { AsleepSince: not null } => $"{task.Capability} {WaitingReason.OfSleep(task)}",
        { Progress: { } progress } => $"{task.Capability} {progress.Fraction:P0} {progress.Message}",
        _ => $"{task.Capability} is {StateOf(task)}",
    }));
}
