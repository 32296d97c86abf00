using System.Text.Json;
using AgentNet.Agents;
using AgentNet.AI.Exchanges;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.Common;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.AI.Requests.Tools;

/// <summary>
/// A call that an operator has dropped. If its function is an agent, that may have finished calls of its own. The model
/// learns of those, and the next agent that makes one gets its earlier result.
/// </summary>
internal readonly struct DroppedCall(TaskContext context, ModelCall call)
{
    public const string Result =
        "Error: an update has changed this function, so the call was not completed, even if a person has approved it. "
        + "If it is still needed, make a new call. Otherwise tell the user.";

    private string Step => $"{call.Step} dropped";

    private TaskHistory History => context.TaskHistory;

    /// <summary>Returns the result for the model. Used inside the step of the call.</summary>
    public async Task<string> EndAsync()
    {
        var finished = await context.Steps.FindOrRunAsync(Step, ReadFinishedAsync);
        History.DropUnreachedQuestions();
        context.Turn.AddReplacedCalls(finished.Results);
        return finished.Names.Count == 0
            ? Result
            : $"{Result} These calls inside it have run, and stay in effect: {string.Join("; ", finished.Names)}";
    }

    /// <summary>Called when a replay passes the step of any call.</summary>
    public async ValueTask RecallAsync()
    {
        if (await context.Steps.FindAsync(Step) is { } stored) context.Turn.AddReplacedCalls(stored.Deserialize<Finished>(AgentJson.Options)!.Results);
    }

    private async Task<Finished> ReadFinishedAsync()
    {
        var (stored, stop) = (context.Services.GetRequiredService<StoredCalls>(), context.CancellationToken);
        var (taskId, prefix) = (context.Request.Id, $"{call.Step}/");
        var calls = await ReadAsync(taskId, prefix);
        foreach (var unreached in History.ListUnreachedCalls())
        {
            if (await History.FindSubTaskAsync(unreached) is not { } subTask || !ChatInput.Is(subTask.Request.Input)) continue;

            // A keyed agent goes on in its own task, and must end before another one may do its work.
            Task ending = context.FinishCallAsync<JsonElement>(unreached, subTask);
            await ending.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (ending.Exception?.InnerException is not SubTaskException) await ending;

            var below = await History.Services.FindAsync(new FindTasks { BelowIds = { subTask.Request.Id }, Limit = int.MaxValue }, stop);
            foreach (var task in below.Values.Prepend(subTask)) calls.AddRange(await ReadAsync(task.Request.Id, ""));
        }

        var finished = new Finished([], []);
        foreach (var made in calls.Where(made => !made.IsUndone && !Handoffs.Is(made.Content.Name)))
        {
            if (CallResults.StateOf(made.Result) != ToolCallState.Completed) continue;

            ReplacedCalls.Add(finished.Results, made.Content, made.Result, FunctionResult.FindFile(made.Result));
            ReplacedCalls.AddSimilar(finished.Results, made.Content, made.Content.Name, made.Result);
            finished.Names.Insert(0, $"{made.Content.Name} {JsonSerializer.Serialize(made.Content.Arguments, ChatInput.Json)}");
        }

        return finished;

        Task<List<StoredCalls.Call>> ReadAsync(string id, string prefix) => Retry.WhileUnavailableAsync(() => stored.ReadAsync(id, stop, prefix), stop);
    }

    private sealed record Finished(Dictionary<string, string> Results, List<string> Names);
}
