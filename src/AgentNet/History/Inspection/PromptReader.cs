using AgentNet.History;
using AgentNet.Messages;

namespace AgentNet.Steps;

/// <summary>Puts the prompts of one task together from their parts. See <see cref="PromptWriter"/>.</summary>
internal sealed class PromptReader(PromptStore store, StoredHistory history)
{
    private readonly Dictionary<string, ReadOnlyMemory<byte>> _parts = history.Entries
        .SelectMany(entry => entry.Request?.Parts ?? []).DistinctBy(part => part.Id).ToDictionary(part => part.Id, part => part.Json.Memory);

    private (int Step, ModelRequest Request, List<string> Messages)? _last;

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

        var (last, messages) = (_last, ids[2..]);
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

    private bool IsRun(string id) => _parts[id].Span is [(byte)'[', ..];

    private JsonElement Read(string id) => StepJson.Read(_parts[id].Span);
}
