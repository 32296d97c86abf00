using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using AgentNet.AI.Inspection;
using AgentNet.Tasks.Inputs;
using Microsoft.Agents.AI;
using Microsoft.Extensions.AI;

namespace AgentNet.Models.Teams;

/// <summary>Edits the JSON of a team's session. The framework, and thus earlier releases, ignore the properties that this adds.</summary>
internal static partial class TeamSession
{
    private const string Ids = "agentNetMemberIds";
    private const string Shape = "agentNetShape";
    private const string Missed = "agentNetMissed";

    public static bool Is(JsonElement session) => session.ValueKind == JsonValueKind.Object
        && Array.Exists([Ids, Missed, "checkpointManager"], name => session.TryGetProperty(name, out _));

    /// <summary>Whether a team of this shape has stored the session. Of earlier releases, only the ids of the members are known.</summary>
    public static bool Fits(JsonElement session, TeamMembers team)
    {
        if (!Is(session)) return false;
        if (session.TextOf(Shape) is { } shape) return shape == team.Shape;
        if (!session.TryGetProperty(Ids, out var ids)) return session.TryGetProperty("checkpointManager", out _);
        return team.Direct.TrueForAll(member =>
            ids.TextOf(member.Name) is { } id && (id == member.Agent.Id || (!member.IsKeyed && Guid.TryParse(id, out _))));
    }

    /// <summary>Returns the session with its shape and the ids of its members, and without the checkpoints that no turn will read.</summary>
    public static JsonObject Pack(JsonElement session, TeamMembers team)
    {
        var json = JsonObject.Create(session)!;
        Prune(json, current: null);
        json[Ids] = JsonSerializer.SerializeToNode(team.ByName.ToDictionary(member => member.Key, member => member.Value.Id));
        json[Shape] = team.Shape;
        return json;
    }

    /// <summary>Replaces the random ids that the members had in another process. The framework uses them in keys, values and the ids of executors.</summary>
    public static JsonElement Unpack(JsonElement session, IReadOnlyDictionary<string, AIAgent> members) => ReplaceIds(session, session, members);

    /// <summary>Does the same for other JSON that belongs to a session, such as an approval request.</summary>
    public static JsonElement ReplaceIds(JsonElement content, JsonElement session, IReadOnlyDictionary<string, AIAgent> members)
    {
        var ids = session.TryGetProperty(Ids, out var stored) ? stored.Deserialize<Dictionary<string, string>>() : null;
        var original = JsonMarshal.GetRawUtf8Value(content);
        byte[]? json = null;
        foreach (var (name, member) in members)
        {
            var earlier = ids is null ? GuessId(session.GetRawText(), name, member) : ids.GetValueOrDefault(name);
            if (earlier == member.Id || !Guid.TryParse(earlier, out _)) continue;

            json = Replace(json ?? original.ToArray(), $"\"{earlier}\"", JsonSerializer.Serialize(member.Id));
            json = Replace(json, InExecutorId(earlier), InExecutorId(member.Id));
        }

        return json is null ? content : JsonElement.Parse(json);
    }

    public static List<ChatMessage> MissedOf(JsonElement? session) =>
        session?.TryGetProperty(Missed, out var missed) == true ? missed.Deserialize<List<ChatMessage>>(ChatInput.Json)! : [];

    public static JsonElement AddMissed(JsonElement session, IEnumerable<ChatMessage> messages)
    {
        var json = JsonObject.Create(session)!;
        json[Missed] = JsonSerializer.SerializeToNode<List<ChatMessage>>([.. MissedOf(session), .. messages], ChatInput.Json);
        return JsonSerializer.SerializeToElement(json);
    }

    /// <summary>Sessions of earlier releases have the id of a member only in that of its executor.</summary>
    private static string GuessId(string session, string name, AIAgent member) => session.Contains($"\"{InExecutorId($"{member.Name}_{member.Id}")}\"")
        ? member.Id
        : Regex.Match(session, $"\"{InExecutorId($"{name}_")}([0-9a-f]{{32}})\"").Groups[1].Value;

    /// <summary>A team that is created for each turn gets new ids of the same length, which need no copy of the session.</summary>
    private static byte[] Replace(byte[] json, string earlier, string present)
    {
        var (from, to) = (Encoding.UTF8.GetBytes(earlier), Encoding.UTF8.GetBytes(present));
        if (from.Length != to.Length) return Encoding.UTF8.GetBytes(Encoding.UTF8.GetString(json).Replace(earlier, present));

        for (var rest = json.AsSpan(); rest.IndexOf(from) is >= 0 and var found; rest = rest[(found + to.Length)..]) to.CopyTo(rest[found..]);
        return json;
    }

    private static string InExecutorId(string text) => Separators().Replace(text, "_");

    /// <summary>A session continues from its current checkpoint, and an inner workflow from its newest one.</summary>
    private static void Prune(JsonNode? node, string? current)
    {
        if (node is not JsonObject json) return;

        current = IdOf(json["lastCheckpoint"]) ?? current;
        if (json["checkpointIndex"] is JsonArray index && json["cache"] is JsonObject cache)
        {
            var unused = index.SkipLast(1).Select(IdOf).Where(id => id != current).ToHashSet();
            index.RemoveAll(entry => unused.Contains(IdOf(entry)));
            foreach (var key in cache.Select(entry => entry.Key).Where(key => unused.Contains(key.Split('|')[^1])).ToList()) cache.Remove(key);
        }

        foreach (var (_, child) in json) Prune(child, current);
    }

    private static string? IdOf(JsonNode? checkpoint) => (checkpoint as JsonObject)?["checkpointId"]?.ToString();

    [GeneratedRegex("[^0-9A-Za-z]+")]
    private static partial Regex Separators();
}
