using AgentNet.Common;
using AgentNet.Messages;
using AgentNet.Tasks.Inputs;
using Microsoft.Extensions.AI;

namespace AgentNet.AI.Exchanges.Sessions;

/// <summary>The messages of a session during one attempt: those that it has from the <see cref="ConversationLog"/>, and those that it appends.</summary>
internal sealed class SessionMessages(ConversationLog log, MessageCache cache, string conversation, IReadOnlyList<ConversationTurn> turns)
{
    private readonly Dictionary<int, LoggedMessage> _known = (turns is [.., var last] ? cache.Take(conversation, last) : []).ToDictionary(one => one.Number);

    // The framework copies each message for a request, and the copy shares this list with it.
    private readonly Dictionary<IList<AIContent>, LoggedMessage> _byContents = new(ReferenceEqualityComparer.Instance);
    private readonly List<LoggedMessage> _added = [];
    private readonly HashSet<LoggedMessage> _stored = [];
    private Dictionary<UInt128, LoggedMessage>? _byHash;

    /// <summary>The messages that the log does not have yet.</summary>
    public IReadOnlyList<LoggedMessage> Added => _added;

    /// <summary>Returns a stored session with all its messages.</summary>
    public async ValueTask<JsonElement> ExpandAsync(JsonElement session, CancellationToken cancellationToken)
    {
        if (!MessageLists.AreIn(session)) return session;

        var json = JsonObject.Create(session)!;
        await FillAsync(json, ofObjects: null, cancellationToken);
        return JsonSerializer.SerializeToElement(json, ChatInput.Json);
    }

    /// <summary>Adds the messages to the lists of a session.</summary>
    /// <param name="ofObjects">A list that gets only the messages that have no object yet. The caller parses these, and calls <see cref="Begin"/>.</param>
    /// <returns>All messages of that list.</returns>
    public async Task<List<LoggedMessage>> FillAsync(JsonObject session, JsonArray? ofObjects, CancellationToken cancellationToken)
    {
        var lists = MessageLists.Open(session);
        var missing = lists.SelectMany(list => list.Numbers).Where(number => !_known.ContainsKey(number)).ToHashSet();
        foreach (var read in await Retry.WhileUnavailableAsync(() => log.ReadMessagesAsync(conversation, turns, missing, cancellationToken), cancellationToken))
            _known[read.Number] = read;

        List<LoggedMessage> objects = [];
        foreach (var (list, numbers) in lists)
        {
            var messages = numbers.ConvertAll(number => _known[number]);
            if (list == ofObjects && AreDistinct(numbers))
            {
                objects = messages;
                messages = objects.FindAll(logged => !logged.TryReuse());
            }

            foreach (var logged in messages) list.Add(JsonNode.Parse(logged.Json));
        }

        return objects;
    }

    public void Begin(List<LoggedMessage> objects)
    {
        _byContents.EnsureCapacity(objects.Count);
        foreach (var logged in objects) _byContents[logged.Message!.Contents] = logged;
    }

    /// <summary>Returns null for a message that is new, or may have been changed.</summary>
    public LoggedMessage? Find(ChatMessage message) => _byContents.TryGetValue(message.Contents, out var logged) && logged.Is(message) ? logged : null;

    /// <summary>Returns <see cref="Find"/> for each message of a list, but no message of the log twice.</summary>
    public List<LoggedMessage?> Match(List<ChatMessage> messages)
    {
        _stored.EnsureCapacity(messages.Count);
        return messages.ConvertAll(message => Find(message) is { } logged && _stored.Add(logged) ? logged : null);
    }

    /// <summary>Returns the numbers for the list of <see cref="Match"/>. Equal messages get different ones, so that each has an object of its own.</summary>
    /// <param name="others">The JSON of those that have no match.</param>
    public List<int> Store(List<LoggedMessage?> matches, Queue<byte[]> others)
    {
        // A reducer may build equal messages in each turn, which must not make the log grow.
        var left = _known.Values.Where(logged => !_stored.Contains(logged)).OrderBy(logged => logged.Number).GroupBy(logged => logged.Hash)
            .ToDictionary(equal => equal.Key, equal => new Queue<LoggedMessage>(equal));
        return matches.ConvertAll(match => match?.Number ?? FindOrAdd(others.Dequeue()));

        int FindOrAdd(byte[] json) => Use(left.GetValueOrDefault(LoggedMessage.HashOf(json))?.TryDequeue(out var equal) == true ? equal : Append(json));
    }

    /// <summary>Returns the number for a message of any other list. A team has each message in several ones.</summary>
    public int Store(byte[] json)
    {
        _byHash ??= _known.Values.DistinctBy(logged => logged.Hash).ToDictionary(logged => logged.Hash);
        var hash = LoggedMessage.HashOf(json);
        return Use(_byHash.GetValueOrDefault(hash) ?? (_byHash[hash] = Append(json)));
    }

    /// <summary>Keeps the messages for the next turn. That one ignores them unless this is the turn that the conversation has remembered.</summary>
    public void Keep(ConversationTurn turn)
    {
        if (_stored.Count > 0) cache.Add(conversation, turn, [.. _stored]);
    }

    // They repeat only if another kind of provider has written the list, before an update.
    private static bool AreDistinct(List<int> numbers) => new HashSet<int>(numbers).Count == numbers.Count;

    private int Use(LoggedMessage logged)
    {
        _stored.Add(logged);
        return logged.Number;
    }

    private LoggedMessage Append(byte[] json)
    {
        var logged = new LoggedMessage((turns is [.., var last] ? last.LogLength : 0) + _added.Count, json);
        _added.Add(logged);
        return _known[logged.Number] = logged;
    }
}
