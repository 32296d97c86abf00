using System.Text;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using Microsoft.Extensions.Logging.Abstractions;

namespace AgentNet.Agents;

/// <summary>Finds and deletes threads.</summary>
public sealed partial class ConversationClient(TaskClient tasks, AgentRegions regions, ConversationStore store)
{
    private const int TasksAtOnce = 10_000;   // in one message
    private const int CallersAtOnce = 500;
    private const int NamesInAnswer = 100;
    private static readonly TimeSpan LookAgainAfter = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan MemoryTimeout = TimeSpan.FromSeconds(20);

    // Forgetting waits for undos, which may never end.
    private static readonly TimeSpan TimeWithoutCaller = TimeSpan.FromMinutes(30);

    private static readonly string[] AlwaysRemains =
    [
        "The ids and times of its tasks in events, and hashes of its name in the audit log and in the index of the journal.",
        "Groups, schedules, signals, sent messages and shared state that name it, and tasks that used its results.",
        "Backups, logs, traces, and what agents sent to models, workers or other systems.",
    ];

    private volatile bool _isTableCurrent;

    internal ConversationClient(
        TaskClient tasks, AgentRegions regions, ConversationStore store, SignalStore signals, AgentNetOptions options, ILogger<ConversationClient> logger,
        IEnumerable<ITaskEraser> erasers)
        : this(tasks, regions, store)
    {
        Logger = logger;
        Erasers = erasers;
        Signals = options.Has(Change.ForgettingDeletesSignals) ? signals : null;
    }

    private ILogger Logger { get; } = NullLogger.Instance;

    private IEnumerable<ITaskEraser> Erasers { get; } = [];

    /// <summary>Null with earlier defaults, whose programs may count on a signal after its sender was forgotten.</summary>
    private SignalStore? Signals { get; }

    /// <summary>Lists threads such as "writer@alice" in the order of their ids, with the time of the last turn.</summary>
    /// <param name="agent">The agent whose threads are listed; empty for all.</param>
    /// <param name="after">The last thread of the page before.</param>
    /// <param name="before">Lists only threads without turns since this time.</param>
    public async Task<IReadOnlyList<(string Id, DateTimeOffset LastAt)>> FindAsync(
        string agent = "", string after = "", DateTimeOffset? before = null, int limit = 100, CancellationToken cancellationToken = default)
    {
        var tenant = Tenant.Current;
        using var scope = tenant.UseStoredNames();
        await CatchUpAsync(cancellationToken);
        var found = await store.FindAsync(agent, Tenant.Current.EnterAgent(after), before, limit, OwnerOf(tenant), cancellationToken);
        return [.. found.Select(one => (tenant.LeaveAgent(one.Id), one.LastAt))];
    }

    /// <summary>Deletes a thread such as "writer@alice" with its tasks. Returns the number of its turns.</summary>
    public async Task<int> ForgetAsync(string conversation, CancellationToken cancellationToken = default) =>
        (await ForgetAndReportAsync(conversation, cancellationToken)).Turns;

    /// <summary>Deletes a thread such as "writer@alice" with its tasks, and returns what remains of it. See docs/secure/forgetting.md.</summary>
    /// <param name="cancellationToken">Ends the wait. The deletion continues.</param>
    public Task<ForgetResult> ForgetAndReportAsync(string conversation, CancellationToken cancellationToken = default) =>
        OutliveCallerAsync(stop => DeleteConversationAsync(conversation, stop), cancellationToken);

    /// <summary>Lists conversations with the newest first.</summary>
    /// <param name="after">The last conversation of the page before, or null.</param>
    internal async Task<List<(string Id, DateTimeOffset LastAt)>> FindNewestAsync(
        string agent, (string Id, DateTimeOffset LastAt)? after, int limit, CancellationToken cancellationToken)
    {
        var tenant = Tenant.Current;
        using var scope = tenant.UseStoredNames();
        await CatchUpAsync(cancellationToken);
        var last = (Tenant.Current.EnterAgent(after?.Id ?? ""), after?.LastAt ?? DateTimeOffset.MaxValue);
        var found = await store.FindNewestAsync(agent, last, limit, OwnerOf(tenant), cancellationToken);
        return found.ConvertAll(one => (tenant.LeaveAgent(one.Id), one.LastAt));
    }

    /// <summary>Returns how the names end of the conversations that this one begins with keyed agents. They are forgotten with it.</summary>
    internal static string MemberSuffixOf(string storedId) => ConversationRow.MemberInfix + TaskIds.Hash(Encoding.UTF8.GetBytes(storedId));

    /// <summary>Deletes many conversations at hardly the cost of one. Can be repeated if it fails.</summary>
    internal async Task<int> ForgetAsync(IReadOnlyCollection<string> conversations, CancellationToken cancellationToken)
    {
        var turns = await DeleteAsync(conversations, await EndAllTasksAsync(conversations, cancellationToken), cancellationToken);
        await store.EmptyLogAsync(cancellationToken);
        return turns;
    }

    /// <summary>Whether the conversation has open tasks. An agent may wait for the answer of a person for months.</summary>
    internal async Task<bool> IsOpenAsync(string conversation, CancellationToken cancellationToken) =>
        (await FindOpenAsync(conversation, cancellationToken)).Count > 0;

    /// <summary>Whether an open task has called the conversation. When its method runs again, it needs the answers that it got.</summary>
    internal async Task<bool> HasOpenCallerAsync(string conversation, CancellationToken cancellationToken)
    {
        var calls = await store.FindCallsAsync(conversation, cancellationToken);
        foreach (var ids in calls.Select(parent => parent.Key).Chunk(CallersAtOnce))
        {
            var callers = await tasks.FindAsync(new FindTasks { Ids = { ids }, Limit = ids.Length }, cancellationToken);
            if (callers.Any(caller => caller.EndedAt == 0 && calls[caller.Request.Id].Max() > caller.RoundAfterNumber)) return true;
        }

        return false;
    }

    /// <summary>Returns the beginning of all stored names that the current code gives to conversations.</summary>
    private static string OwnerOf(Tenant tenant) => tenant.EnterAgent("@a")[..^1] is not "@" and var start ? start : "";

    private static string NamesOf(List<string> ids) =>
        string.Join(", ", ids.Order(StringComparer.Ordinal).Take(NamesInAnswer)) + (ids.Count > NamesInAnswer ? $" and {ids.Count - NamesInAnswer} more" : "");

    /// <summary>Updates the table of conversations before the first list, and before each one while an earlier release runs.</summary>
    private async Task CatchUpAsync(CancellationToken cancellationToken)
    {
        var areAllUpdated = tasks.Format.CanUse(Feature.ConversationTable);
        if (!_isTableCurrent || !areAllUpdated) await store.CatchUpAsync(cancellationToken);
        _isTableCurrent = areAllUpdated;
    }

    /// <summary>Goes on deleting when the caller has left, such as a proxy that times out. A part of the content would remain otherwise.</summary>
    private async Task<ForgetResult> OutliveCallerAsync(Func<CancellationToken, Task<ForgetResult>> delete, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var limit = new CancellationTokenSource();
        var deletion = delete(limit.Token);
        try
        {
            return await deletion.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            limit.CancelAfter(TimeWithoutCaller);
            _ = deletion.ContinueWith(
                ended =>
                {
                    limit.Dispose();
                    if (!ended.IsCompletedSuccessfully)
                        Logger.LogWarning(ended.Exception, "Forgetting has not finished after its client left. Repeat the request, or some content remains.");
                },
                TaskScheduler.Default);
            throw;
        }
    }

    private async Task<ForgetResult> DeleteConversationAsync(string conversation, CancellationToken cancellationToken)
    {
        if (!AgentId.IsConversation(conversation) || conversation.StartsWith('@'))
            throw new AgentNetException("invalid-request", $"'{conversation}' is not a thread. Name one like writer@alice.");

        var tenant = Tenant.Current;
        var id = tenant.EnterReceiver(conversation);
        using var scope = tenant.WithoutPerson();
        var ended = await EndAllTasksAsync([id], cancellationToken);
        await store.CatchUpAsync(cancellationToken);
        var members = await FindMembersAsync(id, cancellationToken);
        if (members.Count > 0) ended.UnionWith(await EndAllTasksAsync(members, cancellationToken));
        var callers = (await store.FindCallsAsync(id, cancellationToken)).Select(calls => calls.Key).Except(ended).Select(tenant.Leave).ToList();
        var called = (await store.FindConversationsAsync(ended, cancellationToken)).Except([id, .. members]).Select(tenant.LeaveAgent).ToList();

        // A user must not be able to erase what the staff have decided about their requests.
        var keepsDecisions = tenant.IsRestricted && tasks.Options.Has(Change.DecisionsOutliveThreads);
        var turns = await DeleteAsync([id], ended, cancellationToken, keepsDecisions);
        foreach (var member in members) await ForgetMemoryAsync(member, cancellationToken);

        List<string> remains = [];

        // An operator who has left out the tenant would otherwise believe that nothing is stored about the person.
        if (tenant is { Name: "", Person: "" } && turns + ended.Count == 0 && await store.FindOfTenantsAsync(id, cancellationToken) is { Count: > 0 } namesakes)
            remains.Add($"Threads of tenants with this name, which were not deleted: {NamesOf(namesakes)}. Forget the one that you mean.");
        if (called.Count > 0) remains.Add($"The memory of threads that it called: {NamesOf(called)}. Forget these too.");
        if (callers.Count > 0) remains.Add($"The tasks that called it and their retries, with its name and what they kept, until they expire: {NamesOf(callers)}.");
        if (keepsDecisions && await tasks.Decisions.HasAnyAsync(ended))
            remains.Add("The decisions about its approvals, with their questions and calls. Forget the user to erase those.");
        remains.AddRange(await store.WipeAsync(cancellationToken));
        return new ForgetResult(turns, ended.Count, [.. remains, .. AlwaysRemains]);
    }

    /// <summary>Returns the conversations of a team's members. Their own members come first, since a repeated call finds those only through them.</summary>
    private async Task<List<string>> FindMembersAsync(string conversation, CancellationToken cancellationToken)
    {
        List<string> members = [];
        foreach (var member in await store.FindMembersAsync(MemberSuffixOf(conversation), cancellationToken))
            members.AddRange([.. await FindMembersAsync(member, cancellationToken), member]);
        return members;
    }

    /// <summary>Ends the tasks of these conversations, and returns the ids of all their tasks and sub-tasks.</summary>
    private async Task<HashSet<string>> EndAllTasksAsync(IReadOnlyCollection<string> conversations, CancellationToken cancellationToken)
    {
        // The journal is read first, so that all tasks that have ended in it are in the store below.
        var ended = await store.FindInJournalAsync(conversations, cancellationToken);
        foreach (var id in conversations)
        {
            await EndTasksAsync(id, cancellationToken);
            ended.UnionWith(await store.FindTasksAsync(id, cancellationToken));
        }

        return ended;
    }

    /// <summary>Deletes tasks and memory, and returns the number of turns.</summary>
    private async Task<int> DeleteAsync(
        IReadOnlyCollection<string> conversations, HashSet<string> ended, CancellationToken cancellationToken, bool keepsDecisions = false)
    {
        if (ended.Count > 0)
        {
            // The rows of the tasks are deleted last, because a repeated call needs them to find the rest.
            foreach (var some in ended.Chunk(TasksAtOnce)) await tasks.EraseAsync(some, cancellationToken);
            await store.CleanJournalAsync(ended, cancellationToken);
            if (!keepsDecisions) await tasks.Decisions.ForgetAsync(ended, cancellationToken);
            foreach (var eraser in Erasers) await eraser.EraseAsync(ended, cancellationToken);
            await store.DeleteTasksAsync(ended, cancellationToken);
        }

        var turns = 0;
        await Parallel.ForEachAsync(conversations, cancellationToken, async (id, stop) => Interlocked.Add(ref turns, await ForgetMemoryAsync(id, stop)));
        return turns;
    }

    /// <summary>Cancels open tasks, and returns when all of them are in the store.</summary>
    private async Task EndTasksAsync(string conversation, CancellationToken cancellationToken)
    {
        while (await FindOpenAsync(conversation, cancellationToken) is { Count: > 0 } known)
        {
            await RefuseStuckUndoAsync(known, cancellationToken);
            foreach (var open in known.Where(task => task.EndedAt == 0))
                await tasks.CancelAsync(new CancelTasks { TaskId = open.Request.Id, Reason = "The thread is to be forgotten." }, cancellationToken);
            await Task.Delay(LookAgainAfter, cancellationToken);
        }
    }

    /// <summary>Forgetting waits for undos, which need the content of their tasks. One that is held or asks a person could keep it waiting forever.</summary>
    private async Task RefuseStuckUndoAsync(IEnumerable<TaskInfo> open, CancellationToken cancellationToken)
    {
        foreach (var task in open.Where(task => task.IsUndoing))
        {
            var below = new FindTasks { BelowIds = { task.Request.Id }, Held = true, Limit = 1 };
            if ((task.IsHeld ? task : (await tasks.FindAsync(below, cancellationToken)).FirstOrDefault(subTask => subTask.IsUndoing)) is { } held)
            {
                var id = Tenant.Current.Leave(held.Request.Id);
                throw new AgentNetException(
                    "undo-unfinished", $"Task '{id}' is held while it undoes its work, and needs its content for that. Try again after: agentnet retry {id}");
            }

            if (await FindQuestionOfUndoAsync(task, cancellationToken) is { } question)
            {
                var id = Tenant.Current.Leave(task.Request.Id);
                throw new AgentNetException(
                    "undo-unfinished",
                    $"Task '{id}' undoes its work, and waits for the consent or answer of a user: see `agentnet inbox {question}`. "
                    + $"Try again after the answer, or leave the work done with: agentnet retry {id} --give-up");
            }
        }
    }

    /// <summary>The questions of the work itself are cancelled before its undos begin, so they do not count.</summary>
    private async Task<string?> FindQuestionOfUndoAsync(TaskInfo task, CancellationToken cancellationToken)
    {
        var below = new FindTasks { BelowIds = { task.Request.Id }, Limit = int.MaxValue };
        var tree = task.Undo.HasBegun ? [task] : await tasks.FindAsync(below, cancellationToken);
        var begun = tree.Where(one => one is { EndedAt: 0, IsUndoing: true, Undo.HasBegun: true }).Select(one => one.Request.Id).ToList();
        if (begun.Count == 0) return null;

        var questions = new FindTasks { BelowIds = { begun }, Capability = Question.Capability, States = { TaskState.Pending }, Limit = 1 };
        return await tasks.FindAsync(questions, cancellationToken) is [var question] ? question.Request.Id : null;
    }

    private async Task<IReadOnlyList<TaskInfo>> FindOpenAsync(string conversation, CancellationToken cancellationToken) =>
        (await tasks.AskAsync<TasksFound>(new FindTasks { Agent = conversation, Limit = 1000 }, cancellationToken)).Tasks;

    private async Task<int> ForgetMemoryAsync(string conversation, CancellationToken cancellationToken)
    {
        var forget = new ForgetConversation { AgentId = conversation };
        var forgotten = await regions.RegionOf(conversation).AskOrNullAsync<ConversationForgotten>(forget, MemoryTimeout, cancellationToken);
        return forgotten?.Turns ?? throw new AgentNetException(
            "no-answer",
            $"{conversation} has not answered in time, and may not be deleted yet. Make sure that its program and the database are running, and try again.");
    }
}
