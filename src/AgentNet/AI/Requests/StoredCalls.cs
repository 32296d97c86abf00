using AgentNet.AI.Inspection;
using AgentNet.Durable;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests;

/// <summary>
/// Reads the finished function calls of a task from its history. Unlike a transcript, that has the calls of all agents: also of those inside a function,
/// a method or an executor.
/// </summary>
internal sealed class StoredCalls(HistoryStore histories, PayloadStore payloads, TaskHistories engine)
{
    /// <summary>Returns the newest first. A call whose arguments a person has edited comes in both forms.</summary>
    /// <param name="prefix">The beginning of the names of their steps.</param>
    public async Task<List<Call>> ReadAsync(string taskId, CancellationToken stop, string prefix = "")
    {
        taskId = Tenant.Current.Enter(taskId);
        var stored = await histories.ReadAsync(taskId, stop);
        HashSet<RecordedOperation> undone = [];
        foreach (var work in stored.UndoLog.Undone)
            for (var outer = work.Operation.Parent; outer is not null; outer = outer.Parent) undone.Add(outer);

        List<Call> calls = [];
        foreach (var step in Enumerable.Reverse(stored.Operations).Where(step => !step.IsDropped && (step.IsCompleted || undone.Contains(step))))
        {
            if (step.Begun.Kind != OperationKind.Step || CallPlace.Parse(step.Begun.Name) is not { } place) continue;
            if (!place.Run.StartsWith(prefix, StringComparison.Ordinal)) continue;
            if (await FindAsync(Slots.OfStep(place.AnswerStep)) is not { } answer || place.FindIn(answer) is not { } content) continue;

            var outcome = await FindAsync(step.Begun.Slot) is { } json ? FunctionOutcome.Read(json) : null;
            calls.Add(new Call(content, outcome?.Result, undone.Contains(step)));
            if (outcome?.Amendment?.Arguments is { } edits)
                calls.Add(calls[^1] with { Content = new(content.CallId, content.Name, ApprovalEdit.Apply(edits, content.Arguments)) });
        }

        return calls;

        async Task<JsonElement?> FindAsync(string slot) => stored.Values.TryGetValue(stored.NameOf(slot), out var small)
            && (small ?? await payloads.FindAsync(taskId, stored.NameOf(slot), stop)) is { } content ? JsonElement.Parse(content) : null;
    }

    /// <summary>Whether this build of the program has begun all calls of a task. False if the task has expired.</summary>
    public async Task<bool> IsOfThisBuildAsync(string taskId, CancellationToken stop)
    {
        var stored = await histories.ReadAsync(Tenant.Current.Enter(taskId), stop);
        return !stored.IsEmpty && stored.Operations.TrueForAll(
            operation => operation.Begun.Kind is not (OperationKind.Step or OperationKind.Call) || operation.Begun.Build == engine.Build);
    }

    public sealed record Call(FunctionCallContent Content, object? Result, bool IsUndone);
}
