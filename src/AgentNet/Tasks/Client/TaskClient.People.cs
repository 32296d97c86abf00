using AgentNet.Agents;
using AgentNet.Common.Schemas;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tenants;

namespace AgentNet.Tasks;

/// <summary>What a person can name. The ids that they have chosen have their mark, and tasks that others submitted for them have none.</summary>
public sealed partial class TaskClient
{
    // The ended tasks whose events a person gets when a stream is resumed.
    private const int RecentTasksOfPerson = 1000;

    private const int MaxIdLengthOfPerson = 170;

    /// <summary>Returns the stored id of a task. For a person, that of any task that they do not see becomes one that does not exist.</summary>
    internal async ValueTask<string> ResolveAsync(string taskId, CancellationToken cancellationToken) =>
        Tenant.Current.IsRestricted && taskId != "" ? (await ResolveAllAsync([taskId], cancellationToken))[0] : Tenant.Current.Enter(taskId);

    /// <summary>Returns the outermost task of a person that is in a conversation, among a task and those above it. It stays in the current tenant.</summary>
    /// <param name="person">Empty for tasks without a person.</param>
    internal async Task<TaskInfo?> FindThreadTaskAsync(string taskId, string person, CancellationToken cancellationToken)
    {
        TaskInfo? outermost = null;
        while (taskId != "")
        {
            var query = new FindTasks { Ids = { taskId }, WithoutTenant = Tenant.Current.Name == "", Limit = 1 };
            if (await FindAsync(query, cancellationToken) is not [var task] || task.Request.Person != person) break;
            if (AgentId.IsConversation(task.Request.Agent)) outermost = task;
            taskId = task.Request.ParentId;
        }

        return outermost;
    }

    private async Task<List<string>> ResolveAllAsync(IReadOnlyCollection<string> taskIds, CancellationToken cancellationToken)
    {
        if (taskIds.Count == 0) return [];

        var tenant = Tenant.Current;
        var names = taskIds.Select(id => (Own: tenant.EnterNew(id), Given: TenantId.Add(tenant.Name, id))).ToList();
        var query = tenant.Enter(new FindTasks { Ids = { names.SelectMany(name => (string[])[name.Own, name.Given]).Distinct() }, Limit = int.MaxValue });
        var seen = (await FindOpenAsync(query, cancellationToken)).Select(task => task.Request.Id).ToHashSet();
        if (!names.TrueForAll(name => seen.Contains(name.Own)))
            seen.UnionWith((await store.FindAsync(query, cancellationToken)).Select(task => task.Request.Id));
        return names.ConvertAll(name => !seen.Contains(name.Own) && seen.Contains(name.Given) ? name.Given : name.Own);
    }

    /// <summary>Returns the query with stored ids, limited to what the current code sees.</summary>
    private async ValueTask<FindTasks> EnterAsync(FindTasks query, CancellationToken cancellationToken)
    {
        var tenant = Tenant.Current;

        var own = tenant.Enter(query);
        if (!tenant.IsRestricted) return own;

        own.ParentId = await ResolveAsync(query.ParentId, cancellationToken);
        own.Ids.Clear();
        own.Ids.Add((await ResolveAllAsync(query.Ids, cancellationToken)).Distinct());
        own.BelowIds.Clear();
        own.BelowIds.Add(await ResolveAllAsync(query.BelowIds, cancellationToken));
        return own;
    }

    /// <summary>Returns the stored ids of the person's tasks that may have events in a stream.</summary>
    private async Task<HashSet<string>> FindOwnIdsAsync(CancellationToken cancellationToken)
    {
        if (!Tenant.Current.IsRestricted) return [];

        var recent = await EnterAsync(new FindTasks { Limit = RecentTasksOfPerson }, cancellationToken);
        var open = new FindTasks(recent) { States = { TaskState.Pending, TaskState.Waiting, TaskState.Assigned, TaskState.InProgress }, Limit = int.MaxValue };
        return [.. (await FindStoredAsync(open, cancellationToken)).Concat(await FindStoredAsync(recent, cancellationToken)).Select(task => task.Request.Id)];
    }

    /// <summary>Keeps the dependencies of a person's tasks among their own.</summary>
    private async Task ResolveDependenciesAsync(TaskRequest[] requests, CancellationToken cancellationToken)
    {
        var batch = requests.Select(task => task.Id).ToHashSet();
        foreach (var task in requests.Where(task => task.Dependencies.Count > 0))
        {
            var named = task.Dependencies.ToLookup(id => batch.Contains(Tenant.Current.EnterNew(id)));
            task.Dependencies.Clear();
            task.Dependencies.Add(named[true].Select(Tenant.Current.EnterNew).Union(await ResolveAllAsync([.. named[false]], cancellationToken)));
        }
    }

    /// <summary>Refuses an input that refers to the result of another person. The agent may have passed on what its own person has written.</summary>
    private async Task CheckReferencesAsync(TaskRequest[] requests, string person, CancellationToken cancellationToken)
    {
        foreach (var task in requests.Where(task => task.UsesResults))
        {
            var ids = InputReference.FindAll(task.Input).Select(reference => task.FindStoredId(reference.TaskId)).ToHashSet();
            ids.ExceptWith(requests.Select(own => own.Id));
            if (ids.Count == 0) continue;

            var foreign = ids.FirstOrDefault(id => TenantId.TenantOf(id) != TenantId.TenantOf(task.Id))
                ?? (await FindStoredAsync(new FindTasks { Ids = { ids }, Limit = ids.Count }, cancellationToken))
                    .FirstOrDefault(other => other.Owner != "" && other.Owner != person && other.Owner != task.Person)?.Request.Id;
            if (foreign is null) continue;

            throw new AgentNetException(
                Problem.NotAllowed,
                $"The input refers to '{Tenant.Current.Leave(foreign)}', which belongs to another user or tenant. Set LiteralInput to pass it on as data.");
        }
    }

    /// <summary>Gives a task to the current person, unless code that is not restricted names another one.</summary>
    private static void AssignPerson(TaskRequest task)
    {
        var tenant = Tenant.Current;
        if (tenant.Obstacle is { } obstacle) throw new AgentNetException(obstacle);
        if (task.Person == "") task.Person = tenant.Person;
        if (!tenant.IsRestricted) return;

        if (task.Person != tenant.Person) tenant.RefusePerson("submit a task for another user");
        if (task.ParentId != "" || task.RetryOf.Count > 0) tenant.RefusePerson("submit a sub-task or a retry");
        if (task.Capability == Question.Capability) tenant.RefusePerson("put a question into the inbox");
        if (task.Id.Length > MaxIdLengthOfPerson)
            throw new AgentNetException("invalid-id", $"The id has {task.Id.Length} characters. The tasks of users have ids of up to {MaxIdLengthOfPerson}.");
    }

    /// <summary>Returns the stored id of a task to cancel. The agent decides about what it begins, such as a check that the person would rather skip.</summary>
    private async ValueTask<string> ResolveCancelledAsync(string taskId, CancellationToken cancellationToken)
    {
        var id = await ResolveAsync(taskId, cancellationToken);
        if (!Tenant.Current.IsRestricted || id == "") return id;

        var task = (await FindStoredAsync(new FindTasks { Ids = { id }, Limit = 1 }, cancellationToken)).FirstOrDefault();
        if (task is null || task.Request.Addressee == TaskRequest.ToPerson) return id;
        if (task.Request.ParentId != "") Tenant.Current.RefusePerson("cancel a sub-task without its parent");
        if (task.Origin is { Person: not "" } || task.IsHiddenFromPerson) Tenant.Current.RefusePerson("cancel work that an agent has begun");
        return id;
    }
}
