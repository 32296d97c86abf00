using System.Reflection;
using AgentNet.AI.Requests;
using AgentNet.Durable.Warnings;
using Microsoft.Agents.AI.Workflows;

namespace AgentNet.Models.Workflows;

/// <summary>Runs each invocation of an executor as a step. A replay skips its code, and repeats what that has done to the workflow.</summary>
/// <param name="isShared">Whether other runs use the same object at the same time. Its fields then belong to none of them.</param>
/// <param name="names">The stable name of each executor of the workflow, by its id.</param>
internal sealed class DurableExecutor(Executor inner, bool isShared, Dictionary<string, string> names, TaskContext task, string name)
    : ExecutorProxy(inner, task, name)
{
    private Lock StateLock => TaskWorkflows.Of(Context).StateLock;

    protected override Task<object?> HandleAsync(object message, IWorkflowContext flow, CancellationToken stop) =>
        RunStepAsync(Position, recorder => InvokeAsync(message, recorder, stop), flow, stop);

    protected override ValueTask InitializeAsync(IWorkflowContext context, CancellationToken cancellationToken = default) =>
        FrameworkMembers.Initialize.Call<ValueTask>(Inner, context, cancellationToken);

    protected override ValueTask OnMessageDeliveryStartingAsync(IWorkflowContext context, CancellationToken cancellationToken = default) =>
        RunHookAsync(FrameworkMembers.DeliveryStarting, "starting", context, cancellationToken);

    protected override async ValueTask OnMessageDeliveryFinishedAsync(IWorkflowContext context, CancellationToken cancellationToken = default)
    {
        try
        {
            await base.OnMessageDeliveryFinishedAsync(context, cancellationToken);

            // After a failure, the step would store the result of half a delivery.
            if (!HasFailed) await RunHookAsync(FrameworkMembers.DeliveryFinished, "finished", context, cancellationToken);
        }
        catch (OperationCanceledException error)
        {
            // The framework would ignore it here, and go on without the executor's messages.
            throw new TargetInvocationException(error);
        }
    }

    private bool Overrides(MethodInfo hook) =>
        Inner.GetType().GetMethod(hook.Name, FrameworkMembers.AnyInstance, [typeof(IWorkflowContext), typeof(CancellationToken)])!.DeclaringType
        != typeof(Executor);

    private async ValueTask RunHookAsync(MethodInfo hook, string suffix, IWorkflowContext flow, CancellationToken stop)
    {
        if (Overrides(hook)) await RunStepAsync($"{Position} {suffix}", CallAsync, flow, stop);

        async Task<object?> CallAsync(IWorkflowContext recorder)
        {
            await hook.Call<ValueTask>(Inner, recorder, stop);
            return null;
        }
    }

    private async Task<object?> RunStepAsync(string step, Func<IWorkflowContext, Task<object?>> code, IWorkflowContext flow, CancellationToken stop)
    {
        EffectRecorder? recorder = null;
        var done = await Context.Steps.OnceAsync(step, async () =>
        {
            var savesItself = Overrides(FrameworkMembers.Checkpointing);
            var fields = isShared || savesItself ? null : new ExecutorFields(Inner);
            var result = await code(recorder = new EffectRecorder(flow, StateLock));
            var checkpoint = new EffectRecorder(recorder, StateLock);
            if (savesItself) await OnCheckpointingAsync(checkpoint, stop);

            var effects = recorder.Export(result, Warn).ConvertAll(effect => Readdress(effect, names.GetValueOrDefault));
            return new Invocation(StoredValue.Of(result, Warn), effects, [.. fields?.FindChanges(Warn) ?? []], checkpoint.Export(result: null, Warn));
        });

        if (recorder is null) await ReplayAsync(done, flow, stop);
        else await recorder.FlushAsync();
        return done.Result is { IsLost: false } stored ? stored.Value : null;
    }

    private async Task ReplayAsync(Invocation done, IWorkflowContext flow, CancellationToken stop)
    {
        var replayed = new EffectRecorder(flow, StateLock);
        foreach (var effect in done.Effects)
            await Readdress(effect, receiver => names.FirstOrDefault(pair => pair.Value == receiver).Key).ReplayAsync(replayed, done.Result);
        await replayed.FlushAsync();

        ExecutorFields.Restore(Inner, done.Fields);
        if (done.Checkpoint.Count == 0) return;

        var checkpoint = new EffectRecorder(flow, StateLock);
        foreach (var effect in done.Checkpoint) await effect.ReplayAsync(checkpoint, result: null);
        foreach (var (_, callback) in RestoringCallbacks) await callback(checkpoint, stop);
        await OnCheckpointRestoredAsync(checkpoint, stop);
    }

    /// <summary>A receiver is stored by its name, since its id may be random.</summary>
    private static Effect Readdress(Effect effect, Func<string, string?> translate) =>
        effect is { Kind: EffectKind.Message, Key: { } receiver } ? effect with { Key = translate(receiver) ?? receiver } : effect;

    private void Warn(string loss) =>
        Context.TaskHistory.Advise(new CodeWarning("not-durable", Id, $"The executor '{Id}' may not survive a crash, a retry or a sleep: {loss}"));

    /// <param name="Checkpoint">The state that the executor's own OnCheckpointingAsync has saved after the invocation.</param>
    private sealed record Invocation(StoredValue? Result, List<Effect> Effects, List<Effect> Fields, List<Effect> Checkpoint);
}
