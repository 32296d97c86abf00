using System.Diagnostics;
using System.Security.Cryptography;
using AgentNet.Messages;
using AgentNet.Workers.HostedWorkers;

namespace AgentNet.HostedWorkers;

/// <summary>An instance of a hosted worker: its program, which starts again when it ends or hangs, and the tasks that it has fetched.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class WorkerInstance
{
    private const int KeyBytes = 24;

    private static readonly TimeSpan FirstPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestPause = TimeSpan.FromMinutes(1);

    // A program that has run this long is not broken.
    private static readonly TimeSpan TimeToProve = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan TimeToEnd = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan WatchInterval = TimeSpan.FromMilliseconds(500);

    private readonly WorkerHost _host;
    private readonly HostedWorkerOptions _options;
    private readonly CancellationTokenSource _stop = new();
    private readonly Lock _lock = new();
    private readonly Dictionary<AttemptId, FetchedAttempt> _attempts = [];
    private readonly HashSet<string> _agents = [];
    private readonly HostedInstance _report;
    private Task _run = Task.CompletedTask;
    private IInstanceProgram? _program;
    private CancellationTokenSource _programEnd = new();
    private HashSet<string> _formerAgents = [];
    private long _idleSince = Stopwatch.GetTimestamp();
    private int _requests;
    private volatile WorkerCommand? _startedAfter;

    internal WorkerInstance(WorkerHost host, string worker, HostedWorkerOptions options, long number) =>
        (_host, Worker, _options, _report) = (host, worker, options, new HostedInstance { Number = number });

    /// <summary>The name of the hosted worker. Its program signs in as a client with this name.</summary>
    public string Worker { get; }

    /// <summary>Distinguishes its agent from those of the other instances, unless the program chooses a name.</summary>
    public string Id => Key[..8];

    /// <summary>The key that only this instance has. Its node knows by it which tasks the instance has.</summary>
    internal string Key { get; } = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(KeyBytes));

    internal long Number => _report.Number;

    internal string Node => _host.Node;

    internal bool IsNodeStopping => _host.IsLeaving;

    internal bool IsSandbox => _options.IsSandbox;

    /// <summary>Watches the present program. Its requests are signs of life.</summary>
    internal SilenceWatch Watch { get; private set; } = new();

    private bool IsStopping => _stop.IsCancellationRequested;

    private WorkerCommand? Command => _host.CommandOf(Worker);

    /// <summary>Whether an operator has restarted or paused the worker since the present program has started.</summary>
    private bool IsOrderedToEnd => Command is { Verb: WorkerCommand.Restart or WorkerCommand.Pause } command && command != _startedAfter;

    private bool IsBusy
    {
        get
        {
            lock (_lock) return _requests > 0 || CountTasks() > 0;
        }
    }

    /// <summary>Fetches a task for an agent of this instance. An instance that is to stop gets none, nor does a program that has ended.</summary>
    internal async Task<RunAttempt?> FetchAsync(string agentId, Func<CancellationToken, Task<RunAttempt?>> fetch, CancellationToken cancellationToken)
    {
        var programEnd = _programEnd.Token;
        if (IsStopping || programEnd.IsCancellationRequested || IsOrderedToEnd)
        {
            // Keeps the program from asking again at once.
            await Task.Delay(FirstPause, cancellationToken);
            return null;
        }

        Watch.NoteFetch();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token, programEnd);
        lock (_lock)
        {
            _requests++;
            _agents.Add(agentId);
            _report.State = InstanceState.Running;
        }

        try
        {
            var run = await fetch(end.Token);
            lock (_lock)
            {
                if (programEnd.IsCancellationRequested || IsOrderedToEnd)
                {
                    if (run is not null) _host.GiveBack(run.Attempt, Worker, "The program had ended before it got the task", isCrash: false);
                    return null;
                }

                if (run is not null) _attempts[run.Attempt] = new FetchedAttempt(run.Number, Stopwatch.GetTimestamp());
            }

            RemoveFormerAgents();
            return run;
        }
        catch (OperationCanceledException) when ((IsStopping || programEnd.IsCancellationRequested) && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
        finally
        {
            lock (_lock) _requests--;
        }
    }

    internal void Renew(AttemptId attempt)
    {
        lock (_lock)
            if (_attempts.TryGetValue(attempt, out var known)) _attempts[attempt] = known with { RenewedAt = Stopwatch.GetTimestamp() };
    }

    /// <summary>Forgets a task that has ended or was given to another agent.</summary>
    internal void End(AttemptId attempt)
    {
        lock (_lock)
        {
            _attempts.Remove(attempt);
            _idleSince = Stopwatch.GetTimestamp();
        }
    }

    internal HostedInstance Report()
    {
        lock (_lock)
        {
            var report = _report.Clone();
            report.Tasks = CountTasks();
            report.Idle = report.Tasks > 0 ? 0 : (long)Stopwatch.GetElapsedTime(_idleSince).TotalMilliseconds;
            report.AgentIds.Add(_agents.Order(StringComparer.Ordinal));
            if (IsStopping) report.State = InstanceState.Stopping;
            else if (report.State == InstanceState.Paused && Command?.Verb != WorkerCommand.Pause) report.State = InstanceState.Starting;
            else if (_program is not null && IsOrderedToEnd) report.Activity = report.Tasks > 0 ? "finishes its tasks" : "ends its program";
            return report;
        }
    }

    internal void Start() => _run = Task.Run(RunAsync);

    /// <summary>Ends the program after its running tasks, or after this time.</summary>
    internal async Task StopAsync(TimeSpan timeForTasks)
    {
        await _stop.CancelAsync();
        var started = Stopwatch.GetTimestamp();
        while (IsBusy && Stopwatch.GetElapsedTime(started) < timeForTasks) await Task.Delay(LookInterval);

        _program?.Terminate();
        if (await Task.WhenAny(_run, Task.Delay(TimeToEnd)) != _run) Kill();
        await _run;
    }

    internal void Kill()
    {
        _stop.Cancel();
        _program?.Kill();
    }

    internal void CheckMemory(IReadOnlyDictionary<int, SessionUsage> sessions) => _program?.CheckMemory(sessions);

    /// <summary>Adds what the program uses now to a report of this instance.</summary>
    internal async Task MeasureAsync(HostedInstance report, IReadOnlyDictionary<int, SessionUsage> sessions)
    {
        if (_program is not { } program) return;

        var usage = await program.MeasureAsync(sessions);
        (report.ProcessorTime, report.Memory) = ((long)usage.ProcessorTime.TotalMilliseconds, usage.Memory);
    }

    private async Task RunAsync()
    {
        var hangs = 0;
        while (await WaitUntilResumedAsync())
        {
            var started = Stopwatch.GetTimestamp();
            Watch = new SilenceWatch(hangs);
            _programEnd = new();
            var (reason, kind) = await RunProgramAsync();

            // The server may not know yet that the program's connections are closed, and its waiting request would get the same task again.
            await _programEnd.CancelAsync();
            GiveBackTasks(ProgramEnd.RemoveDetails(reason), kind);
            if (IsStopping) return;

            hangs = kind == EndKind.Hang ? Watch.Hangs : 0;
            lock (_lock)
            {
                (_report.LastEnd, _report.ProcessId, _report.Container, _report.Activity) = (reason, 0, "", "");
                _report.State = kind == EndKind.Ordered ? InstanceState.Starting : InstanceState.Failed;
            }

            if (kind == EndKind.Ordered) _host.Log(Worker, LogLevel.Information, $"{reason}.");
            else await BackOffAsync(reason, isFailure: kind == EndKind.Hang ? !Watch.IsStable : Stopwatch.GetElapsedTime(started) < TimeToProve);
        }
    }

    /// <summary>Waits while the worker is paused, or the node does not know that yet. Returns false if the instance stops.</summary>
    private async Task<bool> WaitUntilResumedAsync()
    {
        var isPaused = false;
        while (!IsStopping)
        {
            var command = Command;
            if (command is { Verb: not WorkerCommand.Pause })
            {
                if (isPaused) ShowPause(isPaused: false);
                _startedAfter = command;
                return true;
            }

            if (command is not null && !isPaused) ShowPause(isPaused = true);
            await Task.Delay(isPaused ? WatchInterval : LookInterval, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return false;
    }

    private void ShowPause(bool isPaused)
    {
        lock (_lock)
        {
            _report.State = isPaused ? InstanceState.Paused : InstanceState.Starting;
            _report.NextStartAt = 0;
            SetAgentsPaused(isPaused);
        }
    }

    private void SetAgentsPaused(bool isPaused)
    {
        lock (_lock)
            foreach (var agent in _formerAgents.Union(_agents)) _host.SetPaused(agent, isPaused);
    }

    /// <summary>Waits before the next start. The command of an operator ends the wait.</summary>
    private async Task BackOffAsync(string reason, bool isFailure)
    {
        var pause = FirstPause * Math.Pow(2, Math.Min(_host.CountEnd(Worker, isFailure), 10) - 1);
        if (pause > LongestPause) pause = LongestPause;
        lock (_lock) _report.NextStartAt = (_host.Clock.GetUtcNow() + pause).ToUnixTimeMilliseconds();

        _host.Log(Worker, LogLevel.Warning, $"{reason.TrimEnd('.')}. It starts again in {pause.TotalSeconds} s.");
        var command = Command;
        for (var left = pause; left > TimeSpan.Zero && !IsStopping && !IsOrderedToEnd && Command == command; left -= WatchInterval)
            await Task.Delay(WatchInterval, _stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    /// <summary>Runs the program once, and returns why it has ended.</summary>
    private async Task<(string Reason, EndKind Kind)> RunProgramAsync()
    {
        try
        {
            await using var program = await StartProgramAsync(await _host.FindAccessAsync(Key));
            _program = program;
            lock (_lock)
            {
                program.Describe(_report);
                // A container may have sent its first request before the engine confirms its start.
                _report.State = _agents.Count > 0 ? InstanceState.Running : InstanceState.Starting;
                (_report.Activity, _report.NextStartAt) = ("", 0);
                _report.StartedAt = _host.Clock.GetUtcNow().ToUnixTimeMilliseconds();
            }

            // It may have been stopped while it was starting.
            if (IsStopping) program.Kill();
            return await SuperviseAsync(program);
        }
        catch (Exception failure)
        {
            // Whatever is wrong with a program must not disturb its node.
            return ($"The program cannot be started: {failure.Message}", EndKind.Exit);
        }
        finally
        {
            _program = null;
        }
    }

    /// <summary>Waits until the program ends. Ends it if it hangs, or an operator orders that.</summary>
    private async Task<(string Reason, EndKind Kind)> SuperviseAsync(IInstanceProgram program)
    {
        var end = program.WaitForEndAsync();
        while (await Task.WhenAny(end, Task.Delay(WatchInterval)) != end)
        {
            if (IsStopping) continue;
            if (IsOrderedToEnd)
            {
                // Only paused agents are stored, and the node may die before the tasks have ended.
                var isPause = Command?.Verb == WorkerCommand.Pause;
                if (isPause) SetAgentsPaused(true);
                await FinishAsync(program, end);
                if (isPause && Command?.Verb != WorkerCommand.Pause) SetAgentsPaused(false);
                return (isPause ? "An operator has paused it" : "An operator has restarted it", EndKind.Ordered);
            }

            TimeSpan lease;
            lock (_lock) lease = _host.LeaseOf(_agents);
            if (Watch.Advance(WatchInterval, lease, _options.StartTimeout) is not { } silence) continue;

            var verdict = program.IsCutOff ? ("The relay of its sandbox does not answer", EndKind.CutOff) : (silence, EndKind.Hang);
            await _programEnd.CancelAsync();
            program.Kill();
            await end;
            return verdict;
        }

        return (await end, EndKind.Exit);
    }

    /// <summary>Ends the program after its tasks. A command with force, which may also come later, ends it at once.</summary>
    private async Task FinishAsync(IInstanceProgram program, Task end)
    {
        await _programEnd.CancelAsync();
        while (IsBusy && !end.IsCompleted && Command?.Force != true) await Task.Delay(LookInterval);

        if (Command?.Force != true)
        {
            program.Terminate();
            await Task.WhenAny(end, Task.Delay(TimeToEnd));
        }

        if (!end.IsCompleted) program.Kill();
        await end;
    }

    private async Task<IInstanceProgram> StartProgramAsync(Dictionary<string, string> access) => _options.Image is null
        ? HostedProcess.Start(Worker, _options, access, Write, _host.DatabasePassword)
        : await _host.Containers!.StartAsync(Worker, _options, access, Write, ShowActivity, _stop.Token);

    private void Write(string line) => _host.Log(Worker, LogLevel.Information, line);

    private void ShowActivity(string activity)
    {
        lock (_lock) (_report.State, _report.Activity, _report.NextStartAt) = (InstanceState.Starting, activity, 0);
    }

    /// <summary>Gives the tasks of a program that has ended to other agents. Its agents stay known until the next program registers its own.</summary>
    private void GiveBackTasks(string cause, EndKind kind)
    {
        lock (_lock)
        {
            // Later attempts count as crashes. Otherwise a task could end its program again and again.
            foreach (var (attempt, fetched) in _attempts)
            {
                var isCrash = kind == EndKind.Hang || (kind == EndKind.Exit && fetched.Number > FetchedAttempt.MaxFreeRetries);
                _host.GiveBack(attempt, Worker, cause, isCrash && !IsStopping);
            }

            _attempts.Clear();
            foreach (var agent in _agents) _host.SetStatus(agent, AgentStatus.Disconnected);
            _formerAgents = [.. _formerAgents, .. _agents];
            _agents.Clear();
        }
    }

    internal void RemoveFormerAgents()
    {
        lock (_lock)
        {
            foreach (var agent in _formerAgents.Except(_agents)) _host.SetStatus(agent, AgentStatus.Removed);
            _formerAgents = [];
        }
    }

    private int CountTasks()
    {
        var expired = _attempts.Where(one => Stopwatch.GetElapsedTime(one.Value.RenewedAt) > _host.WorkerLease).ToList();
        foreach (var (attempt, _) in expired) _attempts.Remove(attempt);
        return _attempts.Count;
    }

    private enum EndKind
    {
        Exit,
        Hang,
        CutOff,
        Ordered,
    }

    /// <param name="Number">1 for the first attempt of the task.</param>
    private sealed record FetchedAttempt(int Number, long RenewedAt)
    {
        public const int MaxFreeRetries = 2;
    }
}
