using System.Globalization;
using AgentNet.AI.Exchanges.Sessions;
using AgentNet.Durable.Recording;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks.Inputs;

namespace AgentNet.AI.Inspection;

/// <summary>Puts the prompts of one task together from their parts. See <see cref="PromptWriter"/>.</summary>
/// <param name="owner">The conversation of the task, if it has one.</param>
internal sealed class PromptReader(PromptStore store, StoredHistory history, ConversationLog log, ITurnSource journal, string owner)
{
    // Ids and times are not sent to the model.
    private static readonly string[] SentProperties = ["role", "authorName", "contents"];

    private readonly Dictionary<string, ReadOnlyMemory<byte>> _parts = history.Entries
        .SelectMany(entry => entry.Request?.Parts ?? []).DistinctBy(part => part.Id).ToDictionary(part => part.Id, part => part.Json.Memory);

    private (int Step, ModelRequest Request, List<string> Messages)? _last;
    private List<ConversationTurn>? _turns;

    /// <summary>Returns only the new messages if the request extends the one that was read before, and null if a part was deleted.</summary>
    public async Task<StepPrompt?> ReadAsync(int step, ModelRequest request, CancellationToken cancellationToken)
    {
        List<string> ids = [request.Settings, request.Instructions, .. request.Messages];
        while (true)
        {
            if (request.Conversation != "")
                foreach (var (id, json) in await store.ReadAsync(request, [.. ids.Except(_parts.Keys)], cancellationToken)) _parts[id] = json;
            if (!ids.TrueForAll(_parts.ContainsKey)) return null;
            if (!ids.Exists(IsRun)) break;

            ids = [.. ids.SelectMany(id => IsRun(id) ? JsonSerializer.Deserialize<string[]>(_parts[id].Span)! : [id])];
        }

        if (await ReadRangesAsync(ids[2..], request.EarlierTurns, cancellationToken) is not { } messages) return null;

        var last = _last;
        _last = (step, request, messages);
        if (last is var (earlierStep, earlier, known) && earlier.Settings == request.Settings && earlier.Instructions == request.Instructions
            && messages.Take(known.Count).SequenceEqual(known))
        {
            return new StepPrompt([.. messages.Skip(known.Count).Select(Read)]) { Extends = earlierStep };
        }

        var settings = Read(request.Settings);
        return new StepPrompt(messages.ConvertAll(Read))
        {
            Instructions = Read(request.Instructions).GetString(),
            Tools = settings.TryGetProperty("tools", out var tools) ? tools : null,
            Options = settings.TryGetProperty("options", out var options) ? options : null,
        };
    }

    private static byte[] ToPart(LoggedMessage logged)
    {
        var message = JsonElement.Parse(logged.Json);
        var sent = SentProperties.Where(name => message.Find(name) is not null).ToDictionary(name => name, name => message.GetProperty(name));
        return JsonSerializer.SerializeToUtf8Bytes(sent, ChatInput.Json);
    }

    /// <summary>Replaces each range by a part for each of its messages. Returns null if the conversation was deleted.</summary>
    private async Task<List<string>?> ReadRangesAsync(List<string> ids, int turns, CancellationToken cancellationToken)
    {
        var missing = ids.Where(IsRange).SelectMany(NumbersOf).Where(number => !_parts.ContainsKey(IdOf(number))).ToHashSet();
        try
        {
            List<ConversationTurn> earlier = missing.Count == 0 ? [] : [.. (_turns ??= await journal.ReadTurnsAsync(owner)).Take(turns)];
            foreach (var logged in await log.ReadMessagesAsync(owner, earlier, missing, cancellationToken)) _parts[IdOf(logged.Number)] = ToPart(logged);
        }
        catch (PermanentTaskException deleted) when (deleted.Code == "payload-missing")
        {
            return null;
        }

        return [.. ids.SelectMany(id => IsRange(id) ? NumbersOf(id).Select(IdOf) : [id])];

        string IdOf(int number) => $"message {number} after {turns}";
    }

    private IEnumerable<int> NumbersOf(string range)
    {
        var bounds = Array.ConvertAll(Read(range).GetString()!.Split('-'), bound => int.Parse(bound, CultureInfo.InvariantCulture));
        return Enumerable.Range(bounds[0], bounds[1] - bounds[0]);
    }

    private bool IsRange(string id) => _parts[id].Span is [(byte)'"', ..];

    private bool IsRun(string id) => _parts[id].Span is [(byte)'[', ..];

    private JsonElement Read(string id) => StepJson.Read(_parts[id].Span);
}
