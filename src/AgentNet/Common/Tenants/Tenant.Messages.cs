using System.Runtime.CompilerServices;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.People;
using Google.Protobuf.Collections;

namespace AgentNet.Tenants;

/// <summary>Adds tenant and person to the ids in requests, and removes them from those in answers. Without both, nothing changes.</summary>
public sealed partial class Tenant
{
    /// <summary>Whether a task, group or key belongs to this tenant. Without a tenant, all do.</summary>
    internal bool Includes(string id) => Name == "" || TenantId.TenantOf(id) == Name;

    /// <summary>Returns the stored id. For a person, that is a task which they have submitted, or one of its sub-tasks.</summary>
    internal string Enter(string id) => IsRestricted && !id.Contains(Mark, StringComparison.Ordinal) ? EnterNew(id) : AddTenant(id);

    internal string EnterAgent(string agentId) => EnterAgent(agentId, Person, Name);

    /// <summary>Does the same as <see cref="EnterAgent(string)"/>, but refuses "writer@", which would be the same conversation for all tenants.</summary>
    internal string EnterReceiver(string agentId) => !ChangesNothing && agentId != "" && agentId.IndexOf('@') == agentId.Length - 1
        ? throw new AgentNetException("invalid-request", $"'{agentId}' is not a thread. Write it like 'greeter@alice'.")
        : EnterAgent(agentId);

    internal string LeaveAgent(string agentId)
    {
        var inTenant = TenantId.RemoveFromAgent(Name, agentId);
        return Person != "" && PersonId.RemoveFromAgent(Mark, inTenant) is var own && ToStoredAgent(own, Person) == ToStoredAgent(inTenant, Person)
            ? own
            : inTenant;
    }

    /// <summary>Changes the request itself.</summary>
    internal void Enter(TaskRequest task)
    {
        if (ChangesNothing && task.Person == "" && !IsConfined) return;

        // A retry repeats names that were accepted before.
        var isRetry = task.RetryOf.Count > 0;
        if (!isRetry)
        {
            CheckNewId(task.Id, task.Person);
            CheckNewId(task.BatchId, task.Person);
        }

        Change(task, AddToReference, agentId => isRetry ? ToStoredAgent(agentId, task.Person) : EnterAgent(agentId, task.Person, TenantId.TenantOf(task.Id)));
        (task.Id, task.BatchId) = (EnterNew(task.Id), EnterNew(task.BatchId));
    }

    internal FindTasks Enter(FindTasks query)
    {
        if (ChangesNothing && query.Person == "" && !IsConfined) return query;

        var own = new FindTasks(query) { BatchId = EnterNew(query.BatchId), ParentId = AddToReference(query.ParentId) };
        own.IdPrefix = AddToReference(query.IdPrefix);
        if (Name != "") own.Tenant = Name;
        if (IsRestricted) (own.Person, own.WithoutHidden, own.WithoutTenant) = (Person, true, Name == "");
        var person = own.Person == "" ? Person : own.Person;
        own.Agent = IsConfined ? EnterAgent(query.Agent, person, Name) : ToStoredAgent(query.Agent, person);
        Change(own.Ids, AddToReference);
        Change(own.BelowIds, AddToReference);
        return own;
    }

    /// <summary>Changes the message itself.</summary>
    internal void Enter(AgentMessage message)
    {
        RefusePerson("send messages to agents");
        message.Origin = PassOn(Way.Message) ?? message.Origin;
        if (ChangesNothing && !IsConfined) return;

        // A message that names a capability becomes a task with its id.
        CheckNewId(AddTenant(message.Id), Person);
        (message.Tenant, message.AgentId, message.ReplyTo) = (Name, EnterReceiver(message.AgentId), EnterReceiver(message.ReplyTo));
    }

    /// <summary>Removes the tenant from the ids in a text.</summary>
    public string Leave(string text) => IsRestricted ? PersonId.Remove(Mark, TenantId.Remove(Name, text)) : TenantId.Remove(Name, text);

    internal Problem? Leave(Problem? problem) => ChangesNothing || problem is null ? problem : new Problem(problem) { Message = Leave(problem.Message) };

    internal SubmittedTask Leave(SubmittedTask task) => ChangesNothing ? task : new SubmittedTask(task) { Id = LeaveId(task.Id) };

    internal TaskEnded Leave(TaskEnded ended) => ChangesNothing
        ? ended
        : new TaskEnded(ended) { AgentId = LeaveAgent(ended.AgentId), Problem = LeaveFailure(ended.Problem), Node = LeaveNode(ended.Node) };

    internal AgentReply Leave(AgentReply reply) =>
        ChangesNothing ? reply : new AgentReply(reply) { AgentId = LeaveAgent(reply.AgentId), Problem = Leave(reply.Problem) };

    internal Group Leave(Group group)
    {
        if (ChangesNothing) return group;

        var own = new Group(group) { Id = Leave(group.Id) };
        foreach (var member in own.Members) member.AgentId = LeaveAgent(member.AgentId);
        foreach (var happened in own.History) (happened.GroupId, happened.AgentId) = (own.Id, LeaveAgent(happened.AgentId));
        foreach (var call in own.Calls.Concat(own.History.Select(happened => happened.Call).OfType<GroupCall>()))
        {
            call.Winner = LeaveAgent(call.Winner);
            call.TaskId = LeaveId(call.TaskId);
            foreach (var bidder in call.Bidders) bidder.AgentId = LeaveAgent(bidder.AgentId);
        }

        return own;
    }

    internal TaskInfo Leave(TaskInfo task)
    {
        task = HideResult(task);
        if (ChangesNothing) return task;

        var own = task.Clone();
        Change(own.Request, LeaveId, LeaveAgent);
        Change(own.DeclinedBy, LeaveAgent);
        own.Problem = LeaveFailure(own.Problem, goesOn: own.EndedAt == 0);
        HideCaller(own.Request);
        if (IsRestricted) (own.WaitsFor, own.Origin) = ("", null);
        if (own.Undo is { Ending: { } ending } undo) undo.Ending = Leave(ending);
        foreach (var attempt in own.Attempts)
        {
            (attempt.AgentId, attempt.Problem) = (LeaveAgent(attempt.AgentId), LeaveFailure(attempt.Problem));
            (attempt.Node, attempt.Host) = (LeaveNode(attempt.Node), LeaveNode(attempt.Host));
        }

        return own;
    }

    /// <summary>Returns only the events of the tenant's tasks.</summary>
    /// <param name="ownIds">The stored ids of the tasks that a person sees. Those that are submitted later are added.</param>
    internal IAsyncEnumerable<TaskEvent> Leave(IAsyncEnumerable<TaskEvent> events, HashSet<string> ownIds)
    {
        return ChangesNothing ? events : SelectAsync();

        async IAsyncEnumerable<TaskEvent> SelectAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
        {
            await foreach (var happened in events.WithCancellation(cancellationToken))
            {
                if (!Includes(happened.TaskId)) continue;
                if (IsRestricted && happened.Submitted is { } request)
                {
                    // The id of a deleted task can be used again, for another person.
                    if (Sees(request, happened.Origin)) ownIds.Add(happened.TaskId);
                    else ownIds.Remove(happened.TaskId);
                }

                if (!IsRestricted || ownIds.Contains(happened.TaskId)) yield return Leave(happened);
            }
        }
    }

    internal string LeaveId(string id) => TenantId.RemoveFromId(Name, IsRestricted ? PersonId.RemoveFromTask(Mark, id) : id);

    internal TaskEvent Leave(TaskEvent happened)
    {
        var own = happened.Clone();
        (own.Id, own.TaskId) = (happened.Id, LeaveId(own.TaskId));
        if (own.Submitted is { } request) Change(request, LeaveId, LeaveAgent);
        HideCaller(own.Submitted);
        own.Origin = null;
        if (own.Assigned is { } assigned)
            (assigned.AgentId, assigned.Node, assigned.Host) = (LeaveAgent(assigned.AgentId), LeaveNode(assigned.Node), LeaveNode(assigned.Host));
        if (own.Started is { } started) started.Node = LeaveNode(started.Node);
        if (own.AttemptEnded is { } attempt) (attempt.Problem, attempt.Node) = (LeaveFailure(attempt.Problem), LeaveNode(attempt.Node));
        if (own.Woken is { } woken) woken.Task = null;
        own.Undo = null;
        if (own.Ended is { } ended) own.Ended = Leave(ended);
        if (own.LateResult is { } late)
        {
            (late.Attempt.TaskId, late.AgentId) = (own.TaskId, LeaveAgent(late.AgentId));
            (late.Problem, late.Node) = (LeaveFailure(late.Problem), LeaveNode(late.Node));
        }

        return own;
    }

    /// <summary>The call of an application's own agent has its instructions and its session in the input, which are not the person's to read.</summary>
    private void HideCaller(TaskRequest? task)
    {
        if (!IsRestricted || task is null) return;
        if (task.CallerNode != "") task.Input = Payload.OfBytes("""{"messages":[]}"""u8.ToArray(), Payload.MessagesType);
        task.Caller = null;
        task.CallerNode = "";
    }

    /// <summary>The ids that a person names are resolved later, among their own tasks.</summary>
    private string AddToReference(string id) => IsRestricted ? TenantId.Add(Name, id) : AddTenant(id);

    private static void Change(TaskRequest task, Func<string, string> change, Func<string, string> changeAgent)
    {
        (task.Id, task.BatchId, task.ParentId, task.Agent) = (change(task.Id), change(task.BatchId), change(task.ParentId), changeAgent(task.Agent));
        Change(task.Dependencies, change);
        Change(task.RetryOf, change);
    }

    private static void Change(RepeatedField<string> ids, Func<string, string> change)
    {
        for (var index = 0; index < ids.Count; index++) ids[index] = change(ids[index]);
    }
}
