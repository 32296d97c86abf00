using System.Collections.Concurrent;
using System.Text;
using System.Text.RegularExpressions;
using AgentNet.Agents;
using AgentNet.AI.Inspection;
using AgentNet.AI.Requests;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Durable;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Replay;
using AgentNet.Messages;
using AgentNet.Tasks;
using AgentNet.Tasks.Inputs;
using AgentNet.Tenants;

namespace AgentNet.AI.Remote;

/// <summary>
/// The runs of keyed agents during one attempt. A method that throws because it cannot use an answer needs a new one, as it gets from a model. So the
/// run is marked as rejected, and the next attempt continues it in another sub-task, which keeps the finished calls and asks only for the last answer.
/// </summary>
internal sealed partial class KeyedRuns(TaskContext context)
{
    private readonly ConcurrentQueue<EndedRun> _ended = [];
    private int _begun;

    /// <summary>Whether the method has returned its result.</summary>
    public bool HasReturned { get; private set; }

    /// <summary>In 0.2 each run was a task of its own: it outlived its caller, and each attempt began it anew.</summary>
    public bool AreIndependent => !context.Options.Has(Change.KeyedRunsBelongToCaller);

    [GeneratedRegex(@"(^|/)model \d+$")]
    private static partial Regex AnswerName { get; }

    private int Operations => context.TaskHistory?.BegunCount ?? _begun;

    public static KeyedRuns Of(TaskContext context) => context.FindOrAdd(static owner => new KeyedRuns((TaskContext)owner));

    /// <summary>Runs the method of a task.</summary>
    public static async Task<T> WatchAsync<T>(TaskContext context, Func<Task<T>> method)
    {
        try
        {
            var result = await method();
            context.Find<KeyedRuns>()?.HasReturned = true;
            return result;
        }
        catch (Exception error) when (context.Find<KeyedRuns>() is { } runs && runs.MayBeAboutAnswer(error))
        {
            await runs.RejectAsync(error);
            throw;
        }
    }

    public void NoteBegin() => Interlocked.Increment(ref _begun);

    /// <param name="failure">What the code gets instead of an answer.</param>
    public void NoteEnd(AgentRun run, string taskId, Exception? failure) => _ended.Enqueue(new EndedRun(run, taskId, Operations, failure));

    /// <summary>Turns a request into that of the sub-task which continues a rejected one. Returns false if that one is not rejected.</summary>
    public async Task<bool> TryContinueAsync(TaskRequest request, TaskInfo ended)
    {
        var id = Tenant.Current.Enter(ended.Request.Id);
        if (!context.MayHaveRunBefore || (await context.Steps.FindAsync(StepOf(id)))?.Deserialize<Rejection>() is not { } rejection) return false;

        request.Id = CallOperation.NextId(id);
        request.RetryFrom = rejection.From ?? "";
        request.RetryOf.Clear();
        if (rejection.From is not null) request.RetryOf.Add([id, .. ended.Request.RetryOf]);
        return true;
    }

    private static string StepOf(string taskId) => $"rejected run {TaskIds.Hash(Encoding.UTF8.GetBytes(taskId))}";

    private static bool HasEffect(RecordedOperation operation) =>
        operation.Begun.Kind == OperationKind.Call || FunctionStepNames.IsFunction(operation.Begun.Name);

    private bool MayBeAboutAnswer(Exception error) => error is not (OperationCanceledException or TaskPostponedException)
        && !context.CancellationToken.IsCancellationRequested
        && (context.Find<TaskModels>() is not { } models || models.MayBeAboutAnswer(error) || (!models.IsHosting && HasFailed(error)))
        && context.TaskHistory is null or { End.IsRunning: true, Finder: null } && context.TaskHistory?.IsBehind() != true;

    private bool HasFailed(Exception error) => _ended.Any(run => TaskHistory.CausesOf(error).Contains(run.Failure));

    /// <summary>Answers on which a later call, step or wait may depend always stay.</summary>
    private async Task RejectAsync(Exception error)
    {
        var causes = TaskHistory.CausesOf(error).ToList();
        var runs = _ended.Where(run => run.Run.Call?.Record is not { Parent.IsCompleted: true }).ToList();
        if (runs.FindAll(run => causes.Contains(run.Failure!)) is [_, ..] failed)
        {
            foreach (var run in failed.Where(_ => AreIndependent)) await MarkAsync(run, new Rejection(run.HasModel ? "" : null));
            return;
        }

        if (causes.Exists(cause => cause is SubTaskException)) return;

        List<EndedRun> rejected = [];
        foreach (var run in runs.Where(run => run.Operations == Operations && run.Failure is null))
            if (await TryRejectAsync(run)) rejected.Add(run);

        if (rejected.Count == 0) return;

        var earlier = rejected.Exists(run => CallOperation.SplitId(run.TaskId).Repeats > 0) ? await RejectEarlierAsync(runs, rejected) : [];
        context.TaskHistory?.Repeat(rejected.Concat(earlier).Select(run => run.Run.Call!), asNew: earlier.Count > 0);
    }

    /// <summary>If a new answer has not helped, the bad one may be older. The runs just before are asked again, as far as none has had an effect.</summary>
    private async Task<List<EndedRun>> RejectEarlierAsync(List<EndedRun> runs, List<EndedRun> rejected)
    {
        List<EndedRun> earlier = [];
        foreach (var run in rejected)
            if (!await IsHarmlessAsync(run)) return earlier;

        foreach (var run in runs.Except(rejected).Reverse())
        {
            if (run.Operations != Operations - rejected.Count - earlier.Count || !await IsHarmlessAsync(run)) break;
            if (await TryRejectAsync(run)) earlier.Add(run);
        }

        return earlier;

        async Task<bool> IsHarmlessAsync(EndedRun run) => run is { HasModel: true, Failure: null } && !(await ReadAsync(run)).Exists(HasEffect);
    }

    /// <summary>Returns false for a run that cannot give another answer without repeating its work.</summary>
    private async Task<bool> TryRejectAsync(EndedRun run)
    {
        var last = run.HasModel ? (await ReadAsync(run)).FindLast(operation => HasEffect(operation) || AnswerName.IsMatch(operation.Begun.Name)) : null;
        if (run.HasModel ? last is null || HasEffect(last) : !AreIndependent) return false;

        await MarkAsync(run, new Rejection(last is null ? null : $"{last.Number}"));
        return true;
    }

    private async Task<List<RecordedOperation>> ReadAsync(EndedRun run)
    {
        var (store, stop) = (context.Services.GetRequiredService<HistoryStore>(), context.CancellationToken);
        return (await Retry.WhileUnavailableAsync(() => store.ReadAsync(run.TaskId, stop), stop)).Operations.FindAll(operation => !operation.IsDropped);
    }

    private Task MarkAsync(EndedRun run, Rejection rejection)
    {
        if (rejection.From is null)
        {
            context.Logger?.LogWarning(
                "A retry of task {TaskId} runs the keyed agent '{Agent}' again from its beginning. With the defaults of 0.3 it gets the same outcome.",
                context.TaskId,
                run.Run.Request.Capability);
        }

        return context.Steps.SaveAsync(StepOf(run.TaskId), JsonSerializer.SerializeToElement(rejection));
    }

    /// <param name="Operations">The number of operations that the code had begun when it got the outcome.</param>
    private sealed record EndedRun(AgentRun Run, string TaskId, int Operations, Exception? Failure)
    {
        public bool HasModel => ChatInput.Is(Run.Request.Input);
    }

    /// <param name="From">The operation of the run from which it is repeated. Empty to continue where it has failed, and null to begin anew.</param>
    private sealed record Rejection(string? From);
}
