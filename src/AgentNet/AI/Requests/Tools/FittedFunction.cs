using System.Security.Cryptography;
using System.Text;
using AgentNet.Agents;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>
/// Gives a function a name and a schema that every model server accepts. A server refuses the whole request if it does not accept one function.
/// </summary>
internal sealed class FittedFunction : DelegatingAIFunction
{
    private const int MaxNameLength = 64;

    // Keywords that some servers refuse at the top level of a schema.
    private static readonly string[] Refused = ["oneOf", "anyOf", "allOf", "not", "enum", "$ref"];

    private readonly bool _isWrapped;

    private FittedFunction(AIFunction function, string name)
        : base(function)
    {
        Name = name;
        JsonSchema = function.JsonSchema;
        if (!IsRefused(function.JsonSchema)) return;

        // The whole input becomes one field, and references to the root of the schema are adjusted.
        _isWrapped = true;
        var input = JsonNode.Parse(function.JsonSchema.GetRawText().Replace("\"$ref\":\"#", $"\"$ref\":\"#/properties/{CapabilityFunction.Input}", StringComparison.Ordinal));
        JsonSchema = JsonSerializer.SerializeToElement(new JsonObject
        {
            ["type"] = "object",
            ["properties"] = new JsonObject { [CapabilityFunction.Input] = input },
            ["required"] = new JsonArray(CapabilityFunction.Input),
        });
    }

    public override string Name { get; }

    public override JsonElement JsonSchema { get; }

    public string OriginalName => InnerFunction.Name;

    /// <summary>Gives each function a unique name. The same functions in the same order get the same names on every node.</summary>
    public static IList<AITool> Fit(IEnumerable<AITool> tools)
    {
        var names = new HashSet<string>();
        return [.. tools.Select(tool => tool is AIFunction function ? Fit(function, names) : tool)];
    }

    /// <summary>Returns the function of a call as the program has written it, with the arguments that it gets.</summary>
    public static (AIFunction Function, AIFunctionArguments Arguments) Unwrap(FunctionInvocationContext call) =>
        call.Function.GetService<FittedFunction>() is { } fitted ? (fitted.InnerFunction, fitted.Unwrap(call.Arguments)) : (call.Function, call.Arguments);

    /// <summary>Returns the arguments as the function gets them.</summary>
    public AIFunctionArguments Unwrap(AIFunctionArguments arguments)
    {
        // Some models send the fields of the input without the field around them.
        if (_isWrapped && arguments.TryGetValue(CapabilityFunction.Input, out var input) && JsonSerializer.SerializeToElement(input, AIJsonUtilities.DefaultOptions) is { ValueKind: JsonValueKind.Object } fields)
            arguments = new AIFunctionArguments(fields.EnumerateObject().ToDictionary(field => field.Name, object? (field) => field.Value)) { Services = arguments.Services, Context = arguments.Context };
        return arguments;
    }

    protected override ValueTask<object?> InvokeCoreAsync(AIFunctionArguments arguments, CancellationToken cancellationToken) =>
        base.InvokeCoreAsync(Unwrap(arguments), cancellationToken);

    private static AIFunction Fit(AIFunction function, HashSet<string> names)
    {
        var original = function.GetService<NetworkFunction>()?.Capability ?? function.Name;
        var name = CapabilityFunction.NameOf(function.Name);

        // Gemini requires that a name begins with a letter.
        if (name == "" || !char.IsAsciiLetter(name[0])) name = $"f_{name}";
        if (name.Length > MaxNameLength) name = Shorten(name, original);
        for (var number = 2; !names.Add(name); number++) name = Shorten(name, $"{original} {number}");
        return name == function.Name && !IsRefused(function.JsonSchema) ? function : new FittedFunction(function, name);
    }

    private static string Shorten(string name, string original)
    {
        var suffix = $"_{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(original)))[..6]}";
        return $"{name[..Math.Min(name.Length, MaxNameLength - suffix.Length)]}{suffix}";
    }

    private static bool IsRefused(JsonElement schema) => schema.ValueKind == JsonValueKind.Object && Refused.Any(keyword => schema.TryGetProperty(keyword, out _));
}
