using AgentNet.Messaging;

namespace AgentNet.Tasks;

/// <summary>The open durable messages of each pair of sender and receiver, in the order of their acceptance. Only the first of a line may run.</summary>
internal sealed class MessageLines
{
    private readonly Dictionary<Pair, LinkedList<OpenTask>> _lines = [];
    private readonly Dictionary<OpenTask, (Pair Pair, LinkedListNode<OpenTask> Node)> _places = [];

    public void Add(OpenTask task)
    {
        if (_places.ContainsKey(task)) return;

        var pair = new Pair(task.Tenant, task.Request.Person, DurableMessage.SenderOf(task.Request), task.Request.Agent);
        if (!_lines.TryGetValue(pair, out var line)) _lines.Add(pair, line = new());
        _places.Add(task, (pair, line.AddLast(task)));
    }

    /// <summary>Returns the first message of the task's line, or null if the task need not wait for one.</summary>
    public OpenTask? FindBlocking(OpenTask task) =>
        _places.Count > 0 && _places.TryGetValue(task, out var place) && place.Node.Previous is not null ? place.Node.List!.First!.Value : null;

    /// <summary>Removes a task from its line. Returns the next message, if that is the first one now.</summary>
    public OpenTask? Remove(OpenTask task)
    {
        if (_places.Count == 0 || !_places.Remove(task, out var place)) return null;

        var line = place.Node.List!;
        var next = place.Node.Previous is null ? place.Node.Next?.Value : null;
        line.Remove(place.Node);
        if (line.Count == 0) _lines.Remove(place.Pair);
        return next;
    }

    // Tenants and people never wait for the messages of others.
    private readonly record struct Pair(string Tenant, string Person, string Sender, string Receiver);
}
