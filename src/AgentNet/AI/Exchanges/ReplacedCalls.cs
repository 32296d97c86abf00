using System.Collections.Concurrent;
using System.Text;
using AgentNet.Definitions;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.Extensions.AI;

namespace AgentNet.Exchanges;

/// <summary>
/// The completed calls of the exchanges that an exchange replaces. If the model makes one of them again, it first gets the earlier result, so only a
/// call that it repeats in spite of that has a second effect. A team passes them on to its keyed members.
/// </summary>
/// <param name="results">The beginning of each result, by the name and arguments of its call, and an empty text by the name alone.</param>
internal sealed class ReplacedCalls(IReadOnlyDictionary<string, string> results)
{
    private const string NotRepeated = "[This call has run before, and was not repeated. Call it again only if it must run once more.] ";
    private const int MaxResultLength = 2000;

    private readonly ConcurrentDictionary<(string Run, string Call), int> _firstAnswers = [];

    public IReadOnlyDictionary<string, string> Results => results;

    public static async Task<Dictionary<string, string>> ReadAsync(ExchangeWriter own, CancellationToken stop)
    {
        Dictionary<string, string> results = [];
        for (var replaced = own.Entries[0].Replaces; replaced is { } position;)
        {
            var entries = await MemberCalls.ReadAsync(new(own.Owner, position), hasEnded: false, own.Services.Store, stop);
            var ofMembers = await ReadCallsOfMembersAsync(entries, own.Services, stop);
            foreach (var call in ofMembers.Concat(ExchangeCalls.Of(entries).All.Reverse()))
            {
                // A file was given to the person with the answer that is discarded, so its call must run again.
                if (call is not { State: ToolCallState.Completed, Result.Contents: [FunctionResultContent result] }) continue;

                var text = ToolResult.PartsOf(result.Result) is { } parts ? ToolResult.TextOf(parts) : $"{result.Result}";
                if (text.StartsWith(NotRepeated, StringComparison.Ordinal)) continue;

                // After a person has changed the arguments, the model may send either.
                results.TryAdd(KeyOf(call.Content), Shorten(text));
                results.TryAdd(KeyOf(call.Proposed), Shorten(text));
                results.TryAdd(call.Content.Name, "");
            }

            replaced = entries.FirstOrDefault()?.Replaces;
        }

        return results;
    }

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
    public string? Recall(FunctionCallContent call, string run, int answer) =>
        KeyOf(call) is var key && results.TryGetValue(key, out var result) && _firstAnswers.GetOrAdd((run, key), answer) == answer
            ? NotRepeated + result
            : null;

    /// <summary>
    /// Returns the calls of the keyed agents that an exchange has run at any depth, newest first, until their tasks expire. Its transcript lacks those
    /// of an agent that has run without a session, or inside a function.
    /// </summary>
    private static async Task<List<ExchangeCall>> ReadCallsOfMembersAsync(List<TranscriptEntry> ofTeam, ExchangeServices exchanges, CancellationToken stop)
    {
        if (ofTeam is not [{ TaskId: { } team }, ..]) return [];

        List<ExchangeCall> calls = [];
        var below = await exchanges.Tasks.FindAsync(new FindTasks { BelowIds = { team }, Limit = int.MaxValue }, stop);
        foreach (var member in below.Where(task => ChatInput.Is(task.Request.Input)))
            calls.AddRange(ExchangeCalls.Of(await MemberCalls.ReadAsync(ExchangeAddress.Of(member), hasEnded: false, exchanges.Store, stop)).All.Reverse());
        return calls;
    }

    private static string Shorten(string text) => text.Length <= MaxResultLength
        ? text
        : $"{text.AsSpan(0, char.IsHighSurrogate(text[MaxResultLength - 1]) ? MaxResultLength - 1 : MaxResultLength)}...";

    private static string KeyOf(FunctionCallContent call)
    {
        var arguments = new SortedDictionary<string, object?>(call.Arguments ?? new Dictionary<string, object?>(), StringComparer.Ordinal);
        return TaskIds.Hash(Encoding.UTF8.GetBytes($"{call.Name} {JsonSerializer.Serialize(arguments, ChatInput.Json)}"));
    }
}
