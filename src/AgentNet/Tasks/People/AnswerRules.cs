using System.Collections;
using System.ComponentModel.DataAnnotations;
using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using AgentNet.Agents;
using AgentNet.Common.Schemas;

namespace AgentNet.Tasks.People;

/// <summary>
/// The validation of a typed answer. The inbox applies the rules that a schema can express. Others need the type, which the node that takes the answer
/// may not have, so the asking task applies them.
/// </summary>
internal static class AnswerRules
{
    /// <exception cref="NotSupportedException">JSON cannot create the type.</exception>
    public static AnswerForm CreateForm(Type type, bool requiresValues)
    {
        var needsCode = false;
        var schema = TypeSchema.Of(type, declared: null, (part, info) =>
        {
            SchemaRules.Add(part, info, requiresValues);
            needsCode |= info.Type.IsAssignableTo(typeof(IValidatableObject)) || info.Type.IsDefined(typeof(ValidationAttribute))
                || info.Properties.Any(property => !SchemaRules.Of(property).TrueForAll(rule => SchemaRules.Covers(rule, property.PropertyType)));
        }) as JsonObject ?? [];
        if (needsCode) schema["$comment"] = AnswerForm.NeedsCode;
        return new AnswerForm(schema.ToJsonString());
    }

    /// <summary>Returns the messages of the rules that a value breaks. As in ASP.NET Core, an object is asked only if its members are valid.</summary>
    public static List<string> FindProblems(object? value, IServiceProvider services) => FindProblems(value, services, new(ReferenceEqualityComparer.Instance));

    /// <param name="seen">A setter may link a part back to its owner.</param>
    private static List<string> FindProblems(object? value, IServiceProvider services, HashSet<object> seen)
    {
        if (value is null || !seen.Add(value)) return [];

        var info = AgentJson.Options.GetTypeInfo(value.GetType());
        if (info.Kind != JsonTypeInfoKind.Object)
        {
            var items = info.Kind == JsonTypeInfoKind.None ? null : (value as IDictionary)?.Values ?? value as IEnumerable;
            return [.. items?.Cast<object?>().SelectMany(item => FindProblems(item, services, seen)) ?? []];
        }

        var (results, problems) = (new List<ValidationResult>(), new List<string>());
        foreach (var property in info.Properties.Where(property => property.Get is not null))
        {
            var member = property.Get!(value);
            var context = new ValidationContext(value, property.Name, services, items: null) { MemberName = (property.AttributeProvider as MemberInfo)?.Name };
            Validator.TryValidateValue(member, context, results, SchemaRules.Of(property));
            if (property.Set is not null || property.AssociatedParameter is not null) problems.AddRange(FindProblems(member, services, seen));
        }

        var whole = new ValidationContext(value, services, items: null);
        if (results.Count + problems.Count == 0) Validator.TryValidateValue(value, whole, results, info.Type.GetCustomAttributes<ValidationAttribute>());
        if (results.Count + problems.Count == 0 && value is IValidatableObject validatable)
            results.AddRange(validatable.Validate(whole).Where(result => result is not null));
        return [.. results.Select(result => result.ErrorMessage ?? "A value is not valid."), .. problems];
    }
}
