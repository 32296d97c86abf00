using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Durable.Warnings;

namespace AgentNet.Models.Workflows;

/// <summary>Names the runs of workflows in one attempt. A run is recognized by its input, since parallel ones may begin in any order.</summary>
internal sealed class TaskWorkflows(TaskContext context)
{
    private const string InputChanged = "workflow-input-changed";

    private static readonly ConditionalWeakTable<TaskContext, TaskWorkflows> All = [];

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, int> _uses = [];
    private readonly Dictionary<string, Task<List<KnownRun>>> _runsByScope = [];
    private bool _hasChanged;

    public Lock StateLock { get; } = new();

    public static TaskWorkflows Of(TaskContext context) => All.GetValue(context, key => new TaskWorkflows(key));

    /// <summary>Tells apart the executors of a team that runs several times.</summary>
    public string MakeUnique(string name) => _uses.AddOrUpdate(name, 1, (_, count) => count + 1) is > 1 and var use ? $"{name} (run {use})" : name;

    /// <summary>Returns the name of a run within the current step, or null for the one run that uses checkpoints.</summary>
    public async Task<string?> NameAsync(string fingerprint, Func<bool, Task<bool>> needsCheckpoints)
    {
        var scope = StepScope.NameOf(context);
        bool isFirst;
        Task<List<KnownRun>>? reading;
        lock (_lock)
        {
            isFirst = !_runsByScope.TryGetValue(scope, out reading);
            _runsByScope[scope] = reading ??= ReadAsync(scope);
        }

        var runs = await reading;
        if (isFirst && await needsCheckpoints(runs.Count == 0)) return null;

        // An earlier run had another input. Either that has changed, or a parallel branch is about to begin the run.
        if (FindLeftOver() is not null && !_hasChanged)
            using (context.TaskHistory.KeepAwake()) await Task.Delay(context.TaskHistory.Services.Times.HoldDelay, context.CancellationToken);

        if (!IsOtherLeft() && FindLeftOver() is { } earlier)
        {
            _hasChanged = true;
            if (!context.TaskHistory.WarnOfChangedReplay(ChangeOf(scope + earlier.Name, "so it is a new run, whose executors all run")))
                await context.TaskHistory.HaltIfEndedAsync();
        }

        var saving = Task.CompletedTask;
        KnownRun? run;
        lock (_lock)
        {
            run = IsOtherLeft() ? runs[0] : runs.Find(known => known.Fingerprint == fingerprint && known.UsedFor != fingerprint);
            if (run?.UsedFor is not null)
                throw new PermanentTaskException(InputChanged, "Two runs of workflows have changed places. Begin them in the same order in each attempt.");

            if (run is null)
            {
                runs.Add(run = new KnownRun(NameOf(runs.Count + 1), fingerprint));
                saving = context.Steps.SaveAsync(scope + run.Name, JsonSerializer.SerializeToElement(fingerprint));
            }

            run.UsedFor = fingerprint;
        }

        if (run.Fingerprint != fingerprint) context.TaskHistory.Advise(ChangeOf(run.Name, "and its finished executors keep their results"));
        await saving;
        return run.Name;

        KnownRun? FindLeftOver()
        {
            lock (_lock) return runs.Exists(known => known.Fingerprint == fingerprint) ? null : runs.Find(known => known.UsedFor is null);
        }

        bool IsOtherLeft()
        {
            lock (_lock) return runs is [{ UsedFor: null } only] && only.Fingerprint != fingerprint;
        }
    }

    private static string NameOf(int number) => $"workflow run {number}";

    private static CodeWarning ChangeOf(string run, string result) => new(
        InputChanged,
        run,
        $"The workflow has another input than in an earlier attempt, {result}. "
        + "Take times and ids from context.GetUtcNow() and context.NewGuid(), and read other changing data in a step.");

    private async Task<List<KnownRun>> ReadAsync(string scope)
    {
        List<KnownRun> runs = [];
        while (await context.Steps.FindAsync(scope + NameOf(runs.Count + 1)) is { } stored) runs.Add(new KnownRun(NameOf(runs.Count + 1), $"{stored}"));
        return runs;
    }

    private sealed record KnownRun(string Name, string Fingerprint)
    {
        /// <summary>The fingerprint with which this attempt has begun the run.</summary>
        public string? UsedFor { get; set; }
    }
}
