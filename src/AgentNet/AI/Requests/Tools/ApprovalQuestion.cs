using System.Text.RegularExpressions;
using AgentNet.Agents;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Requests.Tools;

/// <summary>Writes the question with which a person is asked to approve a call.</summary>
internal static partial class ApprovalQuestion
{
    [GeneratedRegex(@"\{(\w+)\}")]
    private static partial Regex Placeholder { get; }

    /// <summary>Returns the first placeholder that is not a parameter of the function, or null.</summary>
    public static string? FindUnknown(string template, IEnumerable<string> parameters) =>
        Placeholder.Matches(template).Select(match => match.Groups[1].Value).Except(parameters).FirstOrDefault();

    public static IEnumerable<string> ParametersOf(AIFunction function) =>
        function.JsonSchema is { ValueKind: JsonValueKind.Object } schema && schema.TryGetProperty("properties", out var properties)
            ? properties.EnumerateObject().Select(property => property.Name)
            : [];

    /// <param name="template">Null for a question that names the function and all arguments.</param>
    public static string Write(string? template, AIFunction function, AIFunctionArguments arguments)
    {
        if (template is not null) return Placeholder.Replace(template, match => ValueOf(match.Groups[1].Value).ToString());

        // Texts keep their quotation marks, so that one cannot pass for further arguments.
        var values = ParametersOf(function).Where(arguments.ContainsKey).Select(name => $"{name}: {ValueOf(name).GetRawText()}").ToList();
        return values.Count == 0 ? $"Approve {function.Name}?" : $"Approve {function.Name} ({string.Join(", ", values)})?";

        // The person must see the value that the function gets if the model has left it out.
        JsonElement ValueOf(string name) => arguments.TryGetValue(name, out var value) ? JsonSerializer.SerializeToElement(value, AgentJson.Options)
            : function.JsonSchema.GetProperty("properties").GetProperty(name) is { ValueKind: JsonValueKind.Object } schema
                && schema.TryGetProperty("default", out var usual) ? usual
            : default;
    }
}
