using System.Collections.Concurrent;
using AgentNet.Common;
using AgentNet.Durable.Matching;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Undo;
using AgentNet.Messages;
using AgentNet.Signals;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using AgentNet.Workflows;

namespace AgentNet.Durable;

/// <summary>Opens the history of a task for each attempt, and has the services that histories use.</summary>
internal sealed class TaskHistories(
    HistoryStore store,
    PayloadStore payloads,
    TaskClient tasks,
    SignalClient signals,
    StoreFormat format,
    AgentNetOptions options,
    DefaultsStore defaults,
    HistoryTimes times,
    TimeProvider clock,
    IServiceProvider services,
    ILogger<TaskHistory> logger)
{
    private readonly CancellationTokenSource _leaving = new();
    private long _leavingSince;
    private readonly Lazy<uint> _build = new(() => ProgramBuild.Identify(options.Version));

    /// <inheritdoc cref="ProgramBuild"/>
    public uint Build => _build.Value;

    public HistoryStore Store => store;

    public PayloadStore Payloads { get; } = payloads.Patient;

    public TaskClient Tasks => tasks;

    public SignalClient Signals => signals;

    public StoreFormat Format => format;

    /// <inheritdoc cref="DefaultsStore.OfEarlierTasks"/>
    public string DefaultsOfEarlierTasks => defaults.OfEarlierTasks;

    public HistoryTimes Times => times;

    public TimeProvider Clock => clock;

    /// <summary>Measures the <see cref="Times"/>.</summary>
    public TimeProvider Stopwatch => times.TestClock ?? clock;

    public IServiceProvider Provider => services;

    public ILogger Logger => logger;

    /// <summary>The running attempts of tasks with an undo, by the ids of their tasks.</summary>
    public ConcurrentDictionary<string, UndoRecorder> Stoppable { get; } = [];

    /// <summary>Cancelled when this node takes no more work.</summary>
    public CancellationToken Leaving => _leaving.Token;

    /// <summary>Whether this node has used half of its time to finish. A step that began now might be interrupted, and then run again.</summary>
    public bool IsAboutToStop => _leaving.IsCancellationRequested && clock.GetElapsedTime(_leavingSince) >= options.TimeToFinish / 2;

    /// <summary>An attempt that is sent again keeps its number, and may have begun on another node.</summary>
    public static bool IsFirstRun(RunAttempt run) => run is { IsFirstSend: true, Number: 1, Task.RetryOf.Count: 0 };

    /// <summary>Returns the defaults that the rows of a task record. Null for a task of an earlier release, since those are only inferred.</summary>
    public string? DefaultsOf(StoredHistory stored) => stored.Defaults == "" ? options.DefaultsInUse : stored.Defaults;

    /// <summary>Returns the options of the program, with the defaults with which a task has begun.</summary>
    public AgentNetOptions OptionsOf(StoredHistory stored) => options.ForTask(DefaultsOf(stored) ?? DefaultsOfEarlierTasks);

    /// <param name="timeUsed">The part of the time to finish that has passed already.</param>
    public void BeginLeaving(TimeSpan timeUsed = default)
    {
        if (!_leaving.IsCancellationRequested) _leavingSince = clock.GetTimestamp() - (long)(timeUsed.TotalSeconds * clock.TimestampFrequency);
        _ = _leaving.CancelAsync();
    }

    /// <param name="version">Changes with the code of the task.</param>
    public async ValueTask<TaskHistory> OpenAsync(RunAttempt run, uint version, CancellationToken cancellationToken)
    {
        var stored = IsFirstRun(run) ? new StoredHistory([], [], nextRow: 0) : await ReadOrInheritAsync(run.Task, cancellationToken);
        return new TaskHistory(this, run, stored, version, cancellationToken);
    }

    /// <summary>Reads the history of a task. A retry that has none yet gets that of the task that it continues.</summary>
    public async Task<StoredHistory> ReadOrInheritAsync(TaskRequest task, CancellationToken cancellationToken)
    {
        var stored = await ReadAsync(task.Id, cancellationToken);

        // A workflow knows better than its history what its stages have done.
        if (stored.NextRow == 0 && task is { RetryOf.Count: > 0, Capability: not RunWorkflow.Capability })
        {
            await InheritAsync(task, cancellationToken);
            stored = await ReadAsync(task.Id, cancellationToken);
        }

        return stored;
    }

    /// <summary>Returns those of these tasks that exist, by their ids with the tenant. Waits while the coordinator or the database is unavailable.</summary>
    public async Task<Dictionary<string, TaskInfo>> FindAsync(FindTasks query, CancellationToken cancellationToken)
    {
        var found = await Retry.WhileUnavailableAsync(() => tasks.FindAsync(query, cancellationToken), cancellationToken);
        return found.ToDictionary(task => Tenant.Current.Enter(task.Request.Id));
    }

    /// <summary>Returns a task, or null if it does not exist.</summary>
    public async Task<TaskInfo?> FindAsync(string taskId, CancellationToken cancellationToken)
    {
        try
        {
            return await Retry.WhileUnavailableAsync(() => tasks.GetAsync(taskId, cancellationToken), cancellationToken);
        }
        catch (AgentNetException unknown) when (unknown.Code == "unknown-task")
        {
            return null;
        }
    }

    private Task<StoredHistory> ReadAsync(string taskId, CancellationToken cancellationToken) =>
        Retry.WhileUnavailableAsync(() => store.ReadAsync(taskId, cancellationToken), cancellationToken);

    /// <summary>Copies the history of the failed task to its retry. The entries come last, so a copy that was interrupted is made again.</summary>
    private async Task InheritAsync(TaskRequest retry, CancellationToken cancellationToken)
    {
        var failedId = Tenant.Current.Enter(retry.RetryOf[0]);
        var failed = await FindAsync(failedId, cancellationToken) ?? throw new PermanentTaskException(
            "payload-missing", $"Task '{failedId}', which this one continues, was deleted. Submit a new task if all its work may be done again.");

        // A retry may have ended before its first attempt.
        if (failed.Request.RetryOf.Count > 0 && (await ReadAsync(failedId, cancellationToken)).NextRow == 0)
            await InheritAsync(failed.Request, cancellationToken);

        // An attempt learns only with its next lease that its task has ended. The retry would repeat the steps that it finished until then.
        var earlier = failed.EndedAt > 0
            ? await Retry.WhileUnavailableAsync(() => store.CloseAsync(failedId, cancellationToken), cancellationToken)
            : await ReadAsync(failedId, cancellationToken);
        var (retryId, inherited) = (Tenant.Current.Enter(retry.Id), earlier.Inherit(retry.RetryFrom));
        var small = new List<NamedValue>();
        foreach (var (name, content) in inherited.Values)
        {
            if (content is not null) small.Add(new NamedValue(name, content, MustBeNew: false));
            else if (await Payloads.FindAsync(failedId, name, cancellationToken) is { } large) await Payloads.AddAsync(retryId, name, large, cancellationToken);
        }

        var row = new HistoryRow { Entries = { inherited.Entries } }.With(earlier.Defaults);
        await store.AppendAsync(retryId, 0, row, small, cancellationToken);
    }
}
