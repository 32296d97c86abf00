using System.Security.Claims;
using AgentNet.Durable.Values;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Runs;

/// <summary>Stores the additional properties of options with their types, so that a string does not come back as JSON.</summary>
internal static class RunProperties
{
    public static bool IsUnstorable(Exception error) => error is JsonException or NotSupportedException or InvalidOperationException or ArgumentException;

    /// <param name="leftOut">Gets the key of each value that is no data.</param>
    public static Dictionary<string, CallerInput.Property>? Write(AdditionalPropertiesDictionary? properties, Action<string> leftOut)
    {
        if (properties is null) return null;

        Dictionary<string, CallerInput.Property> stored = [];
        foreach (var (key, value) in properties)
        {
            // The framework's AG-UI server passes such a value for each field that its page has not sent.
            if (value is JsonElement { ValueKind: JsonValueKind.Undefined }) continue;
            if (TryWrite(value) is { } property) stored[key] = property;
            else leftOut(key);
        }

        return stored;
    }

    public static AdditionalPropertiesDictionary? Read(Dictionary<string, CallerInput.Property>? stored) =>
        stored is null ? null : new(stored.Select(property => KeyValuePair.Create(property.Key, Read(property.Value))));

    private static CallerInput.Property? TryWrite(object? value)
    {
        if (value is null) return new(null, null);
        if (value is Delegate or IDisposable or IServiceProvider or ClaimsPrincipal or ChatHistoryProvider or AIContextProvider) return null;
        try
        {
            return new(ExceptionCopy.NameOf(value.GetType()), JsonSerializer.SerializeToElement(value, ChatInput.Json));
        }
        catch (Exception wrong) when (IsUnstorable(wrong))
        {
            return null;
        }
    }

    /// <summary>Another program or version may lack the type, and gets the JSON.</summary>
    private static object? Read(CallerInput.Property property)
    {
        try
        {
            return property.Type is not null && Type.GetType(property.Type) is { } type ? property.Value?.Deserialize(type, ChatInput.Json) : property.Value;
        }
        catch (Exception wrong) when (IsUnstorable(wrong))
        {
            return property.Value;
        }
    }
}
