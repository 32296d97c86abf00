using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;

namespace AgentNet.Common.Schemas;

/// <summary>Writes validation attributes into a JSON Schema with the meaning that they have in ASP.NET Core. The generator gives some a weaker one.</summary>
internal static class SchemaRules
{
    // Messages travel in the comment of a field, a line "error of KEYWORD: text" for each, since the evaluator refuses unknown keywords.
    public const string MessagePrefix = "error of ";

    private static readonly string[] Bounds = ["minimum", "maximum", "exclusiveMinimum", "exclusiveMaximum"];

    /// <summary>Returns the attributes of a property, and of the parameter of a record that stands for it.</summary>
    public static List<ValidationAttribute> Of(JsonPropertyInfo property) =>
    [
        .. ((ICustomAttributeProvider?[])[property.AttributeProvider, property.AssociatedParameter?.AttributeProvider])
            .SelectMany(provider => provider?.GetCustomAttributes(typeof(ValidationAttribute), inherit: true) ?? [])
            .Cast<ValidationAttribute>().Select(InAnyCulture),
    ];

    /// <summary>Whether a schema can say all that an attribute demands of a value of this type.</summary>
    public static bool Covers(ValidationAttribute rule, Type type) => rule.GetType().Assembly == typeof(RangeAttribute).Assembly && rule switch
    {
        RequiredAttribute => true,
        RangeAttribute range => HasNumbers(range) && (Nullable.GetUnderlyingType(type) ?? type) is { IsEnum: false } number
            && Type.GetTypeCode(number) is >= TypeCode.SByte and <= TypeCode.Decimal,
        RegularExpressionAttribute or MinLengthAttribute or MaxLengthAttribute or LengthAttribute or StringLengthAttribute => type == typeof(string),
        _ => false,
    };

    /// <summary>Returns the message of the attribute behind a keyword, or null.</summary>
    public static string? FindMessage(JsonElement? field, string keyword)
    {
        if (field is not { ValueKind: JsonValueKind.Object } known || !known.TryGetProperty("$comment", out var comment)) return null;

        var start = $"{MessagePrefix}{keyword}: ";
        return $"{comment}".Split('\n').FirstOrDefault(line => line.StartsWith(start, StringComparison.Ordinal))?[start.Length..];
    }

    /// <summary>The generator writes the bounds of <c>[Range(typeof(decimal), "1", "500")]</c> as texts, which no schema may have.</summary>
    public static void CorrectBounds(JsonObject schema)
    {
        foreach (var bound in Bounds)
        {
            if (schema[bound] is not JsonValue value || !value.TryGetValue(out string? text)) continue;

            if (ParseNumber(text) is { } number) schema[bound] = number;
            else schema.Remove(bound);
        }
    }

    /// <summary>Adds the rules of the properties to the schema of their object.</summary>
    /// <param name="requiresValues">Whether a property that cannot be null is required unless the type gives it a value of its own.</param>
    public static void Add(JsonObject schema, JsonTypeInfo info, bool requiresValues)
    {
        var blank = info.CreateObject?.Invoke();
        foreach (var property in info.Properties.Where(property => property.Set is not null || property.AssociatedParameter is not null))
        {
            if (schema["properties"]?[property.Name] is not JsonObject field) continue;

            var rules = Of(property);
            AddTo(field, property.Name, property.PropertyType, rules);
            var omitted = property.AssociatedParameter is { } parameter ? parameter.DefaultValue : FindInitialValue(property, blank);
            omitted ??= DefaultOf(property.PropertyType);
            var isUnset = property is { AssociatedParameter: null, IsSetNullable: false } && blank is not null
                && Equals(omitted, DefaultOf(property.PropertyType));
            if (!(requiresValues && isUnset) && rules.Where(rule => Covers(rule, property.PropertyType)).All(rule => rule.IsValid(omitted))) continue;

            var required = (JsonArray)(schema["required"] ??= new JsonArray());
            if (!required.Any(name => $"{name}" == property.Name)) required.Add((JsonNode)property.Name);
        }
    }

    /// <summary>Corrects the schema of a function's parameter, which is null if the function has no method.</summary>
    public static void Add(JsonObject field, ParameterInfo? parameter)
    {
        CorrectBounds(field);
        if (parameter is not null)
            AddTo(field, parameter.Name!, parameter.ParameterType, [.. parameter.GetCustomAttributes<ValidationAttribute>().Select(InAnyCulture)]);
    }

    private static object? FindInitialValue(JsonPropertyInfo property, object? blank)
    {
        try
        {
            return blank is null ? null : property.Get?.Invoke(blank);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // The getter refuses to be read before it is set.
            return null;
        }
    }

    private static void AddTo(JsonObject field, string name, Type type, List<ValidationAttribute> rules)
    {
        var (required, pattern) = (rules.OfType<RequiredAttribute>().FirstOrDefault(), rules.OfType<RegularExpressionAttribute>().FirstOrDefault());
        if (required is not null && field["type"] is JsonArray types) types.RemoveAll(one => $"{one}" == "null");

        var messages = new Dictionary<string, string>();
        var needsText = required is { AllowEmptyStrings: false };
        if (type == typeof(string) && (needsText || pattern is not null))
        {
            // The attribute matches the whole text, and lets an empty one pass. "$" would also match before a final line break.
            field["pattern"] = pattern is null ? @"\S" : $@"^{(needsText ? @"(?=\s*\S)" : "")}(?:{pattern.Pattern})?(?![\s\S])";
            messages["pattern"] = (pattern ?? (ValidationAttribute)required!).FormatErrorMessage(name);
        }

        foreach (var rule in rules.Where(rule => rule.ErrorMessageResourceName is not null || rule.ErrorMessage is not null))
            foreach (var keyword in KeywordsOf(rule).Where(field.ContainsKey)) messages[keyword] = rule.FormatErrorMessage(name);
        if (messages.Count > 0)
            field["$comment"] = string.Join('\n', messages.Select(one => $"{MessagePrefix}{one.Key}: {one.Value.ReplaceLineEndings(" ")}"));
    }

    private static string[] KeywordsOf(ValidationAttribute rule) => rule switch
    {
        RangeAttribute => Bounds,
        MinLengthAttribute => ["minLength", "minItems"],
        MaxLengthAttribute => ["maxLength", "maxItems"],
        LengthAttribute or StringLengthAttribute => ["minLength", "maxLength", "minItems", "maxItems"],
        _ => [],
    };

    /// <summary>A range reads its texts in the culture of the node, where "0.5" may be no number.</summary>
    private static ValidationAttribute InAnyCulture(ValidationAttribute rule)
    {
        if (rule is RangeAttribute range && HasNumbers(range)) (range.ParseLimitsInInvariantCulture, range.ConvertValueInInvariantCulture) = (true, true);
        return rule;
    }

    private static bool HasNumbers(RangeAttribute range) =>
        range.Minimum is int or double or decimal || (ParseNumber($"{range.Minimum}") is not null && ParseNumber($"{range.Maximum}") is not null);

    private static decimal? ParseNumber(string text) =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static object? DefaultOf(Type type) => type.IsValueType ? Activator.CreateInstance(type) : null;
}
