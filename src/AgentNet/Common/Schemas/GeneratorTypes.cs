using System.Reflection;
using System.Text.Json.Serialization.Metadata;
using AgentNet.Schemas;

namespace AgentNet.Common.Schemas;

/// <summary>
/// Works around an error of the schema generator: it fails for a record with "DateTime Since = default", since reflection reports the default
/// value null. The generator sees such a member as nullable, and <see cref="TypeSchema"/> removes the null from the schema.
/// </summary>
internal sealed class GeneratorTypes : DefaultJsonTypeInfoResolver
{
    public GeneratorTypes() => Modifiers.Add(FieldMembers.Add);

    public static bool IsShownAsNullable(Type type, MemberInfo? member) =>
        Nullable.GetUnderlyingType(type) is { } shown && member is PropertyInfo property && property.PropertyType == shown;

    public override JsonTypeInfo GetTypeInfo(Type type, JsonSerializerOptions options)
    {
        var info = base.GetTypeInfo(type, options);
        if (info.Kind != JsonTypeInfoKind.Object || info.ConstructorAttributeProvider is not ConstructorInfo constructor) return info;

        foreach (var parameter in constructor.GetParameters().Where(one => one is { HasDefaultValue: true, DefaultValue: null, ParameterType.IsValueType: true }))
        {
            if (Nullable.GetUnderlyingType(parameter.ParameterType) is not null) continue;

            var index = info.Properties.ToList().FindIndex(property =>
                property.AttributeProvider is MemberInfo member && string.Equals(member.Name, parameter.Name, StringComparison.OrdinalIgnoreCase));
            if (index < 0) continue;

            var property = info.Properties[index];
            var shown = info.CreateJsonPropertyInfo(typeof(Nullable<>).MakeGenericType(parameter.ParameterType), property.Name);
            (shown.AttributeProvider, shown.NumberHandling) = (property.AttributeProvider, property.NumberHandling);
            shown.Get = property.Get;
            info.Properties[index] = shown;
        }

        return info;
    }
}
