using System.Globalization;
using AgentNet.Agents;

namespace AgentNet.Workflows;

/// <summary>An input that a workflow declares. With a default it is optional.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record WorkflowInput(string Name, InputType Type, string Description, bool IsRequired, JsonNode? Default)
{
    /// <summary>Whether the value is a path on the machine that starts the run.</summary>
    public bool IsPlace => Type is InputType.File or InputType.Folder or InputType.Path;

    /// <summary>Converts the value to the type of this input. Typed text is accepted: "3" for a number, "a, b" for a list.</summary>
    /// <exception cref="FormatException">The value does not fit the type.</exception>
    internal JsonNode? Fit(JsonNode? value)
    {
        if (value is null) return IsRequired || Default is not null ? throw new FormatException("must not be null") : null;

        var read = value.GetValueKind() == JsonValueKind.String && Type != InputType.Text && !IsPlace ? Read(value.GetValue<string>()) : value;
        var kind = read?.GetValueKind();
        var (fits, wanted) = Type switch
        {
            InputType.Text => (kind == JsonValueKind.String, "text"),
            InputType.Integer => (kind == JsonValueKind.Number && IsWhole(read!), "a whole number"),
            InputType.Number => (kind == JsonValueKind.Number, "a number"),
            InputType.Boolean => (kind is JsonValueKind.True or JsonValueKind.False, "true or false"),
            InputType.List => (kind == JsonValueKind.Array, "a list"),
            InputType.Object => (kind == JsonValueKind.Object, "an object"),
            _ => (kind == JsonValueKind.String && read!.GetValue<string>() != "", "a path"),
        };
        return fits ? read!.DeepClone() : throw new FormatException($"must be {wanted}, not {value.ToJsonString(AgentJson.Options)}");
    }

    private JsonNode? Read(string typed) => Type == InputType.List && !typed.TrimStart().StartsWith('[')
        ? new JsonArray([.. typed.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries).Select(item => (JsonNode)item)])
        : AgentJson.TryParse(typed);

    private static bool IsWhole(JsonNode number) =>
        decimal.TryParse(number.ToJsonString(), NumberStyles.Float, CultureInfo.InvariantCulture, out var value) && value == decimal.Truncate(value);
}
