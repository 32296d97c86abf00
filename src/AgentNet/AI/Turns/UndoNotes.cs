using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Common;
using AgentNet.Durable.Undo;
using AgentNet.Exchanges;
using AgentNet.Messages;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Turns;

/// <summary>Marks the calls in a transcript that were undone, so that neither the person nor the next answer takes them for done.</summary>
internal sealed class UndoNotes(TaskContext context, StoredCalls calls) : IUndoObserver
{
    // The names of requests to models must not depend on how far the replay has got.
    public void Begin() => context.Remove<TaskModels>();

    public Task UndoneInAsync(string step) => context.Exchange?.AddUndoAsync(step) ?? Task.CompletedTask;

    public async Task TakenBackAsync(TaskInfo subTask, string undoingTaskId)
    {
        if (context.Exchange is not { } exchange) return;

        var (tasks, stop) = (exchange.Services.Tasks, context.CancellationToken);
        var below = await Retry.WhileUnavailableAsync(() => tasks.FindAsync(new FindTasks { BelowIds = { undoingTaskId }, Limit = int.MaxValue }, stop), stop);
        HashSet<string> undone = [];
        foreach (var id in below.Where(task => task.Request.TakesBack).Select(task => task.Request.Id).Prepend(undoingTaskId))
        {
            var made = await Retry.WhileUnavailableAsync(() => calls.ReadAsync(id, stop), stop);
            undone.UnionWith(made.Where(call => call.IsUndone).Select(call => ReplacedCalls.KeyOf(call.Content)));
        }

        // An agent that is a tool by its name has no step around its sub-task, so only its result tells which call that was.
        var (tool, answer) = (CapabilityFunction.NameOf(subTask.Request.Capability), ChatInput.TextOf(await context.ReadContentAsync(subTask.Result)));
        await exchange.AddUndosAsync(call => undone.Contains(ReplacedCalls.KeyOf(call.Proposed))
            || (call.Content.Name == tool && call.Result?.Contents[0] is FunctionResultContent result && $"{result.Result}" == answer));
    }
}
