using System.Globalization;
using AgentNet.Agents;
using AgentNet.Common;
using AgentNet.Durable;
using AgentNet.Durable.Recording;
using AgentNet.Messages;

namespace AgentNet.AI.Inspection;

/// <summary>Adds the prompts of one attempt to its history, without the parts that are stored already.</summary>
internal sealed class PromptWriter(PromptStore store, TaskHistory history)
{
    // A list of ids would itself grow with each turn, so runs of ids become parts too. A run ends at an id with certain digits, and not after
    // a fixed number: then most runs stay the same when messages are left out or inserted.
    private const int UsualRunLength = 8;
    private const int LongestRun = 64;

    // Sharing parts with other turns takes a query, and a row for each.
    private const int MinSharedBytes = 4 << 10;

    private readonly string _conversation = AgentId.IsConversation(history.Run.AgentId) ? history.Run.AgentId : "";
    private readonly HashSet<string> _stored = history.FindPromptParts();
    private long _periodEnd;

    /// <param name="json">Anything but an array, which is a run.</param>
    public Part CreatePart(byte[] json) => new(store.IdOf(json), json, Members: null);

    /// <summary>Creates a part that stands for messages in the log of the conversation, without the one at the end.</summary>
    public Part CreateRange(int start, int end) => CreatePart(JsonSerializer.SerializeToUtf8Bytes($"{start}-{end}"));

    public async ValueTask AddAsync(ModelRequest request, Part settings, Part instructions, List<Part> messages)
    {
        var roots = Group(messages);
        List<Part> parts = [settings, instructions, .. roots];
        request.Settings = settings.Id;
        request.Instructions = instructions.Id;
        request.Messages.Add(roots.Select(part => part.Id));

        List<NamedValue> shared = [];
        var bytes = settings.Json.Length + instructions.Json.Length + messages.Sum(part => (long)part.Json.Length);
        if (_conversation != "" && (_periodEnd > 0 || bytes >= MinSharedBytes)) await JoinPeriodAsync(request, parts);
        parts.ForEach(Add);
        history.AddDetails(new HistoryEntry { Request = request }, shared);

        // A run that is stored has all its members.
        void Add(Part part)
        {
            if (!_stored.Add(part.Id)) return;

            if (request.Conversation == "") request.Parts.Add(new PromptPart { Id = part.Id, Json = UnsafeByteOperations.UnsafeWrap(part.Json) });
            else shared.Add(PromptStore.ToValue(request, part.Id, part.Json));
            part.Members?.ForEach(Add);
        }
    }

    private static bool EndsRun(Part part) => int.Parse(part.Id.AsSpan(0, 2), NumberStyles.HexNumber, CultureInfo.InvariantCulture) % UsualRunLength == 0;

    private async Task JoinPeriodAsync(ModelRequest request, List<Part> parts)
    {
        var isFirst = _periodEnd == 0;
        if (isFirst) _periodEnd = store.GetPeriodEnd(DateTimeOffset.FromUnixTimeMilliseconds(request.At));
        request.Conversation = _conversation;
        request.PeriodEnd = _periodEnd;
        if (!isFirst) return;

        // Other turns cannot read the parts in the history of this task.
        _stored.Clear();
        var token = history.CancellationToken;
        _stored.UnionWith(await Retry.WhileUnavailableAsync(() => store.FindStoredAsync(request, parts.Select(part => part.Id), token), token));
    }

    /// <summary>Replaces each complete run by one part, and then does the same with these. The unfinished run at the end stays as it is.</summary>
    private List<Part> Group(List<Part> parts)
    {
        var (runs, open) = (new List<Part>(), new List<Part>());
        foreach (var part in parts)
        {
            open.Add(part);
            if (open.Count < LongestRun && (open.Count == 1 || !EndsRun(part))) continue;

            runs.Add(CreatePart(JsonSerializer.SerializeToUtf8Bytes(open.ConvertAll(member => member.Id))) with { Members = open });
            open = [];
        }

        return runs.Count == 0 ? open : [.. Group(runs), .. open];
    }

    internal sealed record Part(string Id, byte[] Json, List<Part>? Members);
}
