using System.Globalization;
using System.Text.Json;
using AgentNet.AI.Requests;
using AgentNet.Durable;
using AgentNet.Storage;
using Microsoft.Agents.AI.Workflows;
using Microsoft.Agents.AI.Workflows.Checkpointing;

namespace AgentNet.Models.Workflows.Checkpoints;

/// <summary>Runs a workflow that a release up to 6e5884f5 has begun or may continue. Frozen: those releases read and write the same steps.</summary>
internal static class CheckpointedRun
{
    /// <summary>Whether the first run in the current step uses checkpoints. A task has only one series of them.</summary>
    /// <param name="isNew">Whether the step has no runs of the other kind.</param>
    public static async Task<bool> IsNeededAsync(TaskContext context, bool isNew)
    {
        const string Owner = "step with checkpoints";
        var (history, scope) = (context.TaskHistory, StepScope.NameOf(context));
        if (await context.Steps.FindAsync(Owner) is { } owner) return owner.GetString() == scope;
        if (!isNew) return false;

        // A workflow that waits in its first executor has no checkpoint yet, but its operations are outside of the order.
        var isNeeded = !history.Services.Format.CanUse(Feature.ExecutorSteps)
            || (history.HasUnorderedWork() && !context.Models.Names.HasEarlierRuns)
            || (await context.Steps.FindAsync("checkpoint 1") is { ValueKind: JsonValueKind.Object } first && first.TryGetProperty("runnerData", out _));
        return isNeeded && JsonSerializer.Deserialize<string>(await history.SaveValueAsync(Owner, JsonSerializer.SerializeToUtf8Bytes(scope))) == scope;
    }

    public static Task<Run> RunAsync<TInput>(TaskContext context, Workflow workflow, TInput input)
        where TInput : notnull => TaskHistory.OutsideOfOrderAsync(async () =>
    {
        // Its executors are no steps, and would run.
        context.TaskHistory.DryRun?.NoteRefusal("The workflow continues from a checkpoint, and its executors do not run in a check.");
        await context.TaskHistory.HaltIfDryAsync("a workflow");

        var (store, stop) = (new Store(context.Steps), context.CancellationToken);
        var manager = CheckpointManager.CreateJson(store);
        var done = await store.CountDoneAsync();

        // The runs of members are counted from the checkpoint, so each checkpoint needs names of its own.
        StepScope.Enter(context, () => $"after checkpoint {done}");
        ExecutorProxy.IsBypassed.Value = true;
        var run = done > 0
            ? await InProcessExecution.ResumeAsync(workflow, new CheckpointInfo(context.TaskId, $"{done}"), manager, stop)
            : await InProcessExecution.RunAsync(workflow, input, manager, context.TaskId, stop);
        if (!run.OutgoingEvents.OfType<WorkflowErrorEvent>().Any()) await store.NoteOutputsAsync(run);
        return run;
    });

    /// <summary>Stores the checkpoints as steps of the task, each under the number of workflow steps that were done.</summary>
    private sealed class Store(TaskSteps steps) : JsonCheckpointStore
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
            await FindAsync(int.Parse(key.CheckpointId, CultureInfo.InvariantCulture))
            ?? throw new KeyNotFoundException($"There is no checkpoint {key.CheckpointId}.");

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
