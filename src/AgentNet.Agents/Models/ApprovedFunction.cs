using System.Globalization;
using System.Text.Json;
using AgentNet.Agents;
using AgentNet.Steps;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet.ReadyAgents.Models;

/// <summary>A function that asks a person for approval before each call.</summary>
internal sealed class ApprovedFunction(AIFunction function, TaskContext context) : AIFunction
{
    public override string Name => function.Name;

    public override string Description => function.Description;

    public override JsonElement JsonSchema => function.JsonSchema;

    protected override async ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken)
    {
        if (FindUnusable(arguments) is { } unusable)
            return $"Error: nothing was done, since the argument '{unusable}' is missing or has the wrong type. Call {Name} again with all its arguments.";

        if (context.Exchange is not null) await context.Exchange.BeginApprovalAsync();
        if (!await ApproveAsync(arguments)) return "A person has refused this call.";

        if (context.Exchange is not null) await context.Exchange.EndApprovalAsync();
        return await function.InvokeAsync(arguments, cancellationToken);
    }

    private static bool IsNumber(object? value) =>
        double.TryParse(Convert.ToString(value, CultureInfo.InvariantCulture), NumberStyles.Float, CultureInfo.InvariantCulture, out _);

    /// <summary>Returns a parameter for which the call would fail after its approval. Functions are less strict than their schemas: "5" is a number.</summary>
    private string? FindUnusable(AIFunctionArguments arguments) =>
        JsonSchema.ItemsOf("required").Select(name => name.ToString()).FirstOrDefault(name => !arguments.TryGetValue(name, out var value)
            || (JsonSchema.Find("properties")?.Find(name)?.TextOf("type") is "integer" or "number" && !IsNumber(value)));

    private Task<bool> ApproveAsync(AIFunctionArguments arguments)
    {
        // A call that waits keeps its question if an update rewords it.
        if (function.GetService<FunctionApproval.Addressed>() is { } approval)
            return context.ApproveAsync(approval.To, context.TaskHistory.GetValue("question", ApprovalQuestion.Write(approval.Question, function, arguments)));

        // Another agent of the pool may continue the task, and must find the same question.
        var agent = context.TaskHistory.GetValue("agent", Tenant.Current.LeaveAgent(context.AgentId));
        var call = $"{Name} {JsonSerializer.Serialize(new Dictionary<string, object?>(arguments), AgentJson.Options)}";
        return context.ApproveAsync($"{agent} wants to call {call}. May it?");
    }
}
