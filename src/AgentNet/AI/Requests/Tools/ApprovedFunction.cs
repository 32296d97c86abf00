using System.Globalization;
using AgentNet.AI.Inspection;
using AgentNet.AI.Metering;
using AgentNet.Durable;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>A function that asks a person for approval before each call. The framework sees a plain one, so its loop waits instead of ending.</summary>
internal sealed class ApprovedFunction(AIFunction function, TaskContext context) : DelegatingAIFunction(function)
{
    public override object? GetService(Type serviceType, object? serviceKey = null) =>
        serviceType == typeof(ApprovalRequiredAIFunction) ? null : base.GetService(serviceType, serviceKey);

    /// <summary>Returns the result for the model if the call may not run, and otherwise the arguments that were approved.</summary>
    public async Task<(string? Refusal, AIFunctionArguments Approved)> AskAsync(AIFunctionArguments arguments)
    {
        var call = ModelCall.Current is { } current && current.Function?.GetService<ApprovedFunction>() == this ? current : null;
        if (call is not { IsApproved: true } && await FindRefusalAsync(call, arguments) is { } refusal)
        {
            context.TaskHistory.WithdrawVerdict(call?.Verdict);
            return (refusal, arguments);
        }

        if (call is null) return (null, arguments);

        var confirmed = await new FunctionRules(context, call).ConfirmAsync(InnerFunction, arguments);

        // The program's own invoker, and the framework's middleware for functions, take the arguments from there.
        if (confirmed.Approved != arguments) FunctionInvokingChatClient.CurrentContext?.Arguments = confirmed.Approved;
        return confirmed;
    }

    protected override async ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken)
    {
        var (refusal, approved) = await AskAsync(arguments);
        return refusal ?? await base.InvokeCoreAsync(approved, cancellationToken);
    }

    private async Task<string?> FindRefusalAsync(ModelCall? call, AIFunctionArguments arguments)
    {
        if (FindUnusable(arguments) is { } unusable)
            return $"Error: nothing was done, since the argument '{unusable}' is missing or has the wrong type. Call {Name} again with all its arguments.";

        return StoredVerdict.FindDenial(await Approval.AskAsync(context, call, InnerFunction, arguments, appliesEdits: call is not null));
    }

    private static bool IsNumber(object? value) =>
        double.TryParse(Convert.ToString(value, CultureInfo.InvariantCulture), NumberStyles.Float, CultureInfo.InvariantCulture, out _);

    /// <summary>Returns a parameter for which the call would fail after its approval. Functions are less strict than their schemas: "5" is a number.</summary>
    private string? FindUnusable(AIFunctionArguments arguments) =>
        JsonSchema.ItemsOf("required").Select(name => name.ToString()).FirstOrDefault(name => !arguments.TryGetValue(name, out var value)
            || (JsonSchema.Find("properties")?.Find(name)?.TextOf("type") is "integer" or "number" && !IsNumber(value)));
}
