using System.Globalization;
using System.Text.Json;
using AgentNet.History;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Agents.AI.Workflows.Checkpointing;

namespace AgentNet;

/// <summary>Runs workflows of Microsoft Agent Framework within tasks.</summary>
public static class FrameworkWorkflows
{
    /// <summary>
    /// Runs a workflow to its end. Each of its steps is a checkpoint: when the node dies or the task is retried, the workflow continues
    /// from the last one, on any node. If it had ended already, the steps that produced its outputs run again.
    /// </summary>
    public static Task<Run> RunWorkflowAsync<TInput>(this TaskContext context, Workflow workflow, TInput input)
        where TInput : notnull
    {
        // The framework would report the exception of a sleep as the failure of an executor, and its checkpoints skip what executors have called.
        context.TaskHistory.ThrowsToSleep = false;
        return TaskHistory.OutsideOfOrderAsync(() => RunAsync(context, workflow, input));
    }

    private static async Task<Run> RunAsync<TInput>(TaskContext context, Workflow workflow, TInput input)
        where TInput : notnull
    {
        var (store, stop) = (new Checkpoints(context.Steps), context.CancellationToken);
        var manager = CheckpointManager.CreateJson(store);
        var done = await store.CountDoneAsync();
        var run = done > 0
            ? await InProcessExecution.ResumeAsync(workflow, new CheckpointInfo(context.TaskId, $"{done}"), manager, stop)
            : await InProcessExecution.RunAsync(workflow, input, manager, context.TaskId, stop);
        var failure = run.OutgoingEvents.OfType<WorkflowErrorEvent>().FirstOrDefault();
        if (failure is null)
        {
            await store.NoteOutputsAsync(run);
            return run;
        }

        await run.DisposeAsync();
        throw new AgentNetException("agent-error", $"The workflow failed: {failure.Exception?.Message}", failure.Exception);
    }

    /// <summary>Stores the checkpoints as steps of the task, each under the number of workflow steps that were done.</summary>
    private sealed class Checkpoints(TaskSteps steps) : JsonCheckpointStore
    {
        private const string BeforeOutputs = "checkpoint before outputs";

        private int _known;

        /// <summary>The number of workflow steps that do not have to run again.</summary>
        public async Task<int> CountDoneAsync()
        {
            JsonElement? last = null;
            while (await FindAsync(_known + 1) is { } next) (last, _known) = (next, _known + 1);
            if (last is null || !HasEnded(last.Value)) return _known;

            // Checkpoints do not contain the outputs, and a workflow that resumes after its last step never ends. So its last steps run again.
            return (await steps.FindAsync(BeforeOutputs))?.GetInt32() ?? _known - 1;
        }

        public async Task NoteOutputsAsync(Run run)
        {
            var before = run.OutgoingEvents.TakeWhile(happened => happened is not WorkflowOutputEvent).OfType<SuperStepStartedEvent>().LastOrDefault();
            if (before is not null) await steps.FindOrRunAsync(BeforeOutputs, () => Task.FromResult(before.StepNumber));
        }

        public override async ValueTask<CheckpointInfo> CreateCheckpointAsync(string sessionId, JsonElement value, CheckpointInfo? parent = null)
        {
            // A step that runs again may have another result. The first one stays stored.
            var number = parent is null ? 1 : int.Parse(parent.CheckpointId, CultureInfo.InvariantCulture) + 1;
            if (number > _known) await steps.SaveAsync(NameOf(number), value);
            _known = Math.Max(_known, number);
            return new CheckpointInfo(sessionId, $"{number}");
        }

        public override async ValueTask<JsonElement> RetrieveCheckpointAsync(string sessionId, CheckpointInfo key) =>
            await FindAsync(int.Parse(key.CheckpointId, CultureInfo.InvariantCulture)) ?? throw new KeyNotFoundException($"There is no checkpoint {key.CheckpointId}.");

        public override ValueTask<IEnumerable<CheckpointInfo>> RetrieveIndexAsync(string sessionId, CheckpointInfo? withParent = null) =>
            new(Enumerable.Range(1, _known).Select(number => new CheckpointInfo(sessionId, $"{number}")));

        private static bool HasEnded(JsonElement checkpoint) =>
            checkpoint.TryGetProperty("runnerData", out var runner)
            && runner.TryGetProperty("queuedMessages", out var messages) && !messages.EnumerateObject().Any()
            && runner.TryGetProperty("outstandingRequests", out var requests) && requests.GetArrayLength() == 0;

        private static string NameOf(int number) => $"checkpoint {number}";

        private Task<JsonElement?> FindAsync(int number) => steps.FindAsync(NameOf(number));
    }
}
