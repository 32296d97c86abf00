using System.Collections;
using AgentNet.AI.Requests;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;

namespace AgentNet.AI.Runs;

/// <summary>Compares and changes the state bags of sessions, whose types of values are unknown here.</summary>
internal static class StateBags
{
    /// <summary>Begins the keys that never travel.</summary>
    public const string OwnPrefix = "agentnet.";

    public static List<string> KeysOf(AgentSessionStateBag bag) => [.. EntriesOf(bag, []).Select(entry => entry.Key)];

    public static SortedDictionary<string, JsonElement> Read(AgentSessionStateBag? bag, IEnumerable<string> except)
    {
        SortedDictionary<string, JsonElement> values = new(StringComparer.Ordinal);
        foreach (var (key, value) in EntriesOf(bag, except)) values[key] = ToJson(key, value);
        return values;
    }

    /// <summary>Returns null if there are no changes.</summary>
    public static Dictionary<string, JsonElement?>? Compare(IDictionary<string, JsonElement> before, IDictionary<string, JsonElement> after)
    {
        var changes = before.Keys.Except(after.Keys).ToDictionary(key => key, JsonElement? (_) => null);
        foreach (var (key, value) in after)
            if (!before.TryGetValue(key, out var old) || !JsonElement.DeepEquals(old, value)) changes[key] = value;
        return changes.Count == 0 ? null : changes;
    }

    /// <summary>Keeps each object that has the new content already, since the program may hold it.</summary>
    public static void Apply(Dictionary<string, JsonElement?>? changes, AgentSessionStateBag? bag)
    {
        if (changes is null || bag is null) return;

        var values = FrameworkInternals.ValuesOf(bag);
        var changed = FrameworkInternals.ValuesOf(AgentSessionStateBag.Deserialize(JsonSerializer.SerializeToElement(changes)));
        foreach (var (key, value) in changes)
        {
            if (value is not { ValueKind: not JsonValueKind.Null } json) values.Remove(key);
            else if (values[key] is not { } present || !JsonElement.DeepEquals(ToJson(key, present), json)) values[key] = changed[key];
        }
    }

    /// <summary>Puts the same objects into another bag.</summary>
    public static void Share(AgentSessionStateBag? from, AgentSessionStateBag to, IEnumerable<string> except)
    {
        foreach (var (key, value) in EntriesOf(from, except)) FrameworkInternals.ValuesOf(to)[key] = value;
    }

    private static IEnumerable<(string Key, object? Value)> EntriesOf(AgentSessionStateBag? bag, IEnumerable<string> except)
    {
        if (bag is null) yield break;
        foreach (DictionaryEntry entry in FrameworkInternals.ValuesOf(bag))
            if (entry.Key is string key && !key.StartsWith(OwnPrefix, StringComparison.Ordinal) && !except.Contains(key)) yield return (key, entry.Value);
    }

    private static JsonElement ToJson(string key, object? value)
    {
        try
        {
            return JsonSerializer.SerializeToElement(value, ChatInput.Json);
        }
        catch (Exception wrong) when (RunProperties.IsUnstorable(wrong))
        {
            throw new AgentNetException(
                "invalid-request", $"The value '{key}' of the session's state bag cannot be written as JSON. Keep only data there. {wrong.Message}", wrong);
        }
    }
}
