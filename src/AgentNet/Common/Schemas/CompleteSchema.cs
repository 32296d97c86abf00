using AgentNet.Sealing;
using Json.Pointer;
using Json.Schema;

namespace AgentNet.Common.Schemas;

/// <summary>Evaluates all keywords of a JSON Schema, and explains violations. The constructor throws if the schema is invalid.</summary>
internal sealed class CompleteSchema(string text)
{
    private static readonly FormatRegistry Formats = TypeFormats.CreateRegistry();
    private static readonly EvaluationOptions Quickly = new() { OutputFormat = OutputFormat.Flag, FormatRegistry = Formats };
    private static readonly EvaluationOptions InDetail = new() { OutputFormat = OutputFormat.List, FormatRegistry = Formats };

    private static readonly string[] Alternatives = ["anyOf", "oneOf", "not", "if"];

    // Uses a registry of its own, because two agents may give different schemas the same $id.
    private readonly JsonSchema _schema = JsonSchema.FromText(text, new BuildOptions { SchemaRegistry = new SchemaRegistry() });

    /// <summary>Returns where and how the JSON violates the schema, or null when it fits.</summary>
    /// <param name="missing">The places of values that are not known yet. Violations that such a value may resolve do not count.</param>
    public string? FindViolation(ReadOnlyMemory<byte> json, IReadOnlyList<string> missing)
    {
        if (missing.Count > 0 && HasAlternatives) return null;

        try
        {
            using var document = JsonDocument.Parse(json);
            if (_schema.Evaluate(document.RootElement, Quickly).IsValid) return null;

            var violations = from detail in _schema.Evaluate(document.RootElement, InDetail).Details ?? []
                             from error in detail.Errors ?? []
                             let place = detail.InstanceLocation.ToString()
                             where !missing.Any(unknown => IsUpTo(unknown, place, error.Key))
                             let problem = Explain(error.Key, error.Value, detail)
                             select place == "" ? problem : $"{place}: {problem}";
            var found = string.Join("; ", violations.Distinct().Take(5));
            return found == "" && missing.Count > 0 ? null : found;
        }
        catch (JsonException error)
        {
            return $"it is not JSON: {error.Message}";
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // Some faults of a schema, such as a $ref that leads nowhere, show only when a value reaches them.
            return $"the schema cannot be applied to it: {error.Message}";
        }
    }

    /// <summary>Whether the schema has alternatives. Then it is unknown which one a missing value will fit.</summary>
    private bool HasAlternatives => Alternatives.Any(keyword => text.Contains($"\"{keyword}\""));

    /// <summary>Whether a violation at a place may come from the value that is missing at another one.</summary>
    private static bool IsUpTo(string missing, string place, string keyword) =>
        $"{place}/".StartsWith($"{missing}/", StringComparison.Ordinal)
        || (missing.StartsWith($"{place}/", StringComparison.Ordinal) && keyword is "enum" or "const" or "uniqueItems" or "contains");

    private string Explain(string keyword, string problem, EvaluationResults detail)
    {
        if (keyword == "format" && problem.Contains(TypeFormats.Sealed, StringComparison.Ordinal)) return Jwe.Advice;

        // Violations without a keyword are fields that the schema does not have.
        if (keyword is not ("" or "enum") && !text.Contains(SchemaRules.MessagePrefix, StringComparison.Ordinal)) return problem;

        // The fragment is the place in the text of the schema, also behind references.
        var place = JsonPointer.Parse(Uri.UnescapeDataString(detail.SchemaLocation.Fragment.TrimStart('#')));
        var schema = JsonElement.Parse(text);
        if (keyword is not ("" or "enum")) return SchemaRules.FindMessage(place.Evaluate(schema), keyword) ?? problem;

        if (keyword == "enum") return place.Evaluate(schema) is { } choice ? $"must be one of {string.Join(", ", choice.GetProperty(keyword).EnumerateArray())}" : problem;

        List<string> fields = place.GetParent()?.Evaluate(schema) is { ValueKind: JsonValueKind.Object } owner && owner.TryGetProperty("properties", out var properties)
            ? [.. properties.EnumerateObject().Select(field => field.Name)]
            : [];
        return $"there is no such field{NearestName.Suggest($"{detail.InstanceLocation}".Split('/')[^1], fields)}";
    }
}
