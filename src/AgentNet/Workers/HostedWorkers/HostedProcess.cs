using AgentNet.HostedWorkers;
using AgentNet.Messages;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>A program that runs as a process of this machine, in a control group where there is one.</summary>
internal sealed class HostedProcess : IInstanceProgram
{
    private readonly string _worker;
    private readonly HostedWorkerOptions _options;
    private readonly ControlGroup? _group;
    private readonly InstanceProcess _process;
    private string? _excess;

    private HostedProcess(string worker, HostedWorkerOptions options, ControlGroup? group, InstanceProcess process) =>
        (_worker, _options, _group, _process) = (worker, options, group, process);

    public bool IsCutOff => false;

    private string Limits =>
        _group is not null ? "cgroup"
        : _options.Memory is not null && OperatingSystem.IsLinux() ? _options.Cpu is null ? "measured" : "measured, only for memory"
        : _options.Memory is null && _options.Cpu is null ? "" : "none on this node";

    /// <param name="password">That of the node's database, which the program must not inherit.</param>
    public static HostedProcess Start(
        string worker, HostedWorkerOptions options, IReadOnlyDictionary<string, string> access, Action<string> write, string? password = null)
    {
        var memory = options.ReadMemory();
        var group = memory is null && options.Cpu is null ? null : ControlGroup.TryCreate($"{worker}-{Guid.NewGuid():n}", options.Cpu, memory);
        try
        {
            var process = InstanceProcess.Start(options.Command, options.Folder, options.Environment.Concat(access), write, group, password: password);
            return new HostedProcess(worker, options, group, process);
        }
        catch
        {
            group?.Dispose();
            throw;
        }
    }

    public void Describe(HostedInstance report) => (report.ProcessId, report.Limits) = (_process.Id, Limits);

    public async Task<string> WaitForEndAsync()
    {
        var (exitCode, lastError) = await _process.WaitForEndAsync();
        return _group?.IsOutOfMemory == true ? ProgramEnd.ExplainExcess(_options.Memory)
            : _excess ?? ProgramEnd.Explain(exitCode, $"AgentNet:HostedWorkers:{_worker}:Command", lastError, hasSignals: !OperatingSystem.IsWindows());
    }

    public void Terminate() => _process.Terminate();

    public void Kill() => _process.Kill();

    public void CheckMemory(IReadOnlyDictionary<int, SessionUsage> sessions)
    {
        if (_group is not null || _options.ReadMemory() is not { } limit || sessions.GetValueOrDefault(_process.Id).Memory <= limit) return;

        var usage = Measure(sessions);
        if (usage.Memory <= limit) return;

        _excess = ProgramEnd.ExplainExcess(_options.Memory, $"{usage.Memory >> 20} MiB in {usage.Processes} processes");
        _process.Kill();
    }

    public Task<SessionUsage> MeasureAsync(IReadOnlyDictionary<int, SessionUsage> sessions) => Task.FromResult(Measure(sessions));

    public ValueTask DisposeAsync()
    {
        _process.Dispose();
        _group?.Dispose();
        return ValueTask.CompletedTask;
    }

    /// <summary>Returns what the process uses. If it has a limit, its memory is measured as the limit counts it.</summary>
    private SessionUsage Measure(IReadOnlyDictionary<int, SessionUsage> sessions) =>
        sessions.TryGetValue(_process.Id, out var usage) && _options.Memory is not null
            ? usage with { Memory = SessionUsage.MeasureOwnMemory(_process.Id) }
            : usage;
}
