using System.Text.Json;
using AgentNet.Agents;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Models;

/// <summary>A function that asks a person for approval before each call.</summary>
internal sealed class ApprovedFunction(ApprovalRequiredAIFunction function, TaskContext context) : AIFunction
{
    public override string Name => function.Name;

    public override string Description => function.Description;

    public override JsonElement JsonSchema => function.JsonSchema;

    protected override async ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken)
    {
        var call = $"{Name} {JsonSerializer.Serialize(new Dictionary<string, object?>(arguments), AgentJson.Options)}";
        return await ApproveAsync(call) ? await function.InvokeAsync(arguments, cancellationToken) : "A person has refused this call.";
    }

    private Task<bool> ApproveAsync(string call)
    {
        if (FunctionApproval.FindAddressee(function) is { } to) return context.ApproveAsync(to, $"{context.Capability} wants to call {call}. May it?");

        // Another agent of the pool may continue the task, and must find the same question.
        var agent = context.TaskHistory.GetValue("agent", Tenant.Current.LeaveAgent(context.AgentId));
        return context.ApproveAsync($"{agent} wants to call {call}. May it?");
    }
}
