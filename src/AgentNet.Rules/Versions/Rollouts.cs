using AgentNet.Messages;
using AgentNet.Tasks;
using Google.Protobuf;

namespace AgentNet.Versions;

/// <summary>The versions that have a share of new work or are withdrawn. The journal gets the whole list when it has changed.</summary>
internal sealed class Rollouts
{
    private const int MaxRollouts = 100;

    // Results only add evidence, so a failover may lose the newest ones.
    private const long EvidenceSaveInterval = 1000;

    private readonly List<Rollout> _newlyWithdrawn = [];
    private RolloutList _list = new();
    private bool _hasDecision;
    private bool _hasEvidence;
    private long _savedAt;

    public IReadOnlyList<Rollout> All => _list.Rollouts;

    public Rollout? Find(string service, string version) => All.FirstOrDefault(rollout => rollout.Service == service && rollout.Version == version);

    public Rollout? FindInProgress(string service) => All.FirstOrDefault(rollout => rollout.Service == service && rollout.IsInProgress);

    public bool IsWithdrawn(RunningVersion running) => Find(running.Service, running.Version)?.IsWithdrawn == true;

    /// <param name="running">The versions of the program, the newest first.</param>
    public Problem? Change(ChangeRollout change, IReadOnlyList<RunningVersion> running, long now)
    {
        var known = Find(change.Service, change.Version);
        if (change.BeganAt != 0)
        {
            if (known is { IsInProgress: true } && known.BeganAt == change.BeganAt) WithdrawAutomatically(known, change.Reason);
            return null;
        }

        var open = running.Where(one => one.Version == change.Version || !IsWithdrawn(one)).Select(one => one.Version).ToList();
        if (FindProblem(change, known, open) is { } problem) return problem;

        if (change.State == RolloutState.Sharing) Share(change, known, now);
        else Withdraw(change, known ?? Add(change, now));
        _hasDecision = true;
        return null;
    }

    /// <summary>Notes with which version a rollout is compared. The evidence against another one no longer counts.</summary>
    public void CompareWith(Rollout rollout, string baseline)
    {
        if (rollout.Baseline == baseline) return;

        rollout.Baseline = baseline;
        rollout.Trials.Clear();
        _hasEvidence = true;
    }

    /// <summary>Counts the first result of a task that was given to a version at random, and withdraws the new version if it is clearly worse.</summary>
    public void Count(OpenTask task, VersionRoute route, bool hasFailed)
    {
        if (FindInProgress(route.Service) is not { } rollout || rollout.BeganAt != route.Rollout) return;
        if (route.Version != rollout.Version && route.Version != rollout.Baseline) return;

        // The costs of later turns depend on the earlier ones, so one long conversation could decide.
        double? cost = hasFailed || route.IsLaterTurn ? null : task.Info.Usage?.Cost ?? 0;
        var conversation = task.IsConversation ? task.Request.Agent : "";
        _hasEvidence = true;
        if (RolloutTrial.Add(rollout, task.Request.Capability, route.Version == rollout.Version, hasFailed, conversation, cost) is { } reason)
            WithdrawAutomatically(rollout, reason);
    }

    /// <summary>Returns the versions that the network has withdrawn since the last call.</summary>
    public List<Rollout> TakeWithdrawn()
    {
        List<Rollout> taken = [.. _newlyWithdrawn];
        _newlyWithdrawn.Clear();
        return taken;
    }

    /// <summary>Returns the list if the journal needs it now, and otherwise null.</summary>
    public ByteString? TakeChanged(TimeProvider clock)
    {
        if (!_hasDecision && !(_hasEvidence && clock.GetElapsedTime(_savedAt).TotalMilliseconds >= EvidenceSaveInterval)) return null;

        _hasDecision = _hasEvidence = false;
        _savedAt = clock.GetTimestamp();
        return Save();
    }

    public ByteString Save() => _list.ToByteString();

    public void Restore(ByteString saved) => _list = RolloutList.Parser.ParseFrom(saved);

    /// <param name="open">The running versions that are not withdrawn, and the one to change if it runs. The newest comes first.</param>
    private Problem? FindProblem(ChangeRollout change, Rollout? known, List<string> open)
    {
        var (service, version) = (change.Service, change.Version);
        if (change.State != RolloutState.Sharing)
        {
            return open.Exists(other => other != version) || known is { IsInProgress: true } || known?.State == change.State
                ? null
                : Refuse($"No other version of {service} runs that could take the work of {version}. Start one first.");
        }

        if (change.Share is < 0 or > Rollout.Everything) return new Problem("invalid-request", $"The share is {change.Share}. Use 0 to 100 percent.");
        if (open.IndexOf(version) > 0) return Refuse($"{service} {open[0]} is newer than {version}. To go back, withdraw {open[0]}.");

        return FindInProgress(service) is { } other && other != known && open.Contains(other.Version) && open[^1] != other.Version
            ? Refuse($"{service} {other.Version} has a share of {other.Share} %. Give it 100 %, or withdraw it.")
            : null;

        static Problem Refuse(string message) => new("rollout-conflict", message);
    }

    private void Share(ChangeRollout change, Rollout? known, long now)
    {
        // The earlier one has never started, or has replaced the versions before it.
        if (FindInProgress(change.Service) is { } earlier && earlier != known) _list.Rollouts.Remove(earlier);

        var rollout = known is { IsInProgress: true } ? known : Add(change, now);
        rollout.State = RolloutState.Sharing;
        rollout.Share = change.Share;
        if (!rollout.IsInProgress) ForgetEvidence(rollout);
    }

    private static void Withdraw(ChangeRollout change, Rollout rollout)
    {
        rollout.IsAutomatic = false;
        rollout.State = change.State;
        rollout.Share = 0;
        ForgetEvidence(rollout);
    }

    private void WithdrawAutomatically(Rollout rollout, string reason)
    {
        Withdraw(new ChangeRollout { State = RolloutState.Withdrawn }, rollout);
        rollout.Reason = reason;
        rollout.IsAutomatic = true;
        _newlyWithdrawn.Add(rollout.Clone());
        _hasDecision = true;
    }

    private Rollout Add(ChangeRollout change, long now)
    {
        var rollouts = _list.Rollouts;
        var added = new Rollout { Service = change.Service, Version = change.Version, BeganAt = Math.Max(now, rollouts.LastOrDefault()?.BeganAt + 1 ?? 0) };
        if (Find(change.Service, change.Version) is { } replaced) rollouts.Remove(replaced);
        if (rollouts.Count == MaxRollouts) rollouts.Remove(rollouts.FirstOrDefault(rollout => !rollout.IsInProgress) ?? rollouts[0]);
        rollouts.Add(added);
        return added;
    }

    private static void ForgetEvidence(Rollout rollout)
    {
        rollout.Trials.Clear();
        rollout.FailedConversations.Clear();
    }
}
