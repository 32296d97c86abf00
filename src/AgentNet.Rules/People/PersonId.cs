using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace AgentNet.People;

/// <summary>
/// Keeps apart the names that people choose, by a mark: "p" and a hash of the person. The conversation "t1" is stored as "support@MARK:t1", and the
/// task "a" as "a-MARK". The id of a sub-task begins with that of its parent and never ends with a mark, so a person cannot take it in advance.
/// </summary>
internal static partial class PersonId
{
    public const int MaxLength = 400;

    private const int HashBytes = 12;

    public static bool IsValid(string person) => person.Length <= MaxLength && !string.IsNullOrWhiteSpace(person) && !person.Any(char.IsControl);

    public static string Advice => $"The id of a user has 1 to {MaxLength} characters, and no control characters. Use the id of their account.";

    public static string MarkOf(string person) =>
        person == "" ? "" : $"p{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(person)).AsSpan(0, HashBytes))}";

    /// <summary>Adds the mark to the id of a task or batch, unless the id ends with it.</summary>
    public static string AddToTask(string mark, string id) => id == "" || id.EndsWith($"-{mark}", StringComparison.Ordinal) ? id : $"{id}-{mark}";

    /// <summary>Reverses <see cref="AddToTask"/>. An id that has the mark elsewhere keeps it, since it would name a sub-task otherwise.</summary>
    public static string RemoveFromTask(string mark, string id) =>
        id.IndexOf($"-{mark}", StringComparison.Ordinal) is > 0 and var at && at + mark.Length + 1 == id.Length ? id[..at] : id;

    /// <summary>Adds the mark to a conversation without a tenant, unless it is there already.</summary>
    public static string AddToAgent(string mark, string agentId) =>
        agentId.IndexOf('@') + 1 is > 0 and var name && name < agentId.Length && !agentId.AsSpan(name).StartsWith($"{mark}:")
            ? agentId.Insert(name, $"{mark}:")
            : agentId;

    /// <summary>Reverses <see cref="AddToAgent"/>.</summary>
    public static string RemoveFromAgent(string mark, string agentId) =>
        agentId.IndexOf('@') + 1 is > 0 and var name && agentId.AsSpan(name).StartsWith($"{mark}:") ? agentId.Remove(name, mark.Length + 1) : agentId;

    /// <summary>Whether a conversation belongs to any person.</summary>
    public static bool HasMark(string agentId) => MarkedAgent().IsMatch(agentId);

    /// <summary>Returns the last mark in the id of a task, which sub-tasks have from their parents. Empty if there is none.</summary>
    public static string FindInTask(string id) => MarkInTask().Match(id).Groups[1].Value;

    /// <summary>Returns the mark of the person to whom a conversation belongs. Empty if there is none.</summary>
    public static string FindInAgent(string agentId) => MarkedAgent().Match(agentId).Groups[1].Value;

    /// <summary>Removes the mark from all tasks and conversations in a text. Sub-tasks keep it.</summary>
    public static string Remove(string mark, string text) => MarkInText().Replace(text, found => found.Value.Contains(mark) ? "" : found.Value);

    [GeneratedRegex("^[^@]*@(?:[A-Za-z0-9._-]+~)?(p[0-9a-f]{24}):")]
    private static partial Regex MarkedAgent();

    [GeneratedRegex(@"-(p[0-9a-f]{24})(?:\.|$)", RegexOptions.RightToLeft)]
    private static partial Regex MarkInTask();

    [GeneratedRegex(@"(?<=@)p[0-9a-f]{24}:|-p[0-9a-f]{24}(?!\.?[\w-])")]
    private static partial Regex MarkInText();
}
