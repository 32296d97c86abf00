using System.ComponentModel.DataAnnotations;
using AgentNet.Messages;

namespace AgentNet.Tasks;

/// <summary>The defaults and limits for tasks. A task can override some of them.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class TaskOptions
{
    /// <summary>The maximum number of open tasks. Further tasks are refused with queue-full.</summary>
    [Range(1, int.MaxValue)]
    public int MaxOpen { get; set; } = 100_000;

    /// <summary>
    /// The maximum size of the requests of open tasks in the coordinator's memory, by default a quarter of its heap. From half of it on, inputs move to
    /// the store. Further tasks are refused with queue-full.
    /// </summary>
    [Range(1_000_000, long.MaxValue, ErrorMessage = "Give a number of bytes, at least 1000000.")]
    public long? MaxOpenBytes { get; set; }

    /// <summary>The maximum number of tasks that sleep, in addition to the open ones. Further tasks that start later are refused with too-many-sleeping.</summary>
    [Range(1, int.MaxValue)]
    public int MaxSleeping { get; set; } = 10_000_000;

    /// <summary>
    /// The part of MaxOpen, of a tenant's MaxOpen, and of the slots for threads that one user may use. Their further requests are rejected with
    /// rate-limited. 1 means no limit. See docs/deploy/overload.md.
    /// </summary>
    [Range(0.0, 1.0, MinimumIsExclusive = true, ErrorMessage = "Give a number above 0 and up to 1, such as 0.1 for a tenth.")]
    public double SharePerPerson { get; set; } = 1;

    /// <summary>The timeout of each attempt.</summary>
    public TimeSpan Timeout { get; set; } = TimeSpan.FromMinutes(30);

    /// <summary>The number of retries in a row without progress. Attempts that are lost with their node do not count.</summary>
    public int MaxRetries { get; set; } = 3;

    /// <summary>The total number of retries of a task that finishes further calls or steps between its failures. With 0, only MaxRetries applies.</summary>
    [Range(0, int.MaxValue)]
    public int MaxRetriesWithProgress { get; set; } = 100;

    /// <summary>Whether a task is held instead of retried when a step has failed and a catch or finally block has run another step or call.</summary>
    public bool HoldRetryAfterCleanup { get; set; }

    /// <summary>The delay before the first retry. It doubles with each retry, up to <see cref="MaxRetryDelay"/>.</summary>
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>The longest delay before a retry.</summary>
    public TimeSpan MaxRetryDelay { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>The budget of tasks that have no parent and no budget of their own. Without it there is no limit.</summary>
    public BudgetOptions? Budget { get; set; }

    /// <summary>The maximum depth of sub-tasks, unless a budget sets another one. It stops agents that hand the same work to each other.</summary>
    [Range(1, int.MaxValue)]
    public int MaxDepth { get; set; } = 32;

    /// <summary>The number of crashed processes after which a task fails. While it has open sub-tasks, four times as many in a row.</summary>
    public int MaxCrashes { get; set; } = 5;

    /// <summary>The maximum number of attempts that run on a node at the same time.</summary>
    [Range(1, int.MaxValue)]
    public int MaxAttemptsPerNode { get; set; } = 1000;

    /// <summary>The size of the inputs over 1 MiB that tasks work on in a node at the same time. By default a sixteenth of the coordinator's heap.</summary>
    [Range(1_000_000, long.MaxValue, ErrorMessage = "Give a number of bytes, at least 1000000.")]
    public long? MaxInputBytesPerNode { get; set; }

    /// <summary>The number of threads that answer on a node at the same time. By default one for each 2 MiB of its heap, and at most 1,000.</summary>
    [Range(1, int.MaxValue)]
    public int? MaxExchangesPerNode { get; set; }

    /// <summary>A message to a chat is refused with queue-full if it would probably wait longer than this for its start. See docs/deploy/overload.md.</summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "1.00:00:00")]
    public TimeSpan MaxExchangeWait { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether overload also refuses single messages that come through the API, A2A, MCP, TaskClient or a keyed agent. Otherwise they wait.</summary>
    public bool RefuseUnderOverload { get; set; }

    /// <summary>Whether tasks wait for a language model that is down or at its rate limit, at no cost in retries. See docs/ai/outages.md.</summary>
    public bool WaitForModels { get; set; }

    /// <summary>How long tasks wait for a language model that gives no answer, before they fail.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "30.00:00:00")]
    public TimeSpan MaxModelWait { get; set; } = TimeSpan.FromHours(12);

    /// <summary>The maximum number of tasks of a capability that run at the same time in the whole cluster, such as AgentNet:Tasks:Limits:translate=20.</summary>
    public Dictionary<string, int> Limits { get; set; } = [];

    /// <summary>Whether a task waits for room in its concurrency limits when its last sub-task has ended. Otherwise it may exceed them.</summary>
    public bool KeepLimitsAfterCalls { get; set; }

    /// <summary>One in ten tasks that start is the one that has waited longest. To find it, a task counts as submitted this much earlier for each level of its priority.</summary>
    public TimeSpan PriorityStep { get; set; } = TimeSpan.FromSeconds(10);

    /// <summary>How long a worker keeps a task without renewing its lease, and counts as connected without sending requests.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "1.00:00:00")]
    public TimeSpan WorkerLease { get; set; } = TimeSpan.FromSeconds(20);

    /// <summary>What happens when the code of a task would repeat finished work or lose a result. See docs/durable/durable-code.md.</summary>
    public ChangedCalls ChangedCalls { get; set; }

    /// <summary>The capabilities whose tasks stay on the version of the program that began them. See docs/deploy/versions.md.</summary>
    public string[] KeepVersion { get; set; } = [];

    /// <summary>Whether a task sleeps while it waits for the answer of a user. Its method then runs again after the answer.</summary>
    public bool SleepOnQuestions { get; set; }

    /// <summary>Whether a task sleeps while it only waits for sub-tasks that sleep. Its method then runs again when one of them has ended.</summary>
    public bool SleepOnCalls { get; set; }

    /// <summary>
    /// Whether ChangedCalls=hold also holds a replay that gets a result or an exception with other types, fields or comparers than the first run.
    /// </summary>
    public bool HoldChangedValues { get; set; }

    /// <summary>
    /// Whether ChangedCalls=hold also holds a replay that sends another prompt, leaves out earlier work, or may swap the items of a loop.
    /// </summary>
    public bool HoldChangedReplays { get; set; }

    /// <summary>Whether a question that has lost a Task.WhenAny is withdrawn when its task falls asleep without awaiting it.</summary>
    public bool WithdrawLostQuestions { get; set; }

    /// <summary>Whether all work that an agent begins keeps the user and all limits of its task, as sub-tasks do. See docs/secure/origin.md.</summary>
    public bool PassOrigin { get; set; }

    /// <summary>Whether the prompts of models and the stack traces of failures are stored, for `agentnet task ID --steps`. See docs/ai/steps.md.</summary>
    public bool RecordSteps { get; set; } = true;

    /// <summary>How long ended tasks and their events are stored.</summary>
    public TimeSpan Retention { get; set; } = TimeSpan.FromDays(30);

    /// <summary>The maximum number of events between two snapshots of all open tasks, and the number that is kept for streams that resume.</summary>
    [Range(1, int.MaxValue)]
    public int EventsPerSnapshot { get; set; } = 500_000;

    /// <summary>The number of nodes that receive the events of all tasks. The others ask one of them for what they need. See docs/deploy/scale.md.</summary>
    [Range(1, int.MaxValue)]
    public int Relays { get; set; } = 5;

    /// <summary>Readers of events need time to continue after a failover, however short the retention is.</summary>
    internal TimeSpan EventRetention => TimeSpan.FromTicks(Math.Max(Retention.Ticks, TimeSpan.TicksPerMinute));

    internal long OpenBytesLimit => MaxOpenBytes ?? Heap.Bytes / 4;

    internal long InputBytesLimit => MaxInputBytesPerNode ?? Heap.Bytes / 16;

    internal int ExchangeLimit => MaxExchangesPerNode ?? (int)Math.Clamp(Heap.Bytes / (2 << 20), 1, 1000);

    internal TaskOptions Copy() => (TaskOptions)MemberwiseClone();
}
