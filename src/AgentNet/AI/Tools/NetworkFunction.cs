using AgentNet.Agents;
using AgentNet.Exchanges;
using AgentNet.Messages;
using Microsoft.Extensions.AI;

namespace AgentNet.ModelSteps;

/// <summary>A capability of the network as a function for a model. Each call is a sub-task.</summary>
/// <param name="waitForAgent">Waits until an agent offers the capability.</param>
internal sealed class NetworkFunction(Capability capability, TaskContext context, Func<Task> waitForAgent) : AIFunction
{
    private readonly CapabilityFunction _function = new(capability);

    public string Capability => capability.Name;

    public override string Name => _function.Name;

    public override string Description => capability.Description;

    public override JsonElement JsonSchema => JsonSerializer.SerializeToElement(_function.InputSchema);

    protected override async ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken)
    {
        try
        {
            await waitForAgent();
            var result = await context.CallToolAsync(capability.Name, _function.InputOf(arguments), ModelCall.Current?.Run.MemberName ?? "");
            return result.ValueKind == JsonValueKind.String ? result.GetString() : result;
        }
        catch (Exception failed) when (failed is SubTaskException or AgentNetException)
        {
            if (context.Exchange is not null) await context.Exchange.HaltIfEndedAsync();

            if (failed is AgentNetException && failed.Message.StartsWith(CallResults.Denied, StringComparison.Ordinal)) return failed.Message;

            // The model may correct its input, or find another way. It may also repeat what it reads to a customer.
            return $"Error: {(context.Person is not null || context.Exchange?.PublishesParts == true ? Redact(failed) : failed.Message)}";
        }
    }

    /// <summary>Keeps only the text of a failure that an agent has written for its caller.</summary>
    private static string Redact(Exception failed) => failed switch
    {
        SubTaskException { Outcome: { State: TaskState.Failed, Problem: { Code: not (Problem.AgentError or "sub-task-failed") } problem } } => problem.Message,
        SubTaskException => "the tool failed.",
        _ => failed.Message,
    };
}
