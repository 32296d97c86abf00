namespace AgentNet.Tasks;

/// <summary>
/// Finds the task that ends its process among the suspects, most of which were only running beside it. They all run on one node, and start there in
/// waves. A wave is on probation for its first seconds: if the node dies meanwhile, the crash counts only against that wave.
/// </summary>
/// <param name="own">The coordinator's node, with the time of its start.</param>
internal sealed class Quarantine(TaskOptions options, IEnumerable<OpenTask> running, IEnumerable<OpenTask> open, (string Node, long StartedAt) own)
{
    private const int Waves = 3;
    private const long ProbationTime = 3_000;

    // A supervisor needs a moment to restart a node, and longer after each crash.
    private const long TimeToRestart = 60_000;

    // Waiting tasks are tried twice a second.
    private const long RefusalLifetime = 1_000;

    private readonly Dictionary<string, long> _joinedAt = [];
    private HashSet<OpenTask> _onProbation = [];
    private HashSet<string> _nodesWithProbation = [];
    private (long Crashes, long At) _leastRefused;
    private int? _waveSize;

    /// <summary>Called before lost attempts end, which happens one by one.</summary>
    public void See(HashSet<string> members, long now)
    {
        // The first nodes that a coordinator sees may be of any age.
        var time = _joinedAt.Count == 0 ? 0 : now;
        foreach (var node in members) _joinedAt.TryAdd(node, node == own.Node ? own.StartedAt : time);
        foreach (var node in _joinedAt.Keys.Where(node => !members.Contains(node))) _joinedAt.Remove(node);

        _onProbation = [.. running.Where(task => IsHeld(task) && IsOnProbation(task))];
        _nodesWithProbation = [.. _onProbation.Select(task => task.Attempt!.Node)];
        _waveSize = null;
    }

    /// <summary>Whether another task explains the crash of the process that ran this one.</summary>
    public bool Clears(OpenTask task) => _nodesWithProbation.Contains(task.Attempt!.Node) && !_onProbation.Contains(task);

    /// <summary>Whether a suspect may start now. Those with fewer crashes are more likely to be innocent, and come first.</summary>
    /// <param name="isLastNode">Whether no other node runs the program.</param>
    public bool Admits(OpenTask task, string node, bool isLastNode, long now)
    {
        var crashes = task.Info.Crashes;
        if (now - _leastRefused.At is >= 0 and <= RefusalLifetime && _leastRefused.Crashes < crashes) return false;
        if (!(isLastNode && MustSpare(task, node, now)) && HasRoom(task, node)) return true;

        _leastRefused = (crashes, now);
        return false;
    }

    /// <summary>A task with open sub-tasks only waits, perhaps for another suspect.</summary>
    private static bool IsHeld(OpenTask task) => task is { IsSuspect: true, HasSubTasks: false, Attempt.Route: not null };

    private static bool IsOnProbation(OpenTask task) => task.RenewedAt - task.Attempt!.AssignedAt < ProbationTime;

    /// <summary>The last node is spared if it has survived the crash. One that has started since then is all that the program has.</summary>
    private bool MustSpare(OpenTask task, string node, long now) =>
        task.Info.Attempts is [.., { Problem.Code: "node-lost" or "lease-expired" } lost]
        && now - lost.EndedAt < TimeToRestart && _joinedAt.GetValueOrDefault(node, now) <= lost.AssignedAt;

    private bool HasRoom(OpenTask task, string node)
    {
        var others = running.Where(other => IsHeld(other) && other.Attempt!.Node == node).ToList();
        if (others.Count == 0) return true;

        // The crash that fails a task must be its own.
        if (others.Append(task).Any(one => one.Info.Crashes + 1 >= options.MaxCrashes)) return false;

        _waveSize ??= (open.Count(one => one.IsSuspect) + Waves - 1) / Waves;
        return others.TrueForAll(other => other.Info.Crashes >= task.Info.Crashes) && others.Count(IsOnProbation) < _waveSize;
    }
}
