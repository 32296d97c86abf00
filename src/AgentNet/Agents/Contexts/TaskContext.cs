using AgentNet.Agents;
using AgentNet.Agents.Contexts;
using AgentNet.Audit;
using AgentNet.Common;
using AgentNet.Durable;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.People;
using AgentNet.State;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tasks.Callers;
using AgentNet.Tenants;
using Microsoft.Extensions.AI;

namespace AgentNet;

/// <summary>What a running task can use of the cluster. Belongs to one attempt: reports after its end are ignored.</summary>
public sealed partial class TaskContext : AgentContext
{
    private readonly RunAttempt _run;
    private readonly AttemptReports _reports;
    private readonly TaskClient _tasks;
    private readonly PayloadStore _payloads;
    private readonly AuditLog _audit;
    private readonly Lock _lock = new();
    private HashSet<string>? _refused;

    internal TaskContext(
        RunAttempt run,
        IReadOnlyList<ConversationTurn> history,
        AttemptReports reports,
        TaskClient tasks,
        PayloadStore payloads,
        AgentMemory memory,
        MessageClient messages,
        SharedState state,
        AuditLog audit,
        CancellationToken cancellationToken)
        : base(run.AgentId, memory, state, messages, cancellationToken) =>
        (_run, History, _reports, _tasks, _payloads, _audit) = (run, history, reports, tasks, payloads, audit);

    /// <summary>The context of the task to which the running code belongs, for code that does not get it as a parameter.</summary>
    internal static TaskContext? Current => Ambient as TaskContext;

    public string TaskId => _run.Task.Id;

    public string Capability => _run.Task.Capability;

    /// <summary>1 for the first attempt.</summary>
    public int Attempt => _run.Number;

    /// <summary>The user to whom the task belongs, or null. Take the customer from here, never from the input or from a model.</summary>
    public string? Person => _run.Task.Person == "" ? null : _run.Task.Person;

    /// <summary>The labels of the task with those that it has inherited, each as "name=value".</summary>
    public IReadOnlyList<string> Labels => _run.Task.Labels;

    /// <summary>The time at which the task was due, if a schedule has submitted it. It may start later.</summary>
    public DateTimeOffset? DueAt => Schedule.FindDueTime(Labels);

    /// <summary>The earlier turns of this thread. Empty outside of threads.</summary>
    public IReadOnlyList<ConversationTurn> History { get; internal set; }

    /// <summary>Data that the agent keeps for the thread, as the last turn has left it. A new value is stored together with the answer of this turn.</summary>
    public JsonElement? Session { get; set; }

    /// <summary>Steps that run once, although the task may have several attempts.</summary>
    public TaskSteps Steps => field ??= new TaskSteps(TaskId, _payloads, CancellationToken) { History = TaskHistory?.Undoer?.Finder.History ?? TaskHistory };

    /// <summary>The budget of the task, for agents that call language models directly.</summary>
    public TaskBudget Budget => field ?? Interlocked.CompareExchange(ref field, new TaskBudget(_run, _tasks, this, _reports), null) ?? field;

    internal override TaskRequest Request => _run.Task;

    /// <summary>Null if the method of the task does not take this context, and so has no calls, steps or waits.</summary>
    internal TaskHistory TaskHistory { get => field?.ForCurrentCode!; init; } = null!;

    internal int MaxRetries => Request.HasMaxRetries ? Request.MaxRetries : Options.Tasks.MaxRetries;

    internal TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>The name and version of this program, by which costs are summed.</summary>
    internal string Version { get; init; } = "";

    /// <summary>Whether the method has returned a result, so that no other attempt follows.</summary>
    internal bool HasCompleted { get; set; }

    /// <summary>The code that lends its context to this attempt, or null.</summary>
    internal WaitingCaller? WaitingCaller { get; set; }

    internal bool MayHaveRunBefore => !TaskHistories.IsFirstRun(_run);

    /// <summary>The method that does the task. Null for a durable message, whose handler gets a <see cref="MessageContext"/>.</summary>
    internal CapabilityMethod? Method { get; init; }

    /// <summary>Whether another task has submitted this one.</summary>
    internal bool IsSubTask => _run.Task.ParentId != "";

    /// <summary>The region to which the task is bound, or null if it may run anywhere.</summary>
    public string? Region => _run.Task.Region == "" ? null : _run.Task.Region;

    /// <summary>Whether the task may use a capability, or a function of its agent. See <see cref="TaskRequest.Only"/>.</summary>
    public bool MayUse(string name) => _run.Task.Only?.Names.Contains(name) != false;

    /// <summary>Reports the progress of the task, from 0 to 1. Can be called at any rate: only the latest value is sent, a few times a second.</summary>
    public void Progress(double fraction, string message = "", object? details = null) => _reports.Progress(
        new Progress
        {
            Fraction = Math.Clamp(fraction, 0, 1),
            Message = message,
            Details = details is null ? null : Payload.FromObject(details),
        });

    /// <summary>Publishes a part of the result while the task runs. The result itself must still be complete.</summary>
    public ValueTask PartialAsync<T>(T part) => PartialAsync(part, member: null);

    /// <param name="member">The member of a team that has written the part.</param>
    internal async ValueTask PartialAsync<T>(T part, string? member)
    {
        var payload = await _payloads.SaveAsync(TaskId, JsonSerializer.SerializeToUtf8Bytes(part, AgentJson.Options), cancellationToken: CancellationToken);
        payload.Member = member ?? "";
        _reports.Part(payload);
    }

    /// <summary>Reads the content of a payload, such as a turn of the <see cref="History"/>.</summary>
    public async Task<T?> ReadAsync<T>(Payload? payload) => (T?)AgentJson.Read((await ReadContentAsync(payload)).Span, typeof(T));

    internal Task<ReadOnlyMemory<byte>> ReadContentAsync(Payload? payload) => Retry.WhileUnavailableAsync(
        () => Services.GetRequiredService<ITaskContent>().ReadAsync(this, payload), CancellationToken);

    /// <summary>Returns the files of the message that the agent answers, for a function of its model.</summary>
    public Task<IReadOnlyList<DataContent>> GetFilesAsync() => Services.GetRequiredService<ITaskContent>().GetFilesAsync(this);

    /// <summary>Whether the task and its client may use a capability.</summary>
    internal bool MayCall(string capability) => MayUse(capability) && _run.Task.May?.Names.Contains(capability) != false;

    /// <summary>Refuses a capability that the task may not use. Questions are always allowed, since approvals and budgets need them.</summary>
    internal async Task CheckAsync(string capability)
    {
        if (capability != Question.Capability && !MayCall(capability)) throw await RefuseAsync(capability);
    }

    /// <summary>Limits a sub-task to what this task may use. Its own list can only be narrower.</summary>
    internal void Limit(TaskRequest subTask) => subTask.Narrow(_run.Task.Only, _run.Task.May);

    /// <summary>Records a refusal in the steps of the task, once for each name.</summary>
    internal override async Task NoteRefusalAsync(string name)
    {
        bool isNew;
        lock (_lock) isNew = (_refused ??= []).Add(name);
        if (isNew) await Budget.RecordAsync(TaskStep.OfRefusal(name, Clock.GetUtcNow().ToUnixTimeMilliseconds()));
    }

    /// <summary>Records a refusal in the audit log and in the steps of the task. Returns the error.</summary>
    internal async Task<AgentNetException> RefuseAsync(string name)
    {
        var tenant = TenantId.TenantOf(TaskId);
        var refusal = new AuditEntry($"tasks.use.{CapabilityFunction.NameOf(name)}", TenantId.RemoveFromId(tenant, TaskId), Problem.NotAllowed);
        _audit.Record(refusal with { Client = _run.Task.Client, Tenant = tenant });
        await NoteRefusalAsync(name);

        if (MayUse(name)) return new AgentNetException(Problem.NotAllowed, $"The client '{_run.Task.Client}' may not use '{name}', so agents may not use it for this task either.");

        var allowed = _run.Task.Only is { Names.Count: > 0 } only ? $"only {string.Join(", ", only.Names)}" : "no capabilities";
        return new AgentNetException(Problem.NotAllowed, $"This task may not use '{name}'. It may use {allowed}. If it needs more, submit it again with a longer list.");
    }
}
