using Microsoft.Extensions.AI;

namespace AgentNet;

/// <summary>The arguments of a function, or the input of a capability. They have not been checked against a schema yet.</summary>
public sealed class CallArguments
{
    private readonly JsonElement? _json;

    internal CallArguments(JsonElement? json) => _json = json;

    /// <exception cref="InvalidOperationException">They belong to an earlier call, and were not stored.</exception>
    public JsonElement Json => _json
        ?? throw new InvalidOperationException("The arguments of this earlier call were not stored: they exceed 16 KiB, or may contain a sealed value.");

    /// <summary>Reads an argument as the tool would: the case of its name does not count, and "5" is a number. A missing one is null.</summary>
    /// <exception cref="JsonException">The argument does not fit the type, or occurs twice.</exception>
    public T? Get<T>(string name)
    {
        var found = Json.ValueKind == JsonValueKind.Object
            ? Json.EnumerateObject().Where(field => field.Name.Equals(name, StringComparison.OrdinalIgnoreCase)).ToList()
            : [];
        if (found.Count > 1) throw new JsonException($"The argument '{name}' occurs {found.Count} times.");

        try
        {
            return JsonSerializer.Deserialize<T>(found is [var only] ? only.Value.GetRawText() : "null", AIJsonUtilities.DefaultOptions);
        }
        catch (JsonException unfit)
        {
            throw new JsonException(found is [] ? $"The call has no argument '{name}'." : $"The argument '{name}' is no {typeof(T).Name}.", unfit);
        }
    }
}
