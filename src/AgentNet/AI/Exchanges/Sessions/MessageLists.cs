using System.Globalization;
using AgentNet.Tasks.Inputs;

namespace AgentNet.AI.Exchanges.Sessions;

/// <summary>
/// Moves the lists of messages in the JSON of a session to the <see cref="ConversationLog"/> and back. Each list stays as an empty array, and one property
/// of the session has its path and its numbers. That is outside of the session's own data, which may contain anything.
/// </summary>
internal static class MessageLists
{
    private const string Property = "agentNetLog";

    public static bool AreIn(JsonElement session) => session.ValueKind == JsonValueKind.Object && session.TryGetProperty(Property, out _);

    public static bool HasMessages(JsonArray list) =>
        list.Count > 0 && list.All(item => item is JsonObject message && message.ContainsKey("role") && message.ContainsKey("contents"));

    public static byte[] ToJson(JsonNode? message) => JsonSerializer.SerializeToUtf8Bytes(message, ChatInput.Json);

    /// <param name="store">Returns the numbers of the messages in an array, or null if it is to stay.</param>
    public static JsonElement Pack(JsonObject session, Func<JsonArray, List<int>?> store)
    {
        List<StoredList> lists = [];
        Visit(session, []);
        if (lists.Count > 0) session[Property] = JsonSerializer.SerializeToNode(lists, ChatInput.Json);
        return JsonSerializer.SerializeToElement(session, ChatInput.Json);

        void Visit(JsonNode? node, string[] path)
        {
            if (node is JsonArray list && store(list) is { } numbers)
            {
                lists.Add(new StoredList(path, ToRanges(numbers)));
                list.Clear();
            }

            var children = node as JsonObject ?? (node as JsonArray)?.Select((item, index) => KeyValuePair.Create($"{index}", item)) ?? [];
            foreach (var (name, child) in children.Where(child => child.Value is JsonObject or JsonArray)) Visit(child, [.. path, name]);
        }
    }

    /// <summary>Returns the empty arrays of a session, each with the numbers of the messages that the caller must add.</summary>
    public static List<(JsonArray List, List<int> Numbers)> Open(JsonObject session)
    {
        session.Remove(Property, out var stored);
        return stored.Deserialize<List<StoredList>>(ChatInput.Json)!.ConvertAll(list => (
            list.Path.Aggregate((JsonNode)session, Enter).AsArray(),
            list.Ranges.Chunk(2).SelectMany(range => Enumerable.Range(range[0], range[1])).ToList()));

        static JsonNode Enter(JsonNode node, string name) => (node is JsonArray ? node[int.Parse(name, CultureInfo.InvariantCulture)] : node[name])!;
    }

    private static List<int> ToRanges(List<int> numbers)
    {
        List<int> ranges = [];
        foreach (var number in numbers)
        {
            if (ranges is [.., var first, var count] && first + count == number) ranges[^1]++;
            else ranges.AddRange(number, 1);
        }

        return ranges;
    }

    /// <param name="Ranges">Pairs of a first number and a count.</param>
    private sealed record StoredList(string[] Path, List<int> Ranges);
}
