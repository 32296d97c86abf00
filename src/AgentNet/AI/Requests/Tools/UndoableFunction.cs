using AgentNet.Durable;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>A function whose work is a step with an undo. Approvals and middleware stay outside of that step, so a replay can pass them again.</summary>
internal sealed class UndoableFunction(AIFunction function, Func<JsonElement, AIFunctionArguments, Task> undo) : DelegatingAIFunction(function)
{
    protected override async ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken)
    {
        if (TaskContext.Current is not { TaskHistory: not null, HasCompleted: false } context) return await base.InvokeCoreAsync(arguments, cancellationToken);

        var step = ModelCall.Current is { } call ? $"{call.FormerName ?? Name} ({call.Step})" : Name;
        var result = await context.Steps.EachAsync(step, RunAsync, undo: done => undo(done, arguments));
        return result.ValueKind == JsonValueKind.Null ? null : result;

        async Task<JsonElement> RunAsync() =>
            JsonSerializer.SerializeToElement(await base.InvokeCoreAsync(arguments, cancellationToken), JsonSerializerOptions);
    }
}
