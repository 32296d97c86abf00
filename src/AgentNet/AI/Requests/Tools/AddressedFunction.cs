using AgentNet.AI.Inspection;
using AgentNet.Common.Schemas;
using AgentNet.People;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>
/// Says who approves the calls of a function, what they are asked, and which parameters they may change. A function has one
/// layer for each call of ApprovedBy, and the outermost one speaks for all.
/// </summary>
internal sealed class AddressedFunction(AIFunction function, Addressee to, string? question, string[] editable) : DelegatingAIFunction(function)
{
    // In the order of the code, except that the approver who may edit comes first: all others approve that edit.
    private readonly Layer[] _layers =
    [
        .. (function.GetService<AddressedFunction>()?._layers ?? []).Append(new Layer(to, question, editable)).OrderBy(layer => layer.Editable is []),
    ];

    /// <summary>The first role that must approve, or else the person.</summary>
    public Addressee To => _layers.Select(layer => layer.To).FirstOrDefault(one => !one.IsPerson, to);

    /// <summary>Returns a demand for each layer. With four eyes, two layers of one role need two people.</summary>
    public Addressee?[] ListDemands(bool outermostFirst = false)
    {
        if (_layers.Length == 1) return [to];

        List<Addressee?> demands = [];
        foreach (var demand in _layers.Select(layer => layer.To).OrderBy(one => !outermostFirst || !ReferenceEquals(one, to)))
        {
            var needsOther = demands.Exists(earlier => earlier!.NeedsFourEyes && earlier.IsSameAs(demand));
            demands.Add((needsOther ? demand.WithFourEyes() : demand).Insist().After(demands));
        }

        return [.. demands];
    }

    /// <summary>Returns the text for an approver. Any own text is preferred, since the usual one shows all arguments.</summary>
    public string? FindQuestion(Addressee? approver) =>
        _layers.OrderBy(layer => !layer.To.IsSameAs(approver)).Select(layer => layer.Question).FirstOrDefault(text => text is not null);

    /// <summary>Returns null if no parameter is editable.</summary>
    /// <param name="recorded">All arguments with their defaults, which the fields of a record must show. Null if the approval has no record.</param>
    public ApprovalEdit? CreateEdit(AIFunctionArguments arguments, JsonElement? recorded)
    {
        if (_layers[0].Editable is not [_, ..] names) return null;

        var whole = JsonSerializer.SerializeToNode(JsonSchema)!;
        var properties = new JsonObject(names.Distinct().Select(name => KeyValuePair.Create(name, whole["properties"]![name]?.DeepClone())));
        foreach (var (name, field) in properties)
            if (field is JsonObject known) SchemaRules.Add(known, UnderlyingMethod?.GetParameters().FirstOrDefault(parameter => parameter.Name == name));
        var schema = new JsonObject { ["type"] = "object", ["properties"] = properties };
        foreach (var shared in (string[])["$defs", "definitions"])
            if (whole[shared] is { } definitions) schema[shared] = definitions.DeepClone();

        // A function that takes the task's context may have got it already.
        var values = arguments.Where(argument => argument.Value is not TaskContext).ToDictionary();
        foreach (var name in names)
            if (recorded?.Find(name) is { ValueKind: JsonValueKind.Object or JsonValueKind.Array } complete) values[name] = complete;
        return new ApprovalEdit(JsonSerializer.SerializeToElement(values, ChatInput.Json), JsonSerializer.SerializeToElement(schema));
    }

    /// <summary>Outside of a task nobody asks the role, and the framework takes the yes of the user who wants the call.</summary>
    protected override ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken) =>
        !to.IsPerson && AgentContext.Ambient is null && FunctionInvokingChatClient.CurrentContext is not null
            ? throw new AgentNetException(
                UnrecordedCalls.Unsupported,
                $"The function {Name} was not run: it needs the approval of {to}, and its agent runs outside of a task. Call net.MakeDurable for that agent.")
            : base.InvokeCoreAsync(arguments, cancellationToken);

    private sealed record Layer(Addressee To, string? Question, string[] Editable);
}
