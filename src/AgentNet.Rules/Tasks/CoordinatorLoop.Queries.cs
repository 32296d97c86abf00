using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>Finds the tasks that the store does not have yet. Only a query that names no task, agent, user, capability or batch visits the backlog.</summary>
public sealed partial class CoordinatorLoop
{
    // While a turn is being written, the tasks that end or fall asleep wait for the next one.
    private IEnumerable<TaskInfo> Leaving => tasks.JustEnded.Concat(tasks.JustSlept.Reverse());

    internal TasksFound Find(FindTasks query)
    {
        var found = query.Ids.Count > 0 ? FindByIds(query.Ids)
            : query.ParentId != "" && query.BelowIds.Count == 0 ? FindSubTasks([query.ParentId], atAnyDepth: false)
            : query.BelowIds.Count > 0 ? FindSubTasks(query.BelowIds, atAnyDepth: true)
            : tasks.Index.FindCandidates(query).Select(task => task.Info).Concat(FindUnstored(Leaving, unstored.All));
        var answer = TasksFound.Of([.. query.KeepBelow(found).Where(query.Fits)], query);
        answer.StoredTurn = unstored.StoredTurn;
        if (query.States.Count > 0 || query.Held) answer.OutdatedNumbers.Add(unstored.Recalled.Concat(tasks.JustRecalled).Distinct());
        if (query.Ids.Count > 0)
            foreach (var task in answer.Tasks) task.WaitsFor = tasks.ExplainWait(task.Request.Id) ?? "";
        return answer;
    }

    private IEnumerable<TaskInfo> FindByIds(IEnumerable<string> ids)
    {
        ILookup<string, TaskInfo>? leaving = null;
        return ids
            .Select(id => tasks.FindOpen(id)?.Info ?? (leaving ??= Leaving.ToLookup(task => task.Request.Id))[id].FirstOrDefault() ?? unstored.Find(id))
            .OfType<TaskInfo>();
    }

    private List<TaskInfo> FindSubTasks(IEnumerable<string> parentIds, bool atAnyDepth)
    {
        var (found, seen) = (new List<TaskInfo>(), parentIds.ToHashSet());
        var leaving = Leaving.Where(task => atAnyDepth || seen.Contains(task.Request.ParentId)).ToLookup(task => task.Request.ParentId);
        for (var parents = new Queue<string>(seen); parents.TryDequeue(out var id);)
        {
            var open = tasks.FindOpen(id) is { HasSubTasks: true } parent ? parent.SubTasks.Select(task => task.Info) : [];
            foreach (var subTask in open.Concat(FindUnstored(leaving[id], unstored.FindSubTasks(id))))
            {
                found.Add(subTask);
                if (atAnyDepth && seen.Add(subTask.Request.Id)) parents.Enqueue(subTask.Request.Id);
            }
        }

        return found;
    }

    /// <summary>Returns a task that the queue remembers as ended, and that neither the store has nor is about to get.</summary>
    private EndedTask? FindDeleted(SubmitTasks submission)
    {
        HashSet<string>? kept = null;
        foreach (var request in submission.Tasks)
        {
            if (tasks.FindOpen(request.Id) is not null || tasks.Find(request.Id) is not { State: >= TaskState.Completed } ended) continue;

            kept ??= [.. submission.EndedTasks.Select(task => task.Id), .. tasks.JustEnded.Select(task => task.Request.Id)];
            if (!kept.Contains(request.Id)) return ended;
        }

        return null;
    }

    /// <summary>Returns the newest state of each task that has left memory. One that has slept can have several.</summary>
    private IEnumerable<TaskInfo> FindUnstored(IEnumerable<TaskInfo> leaving, IEnumerable<TaskInfo> written) =>
        leaving.Concat(written).Where(task => tasks.FindOpen(task.Request.Id) is null).DistinctBy(task => task.Number);
}
