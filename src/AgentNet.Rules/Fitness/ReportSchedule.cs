using AgentNet.Messages;

namespace AgentNet.Fitness;

/// <summary>
/// Decides who gets a node's report of this second. In a small cluster all do. In a large one, all get news at once, but take turns for repetitions.
/// Otherwise a shared overload would make each node write to each other one every second, and so feed itself.
/// </summary>
internal sealed class ReportSchedule
{
    private const int SmallCluster = 30;

    // Each node hears a repetition well before it forgets the last report.
    private const int SecondsPerRound = 10;

    // A message between nodes may be lost.
    private const int AllClearRepeats = 3;

    private (bool IsUnfit, bool IsLagging, bool IsDraining, bool LacksStore) _announced;
    private int _secondsToSend;
    private int _turn;

    /// <param name="nodes">The members, in an order that lasts.</param>
    public IEnumerable<T> Choose<T>(FitnessReport report, IReadOnlyList<T> nodes)
    {
        var round = nodes.Count <= SmallCluster ? 1 : SecondsPerRound;
        var decisive = (report.IsUnfit, report.IsLagging, report.IsDraining, report.Symptom == Symptom.NoStore);
        var isNews = _secondsToSend == 0 || decisive != _announced;
        _announced = decisive;
        _secondsToSend = report.IsQuiet ? Math.Max(0, _secondsToSend - 1) : Math.Max(AllClearRepeats, round) + 1;
        if (_secondsToSend == 0) return [];

        var turn = _turn = (_turn + 1) % round;
        return isNews ? nodes : nodes.Where((_, index) => index % round == turn);
    }
}
