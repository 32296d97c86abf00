using AgentNet.Common.Schemas;
using AgentNet.People;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Says who approves the calls of a function, what they are asked, and which parameters they may change.</summary>
internal sealed class AddressedFunction(AIFunction function, Addressee to, string? question, string[] editable) : DelegatingAIFunction(function)
{
    public Addressee To => to;

    public string? Question => question;

    /// <summary>Returns null if no parameter is editable.</summary>
    public ApprovalEdit? CreateEdit(AIFunctionArguments arguments)
    {
        if (editable.Length == 0) return null;

        var whole = JsonSerializer.SerializeToNode(JsonSchema)!;
        var properties = new JsonObject(editable.Distinct().Select(name => KeyValuePair.Create(name, whole["properties"]![name]?.DeepClone())));
        foreach (var (name, field) in properties)
            if (field is JsonObject known) SchemaRules.Add(known, UnderlyingMethod?.GetParameters().FirstOrDefault(parameter => parameter.Name == name));
        var schema = new JsonObject { ["type"] = "object", ["properties"] = properties };
        foreach (var shared in (string[])["$defs", "definitions"])
            if (whole[shared] is { } definitions) schema[shared] = definitions.DeepClone();

        // A function that takes the task's context may have got it already.
        var values = arguments.Where(argument => argument.Value is not TaskContext).ToDictionary();
        return new ApprovalEdit(JsonSerializer.SerializeToElement(values, ChatInput.Json), JsonSerializer.SerializeToElement(schema));
    }

    /// <summary>Outside of a task nobody asks the role, and the framework takes the yes of the user who wants the call.</summary>
    protected override ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken) =>
        !to.IsPerson && AgentContext.Ambient is null && FunctionInvokingChatClient.CurrentContext is not null
            ? throw new AgentNetException(
                UnrecordedCalls.Unsupported,
                $"The function {Name} was not run: it needs the approval of {to}, and its agent runs outside of a task. Call net.MakeDurable for that agent.")
            : base.InvokeCoreAsync(arguments, cancellationToken);
}
