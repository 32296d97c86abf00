using AgentNet.Agents;
using AgentNet.Messages;
using AgentNet.Messaging;
using AgentNet.Outages;
using AgentNet.Resources;
using AgentNet.Tenants;
using AgentNet.Versions;
using AgentNet.Zones;

namespace AgentNet.Tasks;

/// <summary>A task that has not ended, with the state that only the coordinator needs.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class OpenTask(TaskInfo info)
{
    internal const string QuestionCapability = "ask-person";
    internal const int DefaultPriority = 5;

    private const int SuspectAfterCrashes = 2;

    // Both include those of its sub-tasks.
    private int _openQuestions;
    private int _pauses;

    // Most tasks have neither.
    private List<OpenTask>? _dependants;
    private HashSet<OpenTask>? _subTasks;

    public TaskInfo Info { get; } = info;

    public TaskRequest Request => Info.Request;

    public string Id => Info.Request.Id;

    /// <summary>Empty for tasks without a tenant.</summary>
    internal string Tenant { get; } = TenantId.TenantOf(info.Request.Id);

    public bool IsConversation { get; } = AgentId.IsConversation(info.Request.Agent);

    /// <summary>The pool that must continue the task, since others would not understand its memory or have its undos. Null for any agent.</summary>
    internal string? Worker => IsUndoing ? Info.Undo.Pool : Info.Memory?.Worker;

    /// <summary>Whether the end of the task is decided, and waits for undos.</summary>
    internal bool IsEnding => Info.Undo?.Ending is not null;

    /// <summary>Whether its end is decided, and it waits for its attempt or its sub-tasks. It gets no other attempt meanwhile.</summary>
    internal bool IsStopping => IsEnding && !IsUndoing && !Info.Undo.MayFinish;

    /// <summary>Whether its attempts run its undos.</summary>
    internal bool IsUndoing => Info.Undo is { HasBegun: true, Pool: not "" };

    /// <summary>Whether the task undoes its work, or is part of an undo. Budgets and caps do not stop it.</summary>
    internal bool IsInUndo => IsUndoing || Parent?.IsInUndo == true;

    /// <summary>The time after which the task is not started, or 0. An undo has none, and neither has a message whose task has begun.</summary>
    internal long Deadline => IsEnding || (Request.Deadline > 0 && Info.AttemptCount > 0 && IsOfMessage) ? 0 : Request.Deadline;

    private bool IsOfMessage => Request.IsOfMessage || (Request.Capability != DurableMessage.Capability && DurableMessage.Is(Request));

    /// <summary>The version of a program that has begun the task and keeps it. Null for any version.</summary>
    internal ProgramVersion? KeptBy => ProgramVersion.Keeping(Info);

    /// <summary>What <see cref="KeptBy"/> was when the task joined its waiting line. It leaves the line only after its assignment has changed that.</summary>
    internal ProgramVersion? VersionOfLine { get; set; }

    /// <summary>Why and when there was no room for its last sub-task. It is not stored: the task submits that sub-task again.</summary>
    internal (string Message, long At)? Refusal { get; set; }

    /// <summary>Whether the task or its first ancestor answers a chat, and was not given a low priority.</summary>
    internal bool IsChat => Root.Request.Input?.ContentType == Payload.MessagesType && Priority >= DefaultPriority;

    /// <summary>Whether the task gets no agent until a model has room for its request.</summary>
    internal bool WaitsForModel => Info.ModelWait is not null && Attempt is null && !HasTicket && !IsEnding && !IsAsleep;

    /// <summary>Whether a model has had room for the task since it was last postponed. It is not stored.</summary>
    internal bool HasTicket { get; set; }

    /// <summary>The models for which the task has waited, or that have failed it. Null for most tasks.</summary>
    internal List<ModelGate>? Gates { get; set; }

    /// <summary>The resources that the task needs on the node that runs it.</summary>
    internal IReadOnlyList<ResourceAmount> Needs { get; } = ResourceAmount.ReadAll(info.Request.Needs);

    /// <summary>Whether a task that holds resources may be waiting for this one.</summary>
    internal bool HasAncestorWithNeeds => Parent is { } parent && (parent.Needs.Count > 0 || parent.HasAncestorWithNeeds);

    /// <summary>The bytes of its request.</summary>
    internal int Size { get; set; }

    /// <summary>The bytes of its input if that is so large that a node runs only a few such tasks at a time, and otherwise 0.</summary>
    internal int LargeInputSize { get; } = info.Request.Input?.Stored?.Size is > 1 << 20 and var size ? (int)size : 0;

    /// <summary>Whether an agent has submitted its first ancestor, or the task itself, as a task that is no sub-task.</summary>
    internal bool IsBegunByAgent => Root.Info.Origin is not null;

    /// <summary>Whether the task may run only in one region.</summary>
    internal bool IsBound => Request.Region != "";

    /// <summary>Where the task was submitted, or null if that is unknown. It is only a preference, so it is not stored.</summary>
    internal Location? Origin { get; set; }

    /// <summary>Whether the task is a question for a person. No agent gets it.</summary>
    public bool IsQuestion { get; } = info.Request.Capability == QuestionCapability;

    /// <summary>Whether processes keep crashing while they run this task. Such tasks are kept apart, to protect the others.</summary>
    public bool IsSuspect => Info.Crashes >= SuspectAfterCrashes;

    /// <summary>The running attempt, or null while the task waits.</summary>
    public Attempt? Attempt { get; set; }

    /// <summary>The limits for this task and all its sub-tasks, or null without limits.</summary>
    public Budget? Budget { get; set; }

    /// <summary>The tasks whose budgets limit this one: itself and its ancestors.</summary>
    public IEnumerable<OpenTask> Budgeted => Ancestors.Prepend(this).TakeWhile(task => !task.IsUndoing).Where(task => task.Budget is not null);

    internal bool HasBudget => !IsUndoing && (Budget is not null || Parent?.HasBudget == true);

    /// <summary>The task's own priority, or else the one of its parent.</summary>
    public int Priority { get; set; }

    /// <summary>Whether the task counts towards its agent's concurrency. It does not while it waits for sub-tasks, unless it is a turn of a conversation.</summary>
    public bool TakesPlace => IsWorking || (Attempt is not null && IsConversation);

    /// <summary>Whether the task counts towards the limits of its capability and tenant. While it waits for sub-tasks it does not, or they could not run.</summary>
    public bool IsWorking => Attempt is { NoPlaceSince: 0 } && !HasSubTasks;

    /// <summary>Whether its sub-tasks have ended, and its agent or one of its limits has no room for it yet.</summary>
    internal bool WaitsForPlace => Attempt is { NoPlaceSince: > 0 };

    /// <summary>The time of submission, minus an amount that depends on the priority. The task with the smallest rank has waited longest.</summary>
    public long Rank { get; set; }

    /// <summary>The number of dependencies that have not ended.</summary>
    public int OpenDependencies { get; set; }

    public List<OpenTask> Dependants => _dependants ??= [];

    internal bool HasDependants => _dependants is { Count: > 0 };

    public OpenTask? Parent { get; set; }

    /// <summary>The number of its first ancestor, or its own. Sub-tasks come before tasks that were submitted after that one.</summary>
    internal long RootNumber => field != 0 ? field : field = Parent?.RootNumber ?? Info.Number;

    /// <summary>The number of its first ancestor, or a higher one once an ancestor has started over.</summary>
    internal long TreeNumber => Parent is { } parent ? Math.Max(parent.TreeNumber, parent.Info.RoundAfterNumber) : Info.Number;

    /// <summary>Its first ancestor, or the task itself.</summary>
    internal OpenTask Root => Parent?.Root ?? this;

    /// <summary>The task and its <see cref="Descendants"/>.</summary>
    internal IEnumerable<OpenTask> Tree => HasSubTasks ? SubTasks.SelectMany(subTask => subTask.Tree).Prepend(this) : [this];

    /// <summary>The number of tasks in <see cref="Tree"/>. It is counted only for a root.</summary>
    internal int TreeSize { get; set; } = 1;

    /// <summary>The parent, its parent, and so on.</summary>
    public IEnumerable<OpenTask> Ancestors
    {
        get
        {
            for (var ancestor = Parent; ancestor is not null; ancestor = ancestor.Parent) yield return ancestor;
        }
    }

    /// <summary>The open sub-tasks.</summary>
    public HashSet<OpenTask> SubTasks => _subTasks ??= [];

    internal bool HasSubTasks => _subTasks is { Count: > 0 };

    /// <summary>All open sub-tasks at any depth, each after its parent.</summary>
    public IEnumerable<OpenTask> Descendants => SubTasks.SelectMany(subTask => subTask.Descendants.Prepend(subTask));

    /// <summary>The time of its retry or deadline, or 0 if there is none.</summary>
    public long AlarmAt { get; set; }

    /// <summary>When its node last renewed the lease.</summary>
    public long RenewedAt { get; set; }

    /// <summary>When to send the attempt again if its node has not confirmed it, or null once it has.</summary>
    public long? TellAgainAt { get; set; }

    /// <summary>Whether the task waits for a time or a signal, and no agent works on it.</summary>
    public bool IsAsleep => Info.AsleepSince > 0;

    /// <summary>How the <see cref="OpenTaskIndex"/> has filed the task, or null.</summary>
    internal OpenTaskIndex.Entry? Filed { get; set; }

    /// <summary>Whether that index must look at the task again.</summary>
    internal bool IsChanged { get; set; }

    /// <summary>Stops the time of the task until the last question is answered.</summary>
    public void BeginQuestion(long now)
    {
        // After a restart, the snapshot already has the time.
        if (_openQuestions++ == 0 && Info.AsksPersonSince == 0) Info.AsksPersonSince = now;
        Pause(Info.AsksPersonSince);
    }

    public void EndQuestion(long now)
    {
        Continue(now);
        if (--_openQuestions == 0) Info.AsksPersonSince = 0;
    }

    /// <summary>Stops the time of the task, which does not count while the task or one of its sub-tasks sleeps or asks a person.</summary>
    public void Pause(long now)
    {
        if (_pauses++ == 0 && Info.PausedSince == 0) Info.PausedSince = now;
    }

    public void Continue(long now)
    {
        if (--_pauses > 0) return;

        Info.WaitedForPerson = Info.WaitedForPersonUntil(now);
        Info.PausedSince = 0;
    }
}
