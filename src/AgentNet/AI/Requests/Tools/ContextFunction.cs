using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Fills in the parameter of a function that takes the <see cref="TaskContext"/>, and hides that parameter from the model.</summary>
internal sealed class ContextFunction : DelegatingAIFunction
{
    private readonly string _parameter;
    private readonly TaskContext _context;

    private ContextFunction(AIFunction function, string parameter, TaskContext context)
        : base(function)
    {
        _parameter = parameter;
        _context = context;
        var schema = JsonSerializer.SerializeToNode(function.JsonSchema)!;
        (schema["properties"] as JsonObject)?.Remove(parameter);
        (schema["required"] as JsonArray)?.RemoveAll(name => (string?)name == parameter);
        JsonSchema = JsonSerializer.SerializeToElement(schema);
    }

    public override JsonElement JsonSchema { get; }

    /// <summary>Returns a function without such a parameter as it is.</summary>
    public static AIFunction Bind(AIFunction function, TaskContext context) =>
        function.GetService<ContextFunction>() is null && FindParameter(function) is { } name ? new ContextFunction(function, name, context) : function;

    public static string? FindParameter(AIFunction function) =>
        function.UnderlyingMethod?.GetParameters().FirstOrDefault(parameter => parameter.ParameterType == typeof(TaskContext))?.Name;

    protected override ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken)
    {
        // The original arguments are a part of the conversation.
        var values = new Dictionary<string, object?>(arguments) { [_parameter] = _context };
        var bound = new AIFunctionArguments(values) { Services = arguments.Services, Context = arguments.Context };

        // The framework's middleware for functions takes the arguments from there.
        if (FunctionInvokingChatClient.CurrentContext is { } invocation && invocation.Arguments == arguments) invocation.Arguments = bound;
        return base.InvokeCoreAsync(bound, cancellationToken);
    }
}
