using AgentNet.Messaging;
using AgentNet.Testing.Crashes;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace AgentNet.Testing.Runtime;

/// <summary>The attempts, messages and memory of agents.</summary>
internal sealed partial class TestNode : ITurnSource
{
    private readonly Queue<RunAttempt> _assigned = [];
    private readonly HashSet<Work> _work = [];
    private readonly Dictionary<string, AgentState> _memories = [];
    private readonly HashSet<string> _imported = [];
    private bool _hasNewSignal;
    private bool _hasCrashed;

    /// <summary>Set while a test looks for mistakes in durable code.</summary>
    public RunTrace? Trace { get; set; }

    public static void Refuse(object message, Action<object> answer) => answer(new Status.Failure(
        new AgentNetException("invalid-request", $"A test network has no workers, groups and commands for agents. It got {message.GetType().Name}.")));

    public void ReceiveAtAgent(object message, Action<object> answer) => Change(() =>
    {
        switch (message)
        {
            case AgentMessage sent:
                var read = MemoryOf(sent.AgentId).Untrusted;
                Start(new Work(run: null, timeline, trace: null), () => services.GetRequiredService<MessageReceiver>().ReceiveAsync(sent, read), answer);
                break;
            case RecallValue recall:
                answer(new ValueRemembered { Key = recall.Key, Value = MemoryOf(recall.AgentId).Find(recall.Key) });
                break;
            case RememberValue remember:
                Remember(remember.AgentId, new ValueRemembered { Key = remember.Key, Value = remember.Value }, answer);
                break;
            case RememberTurn remember:
                Remember(remember.AgentId, remember.Turn, answer);
                break;
            default:
                Refuse(message, answer);
                break;
        }
    });

    public Task<List<ConversationTurn>> ReadTurnsAsync(string conversation)
    {
        lock (_lock) return Task.FromResult(MemoryOf(conversation).History.ToList());
    }

    public void ReceiveDeadLetter(object message, Action<object> _)
    {
        var letter = (DeadLetter)message;
        letter.Id = Guid.NewGuid().ToString("n");
        letter.At = Now;
        services.GetRequiredService<ILogger<DeadLetters>>().LogWarning("No agent took message '{Type}': {Reason}", letter.Message.Type, letter.Reason.Message);
        lock (_lock) RunJob(() => services.GetRequiredService<DeadLetterStore>().SaveAsync([letter]));
    }

    /// <summary>Lets the first attempt of a task read the history that is in the store.</summary>
    public void Import(string taskId)
    {
        lock (_lock) _imported.Add(taskId);
    }

    public void NoteSignal() => Change(() => _hasNewSignal = true);

    /// <summary>Lets tasks that are awake look for new signals, as a real node does when one is sent. Returns false if there are none.</summary>
    public bool TryDeliverSignals()
    {
        lock (_lock)
        {
            if (!_hasNewSignal) return false;
            _hasNewSignal = false;
            WakeHistories();
            return true;
        }
    }

    /// <summary>Returns whether an attempt has crashed since the last call.</summary>
    public bool TakeCrash() => Interlocked.Exchange(ref _hasCrashed, false);

    /// <summary>Names the work that does not wait.</summary>
    public string DescribeBusy()
    {
        lock (_lock)
            return string.Join(", ", _work.Where(work => !work.IsWaiting()).Select(work => work.Run is { } run ? $"'{run.Task.Capability}'" : "a message"));
    }

    private void WakeHistories()
    {
        foreach (var work in _work) work.History?.LookAgain();
    }

    private AgentState MemoryOf(string agentId) => _memories.TryGetValue(agentId, out var memory) ? memory : _memories[agentId] = new AgentState();

    private void Remember(string agentId, IMessage happened, Action<object> answer)
    {
        MemoryOf(agentId).Apply(happened);
        answer(happened);
    }

    private bool TryStartAttempt()
    {
        if (_isStopped || !_assigned.TryDequeue(out var run)) return false;
        if (_imported.Contains(run.Task.Id)) run.IsFirstSend = false;
        run = MemoryOf(run.AgentId).AddMarkTo(run);

        var work = new Work(run, timeline, Trace?.Add(run));
        var reports = new InlineActor<Attempts>(system, (report, _) => Report(run.Attempt, report));
        ConversationTurn[] turns = [.. MemoryOf(run.AgentId).History];
        Start(work, () => services.GetRequiredService<AgentRunner>().RunAsync(run, turns, reports, work.Cancellation.Token), result => Complete(work, result));
        _loop.Receive(new RenewLeases { Node = _id, Attempts = { run.Attempt } }, _ => { });
        return true;
    }

    /// <param name="end">Runs under the lock, together with the end of the work.</param>
    private void Start<T>(Work work, Func<Task<T>> code, Action<T> end)
    {
        _work.Add(work);
        RunDetached(async () =>
        {
            WaitObserver.Current = work;
            var running = code();
            work.Running = running;
            var result = await running;
            Change(() =>
            {
                _work.Remove(work);
                end(result);
            });
        });
    }

    private void Complete(Work work, AttemptResult result)
    {
        if (work.Cancellation.IsCancellationRequested) return;
        result.Node = _id;
        work.Trace?.Result = result;
        _hasCrashed |= work.Trace?.HasCrashed == true;
        if (work.Trace is { HasCrashed: true, Run: { Cancels: true } trace } && _loop.Tasks.FindOpen(result.Attempt.TaskId) is { } crashed)
            _loop.Tasks.Cancel(new CancelTasks { TaskId = trace.CancelledId = crashed.Root.Id, Reason = "The test has cancelled it here." });
        _loop.Receive(result, _ => { });
    }

    private void Report(AttemptId attempt, object report) => Change(() =>
    {
        // This coordinator loses no report.
        if (report is Attempts.StepsLeft) return;

        var progress = new ReportProgress { Attempt = attempt, Node = _id, FirstPart = _loop.Tasks.Find(attempt)?.Attempt?.Parts ?? 0 };
        if (report is Attempts.PartMade made) progress.Parts.Add(made.Part);
        else progress.Progress = ((Attempts.Progressed)report).Progress;
        _loop.Receive(progress, _ => { });
    });

    private void CancelUnwanted()
    {
        foreach (var work in _work)
        {
            if (work.Run is not { } run) continue;

            var task = _loop.Tasks.Find(run.Attempt);
            if (task is null) _ = work.Cancellation.CancelAsync();
            else if (task.IsStopping) work.History?.Undos?.Stop();
        }
    }
}
