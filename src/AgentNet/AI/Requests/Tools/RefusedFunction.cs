using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Takes the place of a function that the task may not use. Each call is refused, and the model can go on without it.</summary>
/// <param name="allowedAs">The name that would have to be in the task's list.</param>
internal sealed class RefusedFunction(string name, string allowedAs, TaskContext context) : AIFunction
{
    public override string Name => name;

    protected override async ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken) =>
        $"Error: {(await context.RefuseAsync(allowedAs)).Message}";
}
