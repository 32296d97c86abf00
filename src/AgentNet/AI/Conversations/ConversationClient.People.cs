using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tenants;

namespace AgentNet.Agents;

/// <summary>Finds and deletes what belongs to a user.</summary>
public sealed partial class ConversationClient
{
    private const int NewestTasks = 500;

    private static readonly string[] AlwaysRemainsOfPerson =
    [
        "The ids and times of their tasks in events. The ids that they have chosen contain a hash of their own id.",
        "Their answers to questions in the tasks of others, groups, schedules, signals and shared state that name them, and tasks that used their results.",
        "The calls for bids that agents have begun for them, in the journal of groups, and entries of an outbox, in the database of the application.",
        "What agents have kept in their own memory, given to other users, or begun inside CurrentPerson.Suppress() or CurrentOrigin.Suppress().",
        "What their tasks have cost, in sums without their id and labels. Until the month ends, a hash of their id is kept for quotas.",
        "Short tokens until they expire, consents at OAuth providers, backups, logs, traces, and what agents sent to models, workers or other systems.",
    ];

    /// <summary>Deletes all threads, tasks and notes of a user of the current tenant, and returns what remains. Open tasks are cancelled.</summary>
    /// <param name="cancellationToken">Ends the wait. The deletion continues.</param>
    public Task<ForgetResult> ForgetPersonAsync(string person, CancellationToken cancellationToken = default) =>
        OutliveCallerAsync(stop => DeletePersonAsync(person, stop), cancellationToken);

    /// <summary>Lists the conversations of a person by their stored names, newest first.</summary>
    /// <param name="after">The last conversation of the page before, or null.</param>
    internal async Task<List<(string Id, DateTimeOffset LastAt)>> FindOfPersonAsync(
        string tenant, string person, (string Id, DateTimeOffset LastAt)? after, int limit, CancellationToken cancellationToken)
    {
        string owner;
        using (Tenant.UseTrusted(tenant, person)) owner = OwnerOf(Tenant.Current);
        await CatchUpAsync(cancellationToken);
        return await store.FindNewestAsync(agent: "", after ?? ("", DateTimeOffset.MaxValue), limit, owner, cancellationToken);
    }

    /// <summary>Returns the person of each stored name, or null. A name has only a hash, so the person is unknown once its tasks have expired.</summary>
    internal async Task<List<string?>> FindPeopleAsync(IReadOnlyList<string> conversations, CancellationToken cancellationToken)
    {
        var marks = conversations.Select(PersonId.FindInAgent).ToList();
        var marked = conversations.Where(PersonId.HasMark).ToList();
        var people = marked.Count == 0 ? [] : await store.FindPeopleAsync(marked, cancellationToken);

        // The tasks of a conversation that has just begun are not in the store yet.
        if (marks.Except(["", .. people.Select(PersonId.MarkOf)]).Any())
            people.AddRange((await tasks.FindAsync(new FindTasks { Limit = NewestTasks }, cancellationToken)).Select(task => task.Owner));

        var byMark = people.Where(person => person != "").Distinct().ToDictionary(PersonId.MarkOf);
        return marks.ConvertAll(mark => byMark.GetValueOrDefault(mark));
    }

    private async Task<ForgetResult> DeletePersonAsync(string person, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(person);
        if (!PersonId.IsValid(person)) throw new AgentNetException("invalid-request", PersonId.Advice);

        var caller = Tenant.Current;
        if (caller.Person != person) caller.RefusePerson("forget another user");
        string owner;
        using (Tenant.UseTrusted(caller.Name, person)) owner = OwnerOf(Tenant.Current);
        using var scope = caller.WithoutPerson();

        // The journal is read first, so that all tasks that have ended in it are in the store below.
        var ended = await store.FindInJournalAsync(caller.Name, person, cancellationToken);
        await EndTasksOfPersonAsync(person, cancellationToken);
        ended.UnionWith(await store.FindTasksOfPersonAsync(caller.Name, person, cancellationToken));

        // A conversation can outlive its tasks, and one whose first turn has failed has only tasks.
        var used = (await store.FindConversationsAsync(ended, cancellationToken)).ToLookup(id => id.AsSpan(id.IndexOf('@')).StartsWith(owner));
        await store.CatchUpAsync(cancellationToken);
        var remembered = await store.FindAsync(agent: "", after: "", before: null, int.MaxValue, owner, cancellationToken);
        var conversations = used[true].Union(remembered.Select(conversation => conversation.Id)).ToList();
        ended.UnionWith(await EndAllTasksAsync(conversations, cancellationToken));
        await store.DeleteAccountsAsync(caller.Name, person, cancellationToken);

        // Before the tasks, by which a repeated request finds the signals.
        if (Signals is not null) await Signals.ForgetAsync(caller.Name, person, ended, cancellationToken);
        var turns = await DeleteAsync(conversations, ended, cancellationToken);
        await tasks.Decisions.ForgetPersonAsync(caller.Name, person, cancellationToken);
        await store.DeleteNotesAsync(caller.Name, person, cancellationToken);
        await store.DeleteDeadLettersAsync(caller.Name, person, cancellationToken);
        await tasks.ForgetCostsAsync(caller.Name, person, cancellationToken);

        List<string> remains = [];
        if (caller is { Name: "", IsRestricted: false } && await store.FindTenantsOfPersonAsync(person, cancellationToken) is { Count: > 0 } tenants)
            remains.Add($"Users with this id in tenants, who were not deleted: {NamesOf(tenants)}. Name the tenant that you mean.");
        if (!caller.IsRestricted && used[false].Select(caller.LeaveAgent).ToList() is { Count: > 0 } called)
            remains.Add($"The memory of threads of others that their tasks called: {NamesOf(called)}.");
        remains.AddRange(await store.WipeAsync(cancellationToken));
        return new ForgetResult(turns, ended.Count, [.. remains, .. AlwaysRemainsOfPerson]);
    }

    /// <summary>Cancels open tasks, including those that sleep in the store, and returns when all of them are stored.</summary>
    private async Task EndTasksOfPersonAsync(string person, CancellationToken cancellationToken)
    {
        var all = new FindTasks { Person = person, WithoutTenant = Tenant.Current.Name == "", Limit = 1000 };
        var open = new FindTasks(all) { States = { TaskState.Pending, TaskState.Waiting, TaskState.Assigned, TaskState.InProgress } };
        while (true)
        {
            var found = await tasks.FindAsync(open, cancellationToken);
            if (found.Count == 0 && (await tasks.AskAsync<TasksFound>(Tenant.Current.Enter(all), cancellationToken)).Tasks.Count == 0) return;

            await RefuseStuckUndoAsync(found, cancellationToken);

            // The oldest first: a parent that outlived its sub-task would react to that. Sub-tasks may belong to an undo, which must finish.
            var undoes = found.Any(task => task.IsUndoing);
            foreach (var task in found.Reverse().Where(task => !undoes || task.Request.ParentId == ""))
                await tasks.CancelAsync(new CancelTasks { TaskId = task.Request.Id, Reason = "The user is to be forgotten." }, cancellationToken);
            await Task.Delay(LookAgainAfter, cancellationToken);
        }
    }
}
