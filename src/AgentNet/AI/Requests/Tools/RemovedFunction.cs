using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Takes the place of a function that an update has removed, so that the loop gets to the step of a stored call.</summary>
internal sealed class RemovedFunction(string name) : AIFunction
{
    public override string Name => name;

    protected override ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken) =>
        new($"Error: the function {name} no longer exists.");
}
