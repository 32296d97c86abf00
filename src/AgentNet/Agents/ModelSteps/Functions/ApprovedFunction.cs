using System.Globalization;
using AgentNet.Steps;
using Microsoft.Extensions.AI;

namespace AgentNet.ModelSteps;

/// <summary>A function that asks a person for approval before each call. The framework sees a plain one, so its loop waits instead of ending.</summary>
internal sealed class ApprovedFunction(AIFunction function, TaskContext context) : DelegatingAIFunction(function)
{
    public override object? GetService(Type serviceType, object? serviceKey = null) =>
        serviceType == typeof(ApprovalRequiredAIFunction) ? null : base.GetService(serviceType, serviceKey);

    /// <summary>Returns null if the call may run, and otherwise the result for the model.</summary>
    public async Task<string?> AskAsync(AIFunctionArguments arguments)
    {
        var call = ModelCall.Current is { } current && current.Function?.GetService<ApprovedFunction>() == this ? current : null;
        if (call is { IsApproved: true }) return null;
        if (FindUnusable(arguments) is { } unusable)
            return $"Error: nothing was done, since the argument '{unusable}' is missing or has the wrong type. Call {Name} again with all its arguments.";

        return await Approval.AskAsync(context, call, InnerFunction, arguments) ? null : "A person has refused this call.";
    }

    protected override async ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken) =>
        await AskAsync(arguments) ?? await base.InvokeCoreAsync(arguments, cancellationToken);

    private static bool IsNumber(object? value) =>
        double.TryParse(Convert.ToString(value, CultureInfo.InvariantCulture), NumberStyles.Float, CultureInfo.InvariantCulture, out _);

    /// <summary>Returns a parameter for which the call would fail after its approval. Functions are less strict than their schemas: "5" is a number.</summary>
    private string? FindUnusable(AIFunctionArguments arguments) =>
        JsonSchema.ItemsOf("required").Select(name => name.ToString()).FirstOrDefault(name => !arguments.TryGetValue(name, out var value)
            || (JsonSchema.Find("properties")?.Find(name)?.TextOf("type") is "integer" or "number" && !IsNumber(value)));
}
