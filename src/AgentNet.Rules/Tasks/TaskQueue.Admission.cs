using AgentNet.Caps;
using AgentNet.Messages;
using Google.Protobuf;

namespace AgentNet.Tasks;

/// <summary>Refuses new exchanges under overload, so that those which were accepted are answered in time. See docs/deploy/overload.md.</summary>
public sealed partial class TaskQueue
{
    private (long Count, long LastAt, string LastReason) _refusals = (0, 0, "");

    private ExchangeLimits Exchanges => field ??= new(options, FindService, FindNodes);

    private PersonShares Shares => field ??= new(options, _limits);

    /// <summary>Returns a <see cref="Problem"/> if the exchange would wait too long, or if there is no room for its caller or in its person's share.</summary>
    internal IMessage Admit(AdmitExchange request)
    {
        var task = new OpenTask(new TaskInfo { Request = request.Task });
        SetPriority(task);
        if (Find(task.Id) is null && (Shares.CheckOpen([task.Request]) ?? CheckSlots(task)) is { } beyondShare) return beyondShare;

        var reason = Exchanges.ExplainCallers(task, request.Pending)
            ?? (Waiting.WouldWaitLonger(task, request.Pending, options.MaxExchangeWait)
                ? $"A new message would wait for more than {options.MaxExchangeWait.TotalSeconds:0.#} s."
                : null);

        // A repeated request adds no work.
        if (reason is null || Find(task.Id) is not null) return new ExchangeAdmitted();

        CountRefusal($"'{task.Request.Capability}' is overloaded. {reason}");
        return new Problem(Problem.QueueFull, $"{_refusals.LastReason} Nothing was accepted. Try again in {RetryAdvice.OverloadSeconds} s.");
    }

    /// <summary>Checks the shares again at the submission, since messages that are sent together all pass <see cref="Admit"/>.</summary>
    private Problem? CheckShares(IReadOnlyCollection<TaskRequest> added, SubmitTasks submission)
    {
        // Accepted work may wait for what an agent begins, and could never make room.
        if (submission.WorkOrigin is not null) return null;

        return Shares.CheckOpen(added)
            ?? (submission.IsAdmitted && added.FirstOrDefault() is { } message ? CheckSlots(new OpenTask(new TaskInfo { Request = message })) : null);
    }

    /// <summary>While slots are free, one person may use them all.</summary>
    private Problem? CheckSlots(OpenTask message) =>
        message.Request.Person != "" && Exchanges.IsFull(message) ? Shares.CheckSlots(message, Exchanges.LimitOf(message)) : null;

    private void CountRefusal(string reason) => _refusals = (_refusals.Count + 1, Now, reason);

    private string FindService(string name) => (agents().FindPool(name) ?? agents().Offering(name).FirstOrDefault())?.Service ?? "";

    private IEnumerable<string> FindNodes(string service) =>
        (Versions.VersionsOf(service) is { Count: > 0 } versions ? versions.SelectMany(version => version.Nodes) : _agents.Members).Where(_agents.TakesWork);

    /// <summary>Whether the limits let a task start. Notes an exchange that only waits for them.</summary>
    private bool IsWithinLimits(OpenTask task)
    {
        var isFull = _limits.IsFull(task) || Exchanges.IsFull(task);
        if (task.IsConversation && isFull) Waiting.SetReady(task, task.Info.RetryAt <= Now && !task.WaitsForModel && _agents.CanTalk(task.Request.Agent));
        return !isFull;
    }

    private void CountOpen(OpenTask task, int change)
    {
        _limits.CountOpen(task, change);
        Exchanges.CountOpen(task, change);
        Shares.CountOpen(task, change);
        CountBytes(task, change);
    }
}
