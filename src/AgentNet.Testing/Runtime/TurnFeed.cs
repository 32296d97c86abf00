namespace AgentNet.Testing.Runtime;

/// <summary>Keeps all turns of the coordinator, in place of its journal and of the <see cref="TaskFeed"/>. Not thread-safe.</summary>
internal sealed class TurnFeed(TaskResults results)
{
    private readonly List<Turn> _turns = [];
    private List<(long After, Action<object> Answer)> _waiting = [];

    public void Add(Turn turn)
    {
        _turns.Add(turn);
        results.Read(turn);

        var waiting = _waiting;
        _waiting = [];
        foreach (var (after, answer) in waiting) Read(after, answer);
    }

    /// <param name="after">-1 asks only for the number of the last turn.</param>
    public void Read(long after, Action<object> answer)
    {
        if (after >= _turns.Count) _waiting.Add((after, answer));
        else answer(new TaskFeed.TurnsRead(after < 0 ? [] : _turns[(int)after..], IsWhole: true, _turns.Count));
    }

    /// <summary>Answers the requests that wait, as the real feed does after a while. They would time out otherwise.</summary>
    public void Refresh()
    {
        foreach (var (after, answer) in _waiting) answer(new TaskFeed.TurnsRead([], IsWhole: true, after));
        _waiting = [];
    }
}
