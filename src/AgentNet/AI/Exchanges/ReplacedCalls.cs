using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using AgentNet.AI.Exchanges.Files;
using AgentNet.AI.Exchanges.Transcript;
using AgentNet.AI.Inspection;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges;

/// <summary>
/// The completed calls of the exchanges that an exchange replaces. If the model makes one of them again, it first gets the earlier result, so only a
/// call that it repeats in spite of that has a second effect. A team passes them on to its keyed members.
/// </summary>
/// <param name="results">The beginning of each result, by the name and arguments of its call, and an empty text by the name alone.</param>
internal sealed class ReplacedCalls(IReadOnlyDictionary<string, string> results)
{
    private const string NotRepeated = "[This call has run before, and was not repeated. Call it again only if it must run once more.] ";
    private const int MaxResultLength = 2000;
    private const int MaxLeaves = 100;

    private static readonly Dictionary<string, object?> NoArguments = [];

    private readonly ConcurrentDictionary<(string Run, string Call), int> _firstAnswers = [];

    public IReadOnlyDictionary<string, string> Results => results;

    /// <summary>Adds a completed call, unless a newer one is equal.</summary>
    /// <param name="file">The file that the call has given to the person.</param>
    public static void Add(Dictionary<string, string> results, FunctionCallContent call, object? result, HostedFileContent? file)
    {
        var text = TextOf(result);
        if (text.StartsWith(NotRepeated, StringComparison.Ordinal) || !results.TryAdd(KeyOf(call), Shorten(text))) return;

        results.TryAdd(LiteralKeyOf(call), Shorten(text));
        results.TryAdd(call.Name, "");
        if (file is not null) results[$"file of {KeyOf(call)}"] = JsonSerializer.Serialize(file, ChatInput.Json);
    }

    /// <summary>Adds a completed or denied call that an update may have given another name or other parameters. It is recognized by its values.</summary>
    /// <param name="function">The present name of its function, as far as that is known.</param>
    public static void AddSimilar(Dictionary<string, string> results, FunctionCallContent call, string function, object? result)
    {
        var was = $"It was {call.Name} {JsonSerializer.Serialize(call.Arguments, ChatInput.Json)}";
        if (IsRecalled(result)) return;
        var text = CallResults.StateOf(result) == ToolCallState.Denied
            ? $"{TextOf(result)} {was}. If you mean another call, make it again."
            : $"{was}. If you mean another call, make it again. The result was: {TextOf(result)}";
        results.TryAdd($"like {function} {string.Join(',', ValuesOf(call))}", Shorten(text));

        // An update may also change the fields of a record.
        if (LeavesOf(call) is { Count: <= MaxLeaves } leaves) results.TryAdd($"leaves {function} {string.Join(',', leaves)}", Shorten(text));
    }

    /// <summary>Adds the exchange of a keyed agent that was a part of a replaced answer.</summary>
    public static void AddTask(Dictionary<string, string> results, string taskId) => results[$"task {taskId}"] = "";

    /// <summary>Returns the same for calls that differ only in the order of their fields, or in how their numbers are written.</summary>
    public static string KeyOf(FunctionCallContent call) =>
        TaskIds.Hash(Encoding.UTF8.GetBytes($"{call.Name} {Normalize(JsonSerializer.SerializeToElement(call.Arguments ?? NoArguments, ChatInput.Json))}"));

    public static bool IsRecalled(object? result) => TextOf(result).StartsWith(NotRepeated, StringComparison.Ordinal);

    public bool HasTask(string taskId) => results.ContainsKey($"task {taskId}");

    /// <summary>Returns the file that a recalled call has given to the person with the discarded answer, or null.</summary>
    public HostedFileContent? FindFile(FunctionCallContent call) =>
        results.TryGetValue($"file of {KeyOf(call)}", out var json) ? JsonSerializer.Deserialize<HostedFileContent>(json, ChatInput.Json) : null;

    /// <summary>Returns a recalled result in words for the person instead of the model. Null for any other result.</summary>
    public static string? Explain(string? result) => result?.StartsWith(NotRepeated, StringComparison.Ordinal) == true
        ? $"An earlier answer has done this, so it was not repeated. Its result: {result[NotRepeated.Length..]}"
        : null;

    /// <summary>Returns what a person should know before they approve a call of this function, or null.</summary>
    public string? FindWarning(string function) =>
        results.ContainsKey(function) ? $"An earlier answer to this message has already run {function}, and that stays in effect." : null;

    /// <summary>Returns the result for a call that must not run, or null. A replay gets the same, in whatever order its calls arrive.</summary>
    /// <param name="run">The prefix of the run, since the members of a team do not see each other's results.</param>
    /// <param name="answer">The number of the model's answer in that run.</param>
    /// <param name="exists">Whether the agent still has a function. Otherwise this one may be it, under a new name.</param>
    public string? Recall(FunctionCallContent call, string run, int answer, Func<string, bool> exists) =>
        KeyOf(call) is var key && (results.GetValueOrDefault(key) ?? results.GetValueOrDefault(LiteralKeyOf(call)) ?? FindSimilar(call, exists))
        is { } result && _firstAnswers.GetOrAdd((run, key), answer) == answer
            ? (CallResults.StateOf(result) == ToolCallState.Denied ? result : NotRepeated + result)
            : null;

    private static string TextOf(object? result) => ToolResult.PartsOf(result) is { } parts ? ToolResult.TextOf(parts) : $"{result}";

    private static HashSet<string> ValuesOf(FunctionCallContent call) =>
    [
        .. from value in (call.Arguments ?? NoArguments).Values
           select TaskIds.Hash(Encoding.UTF8.GetBytes(Normalize(JsonSerializer.SerializeToElement(value, ChatInput.Json)))),
    ];

    /// <summary>The values inside of all records and lists, without the names of their fields.</summary>
    private static HashSet<string> LeavesOf(FunctionCallContent call)
    {
        return [.. Find(JsonSerializer.SerializeToElement(call.Arguments ?? NoArguments, ChatInput.Json))];

        static IEnumerable<string> Find(JsonElement json) => json.ValueKind switch
        {
            JsonValueKind.Object => json.EnumerateObject().SelectMany(field => Find(field.Value)),
            JsonValueKind.Array => json.EnumerateArray().SelectMany(Find),
            _ => [TaskIds.Hash(Encoding.UTF8.GetBytes(Normalize(json)))],
        };
    }

    /// <summary>Finds a call that has all values of this one, or whose values this one has.</summary>
    private string? FindSimilar(FunctionCallContent call, Func<string, bool> exists) =>
        FindSimilar("like", ValuesOf(call), call, exists) ?? FindSimilar("leaves", LeavesOf(call), call, exists);

    private string? FindSimilar(string kind, HashSet<string> values, FunctionCallContent call, Func<string, bool> exists)
    {
        foreach (var (key, result) in results)
        {
            if (key.Split(' ') is not [var itsKind, var function, var list] || itsKind != kind || (function != call.Name && exists(function))) continue;
            var earlier = list.Split(',', StringSplitOptions.RemoveEmptyEntries);
            if (values.Count == 0 || earlier is [] ? function == call.Name : values.IsSubsetOf(earlier) || values.IsSupersetOf(earlier)) return result;
        }

        return null;
    }

    private static string Normalize(JsonElement json) => json.ValueKind switch
    {
        JsonValueKind.Object => $"{{{string.Join(',', json.EnumerateObject().Select(Normalize).Order(StringComparer.Ordinal))}}}",
        JsonValueKind.Array => $"[{string.Join(',', json.EnumerateArray().Select(Normalize))}]",
        JsonValueKind.Number when json.TryGetDecimal(out var number) && number != 0 => number.ToString("G29", CultureInfo.InvariantCulture),
        JsonValueKind.Number when json.TryGetDouble(out var tiny) && tiny == 0 => "0",
        JsonValueKind.String => JsonSerializer.Serialize(json.GetString()),
        _ => json.GetRawText(),
    };

    private static string Normalize(JsonProperty field) => $"{JsonSerializer.Serialize(field.Name)}:{Normalize(field.Value)}";

    private static string Shorten(string text) => text.Length <= MaxResultLength
        ? text
        : $"{text.AsSpan(0, char.IsHighSurrogate(text[MaxResultLength - 1]) ? MaxResultLength - 1 : MaxResultLength)}...";

    /// <summary>Nodes of 0.3 use this key, and so do the answers that they have begun.</summary>
    private static string LiteralKeyOf(FunctionCallContent call)
    {
        var arguments = new SortedDictionary<string, object?>(call.Arguments ?? NoArguments, StringComparer.Ordinal);
        return TaskIds.Hash(Encoding.UTF8.GetBytes($"{call.Name} {JsonSerializer.Serialize(arguments, ChatInput.Json)}"));
    }
}
