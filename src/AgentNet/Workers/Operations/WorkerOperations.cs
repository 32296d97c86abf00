using System.Collections.Concurrent;
using AgentNet.Audit;
using AgentNet.Durable;
using AgentNet.Durable.Operations;
using AgentNet.Durable.Recording;
using AgentNet.Durable.Values;
using AgentNet.Durable.Warnings;
using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;

namespace AgentNet.Workers.Operations;

/// <summary>
/// Keeps the steps, calls and waits of workers in the histories of their tasks: see docs/agents/workers.md. Each request can go to any node, and can be
/// repeated. The <see cref="WorkerClient"/> of each method is that of the client which sent the request.
/// </summary>
internal sealed partial class WorkerOperations(TaskHistories services, AuditLog audit)
{
    // Saves reading the whole history for each request. Its content does not stay in memory for longer.
    private static readonly TimeSpan CacheTime = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<WorkToken, WorkerHistory> _histories = [];

    /// <summary>Recognizes an operation or begins it, and returns what is known of it.</summary>
    /// <param name="stopWaiting">Until this is cancelled, the answer waits for an outcome, unless the task can sleep instead.</param>
    public async Task<OperationAnswer> RunAsync(
        WorkerClient workers, WorkToken work, WorkerOperation request, CancellationToken stopWaiting, CancellationToken cancellationToken)
    {
        request.Check();
        var history = await OpenAsync(workers, work, cancellationToken);
        using var tenant = Tenant.UseFor(history.Request);
        await HoldIfStillAmbiguousAsync(workers, history, cancellationToken);
        if (request.Kind == OperationKind.Step) return await RunStepAsync(workers, history, request, stopWaiting, cancellationToken);

        var begun = request.Describe(services.Clock.GetUtcNow());
        var found = await history.UpdateAsync(workers, change => Recognize(change, begun, request), cancellationToken);
        if (found.Warning is { } warning) throw await HoldAsync(workers, history, warning, cancellationToken);
        if (found.Operation is not { } operation) return new OperationAnswer(OperationState.Compare) { Earlier = found.Earlier };

        var isRace = request.Kind == OperationKind.Race;
        var wait = new WorkerWait(history, workers, audit, operation, isRace ? found.Contenders : [operation], isRace ? request.Contenders : [request]);
        while (true)
        {
            if (await wait.TryEndAsync(cancellationToken) is { } ended)
                return await AnswerAsync(workers, history, ended, cancellationToken) with { Winner = isRace ? wait.Winner : null };
            if (wait.CanSleep || stopWaiting.IsCancellationRequested)
                return new OperationAnswer(OperationState.Open, operation.Number) { CanSleep = wait.CanSleep };

            await wait.WaitAsync(stopWaiting);
        }
    }

    private async Task<WorkerHistory> OpenAsync(WorkerClient workers, WorkToken work, CancellationToken cancellationToken)
    {
        await workers.RenewAsync(work, cancellationToken);
        if (_histories.TryGetValue(work, out var known)) return known;

        var history = new WorkerHistory(services, work, (await services.Tasks.GetAsync(work.Attempt.TaskId, cancellationToken)).Request);
        if (_histories.TryAdd(work, history)) _ = EvictAsync(work);
        return _histories.GetValueOrDefault(work, history);
    }

    private async Task EvictAsync(WorkToken work)
    {
        await Task.Delay(CacheTime, services.Clock);
        _histories.TryRemove(work, out _);
    }

    private async Task<OperationAnswer> RunStepAsync(
        WorkerClient workers, WorkerHistory history, WorkerOperation request, CancellationToken stopWaiting, CancellationToken cancellationToken)
    {
        // The worker may send the result to another node, which must not refuse it after the work is done.
        if (request.Key is not null || request.Retries is not null) services.Format.Require(Feature.WorkerSteps);

        while (true)
        {
            var now = services.Clock.GetUtcNow();
            var step = await history.UpdateAsync(workers, change => WorkerStep.Advance(change, request.Describe(now), request, now), cancellationToken);
            if (step.Ended is { } ended) return await AnswerAsync(workers, history, ended, cancellationToken);
            if (step.Backoff is not { } backoff) return new OperationAnswer(OperationState.Run) { Try = request.Retries is null ? null : step.Try };

            var wait = new WorkerWait(history, workers, audit, backoff, [backoff], [request]);
            if (wait.CanSleep || stopWaiting.IsCancellationRequested)
                return new OperationAnswer(OperationState.Open, backoff.Number) { CanSleep = wait.CanSleep };

            await wait.WaitAsync(stopWaiting);
        }
    }

    private Recognition Recognize(HistoryChange change, OperationBegun begun, WorkerOperation request)
    {
        var known = change.Find(begun);
        if (known is null && request is { Call: not null, Key: null }) return BeginCall(change, begun, request);

        var operation = known ?? change.Begin(begun);
        if (request.Kind != OperationKind.Race) return new Recognition(StoredOperation.Of(operation));

        // Contenders are recognized by their places, so the inputs of calls may differ. A retry may have dropped the last ones.
        var contenders = change.GetContenders(operation);
        var sent = request.Contenders.Take(contenders.Count).Select(contender => (contender.Kind, contender.Name));
        if (!sent.SequenceEqual(contenders.Select(contender => (contender.Begun.Kind, contender.Begun.Name))))
            throw new AgentNetException("invalid-request", $"The race '{request.Name}' has begun with other contenders. Give the changed race another name.");

        foreach (var contender in request.Contenders.Skip(contenders.Count))
        {
            var entry = new OperationBegun(contender.Describe(services.Clock.GetUtcNow())) { Parent = operation.Number };
            contenders.Add(change.Begin(entry));
        }

        return new Recognition(StoredOperation.Of(operation)) { Contenders = contenders.ConvertAll(StoredOperation.Of) };
    }

    /// <summary>Begins an unknown call, unless it seems to be an earlier one with another input. Only the worker knows which it has repeated.</summary>
    private static Recognition BeginCall(HistoryChange change, OperationBegun begun, WorkerOperation request)
    {
        var earlier = change.FindEarlierCalls(request.Name);
        if (earlier.Count > 0 && request.Missing is null) return new Recognition(null) { Earlier = earlier.ConvertAll(call => call.Number) };

        var fields = JsonFields.Hash(request.Input);
        if (earlier.IntersectBy(request.Missing ?? [], call => call.Number).MinBy(call => FindDiffering(call).Count) is { } twin)
        {
            var reuse = change.Stored.FindDecision(CodeWarnings.CallChangedCode, request.Name);
            if (reuse == true) return new Recognition(StoredOperation.Of(twin));

            // The permission to make a call again holds for one attempt only.
            if (reuse is null || change.IsDecisionUsed)
            {
                // Ends the permissions for other capabilities.
                change.Add(new HistoryEntry { ClosedAttempt = 0 });
                change.Add(new HistoryEntry { Held = $"{CodeWarnings.CallChangedCode} {request.Name}" });
                return new Recognition(null) { Warning = CodeWarnings.CallOfWorkerChanged(request.Name, FindDiffering(twin)) };
            }

            change.StopExpecting(operation => operation == twin);
        }

        return new Recognition(StoredOperation.Of(change.Begin(new OperationBegun(begun) { Fields = new FieldHashes { ByPath = { fields } } })));

        List<string> FindDiffering(RecordedOperation call) => JsonFields.FindDiffering(call.Begun.Fields?.ByPath ?? [], fields);
    }

    private async Task<OperationAnswer> AnswerAsync(WorkerClient workers, WorkerHistory history, StoredOperation ended, CancellationToken cancellationToken) =>
        await DescribeAsync(history, ended, cancellationToken) with
        {
            Place = await history.UpdateAsync(workers, change => change.FindPlace(change.Get(ended.Number)), cancellationToken),
        };

    private async Task<OperationAnswer> DescribeAsync(WorkerHistory history, StoredOperation ended, CancellationToken cancellationToken)
    {
        var end = ended.End!;
        var taskId = end.TaskId == "" ? null : Tenant.Current.Leave(end.TaskId);
        if (ended.Failure is { } failure) return new OperationAnswer(OperationState.Failed, ended.Number) { Failure = failure, TaskId = taskId };

        var result = end.Result.Memory;
        if (result.IsEmpty && taskId is not null)
        {
            var subTask = await services.FindAsync(end.TaskId, cancellationToken)
                ?? throw new PermanentTaskException("payload-missing", $"The result of task '{taskId}' was deleted together with its thread.");
            result = await services.Payloads.ReadAsync(subTask.Result, cancellationToken);
        }
        else if (result.IsEmpty)
        {
            result = await services.Payloads.FindAsync(history.TaskId, ended.Begun.Slot, cancellationToken)
                ?? throw new PermanentTaskException("payload-missing", $"The result of the step '{ended.Begun.Name}' is no longer in the store.");
        }

        return new OperationAnswer(OperationState.Completed, ended.Number) { Result = result, TaskId = taskId };
    }

    /// <param name="Operation">Null if the task is held, or if the worker must compare its calls with the earlier ones.</param>
    private sealed record Recognition(StoredOperation? Operation)
    {
        public List<StoredOperation> Contenders { get; init; } = [];

        public List<int>? Earlier { get; init; }

        public CodeWarning? Warning { get; init; }
    }
}
