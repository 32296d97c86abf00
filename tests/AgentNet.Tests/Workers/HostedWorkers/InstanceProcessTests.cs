using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using AgentNet.HostedWorkers;
using AgentNet.Workers.HostedWorkers;

namespace AgentNet.Tests.HostedWorkers;

public sealed class InstanceProcessTests
{
    private readonly ConcurrentQueue<string> _output = [];

    /// <summary>The operating system does the same with the pipe when the node is killed.</summary>
    [FactIf(Has.Linux)]
    public async Task All_processes_of_a_program_end_when_its_node_closes_the_pipe()
    {
        using var process = Start("sleep 100 & (sleep 100 & sleep 100) & wait");
        await Wait.UntilAsync(() => SessionUsage.Measure().GetValueOrDefault(process.Id).Processes, sessions => sessions > 4);

        process.Kill();
        await process.WaitForEndAsync();

        await Wait.UntilAsync(() => SessionUsage.Measure(), sessions => !sessions.ContainsKey(process.Id));
    }

    [FactIf(Has.Linux)]
    public async Task A_program_whose_whole_group_is_stopped_can_be_killed()
    {
        using var process = Start("kill -STOP 0");
        await Wait.UntilAsync(() => File.ReadAllText($"/proc/{process.Id}/stat"), status => status.Contains(") T ", StringComparison.Ordinal));

        process.Kill();

        await Wait.UntilAsync(() => SessionUsage.Measure(), sessions => !sessions.ContainsKey(process.Id));
    }

    [FactIf(Has.Linux)]
    public async Task A_program_that_ends_leaves_no_process_behind()
    {
        using var process = Start("sleep 100 & echo 'no such file' >&2; exit 3");

        (await process.WaitForEndAsync()).ShouldBe((3, "no such file"));

        await Wait.UntilAsync(() => SessionUsage.Measure(), sessions => !sessions.ContainsKey(process.Id));
    }

    [FactIf(Has.Linux)]
    public async Task A_program_can_finish_its_work_when_it_is_asked_to_stop()
    {
        using var process = Start("""sh -c 'trap "echo finished; exit" TERM; echo started; while :; do sleep 0.01; done'""");
        await Wait.UntilAsync(() => _output, lines => lines.Contains("started"));

        process.Terminate();
        await process.WaitForEndAsync();

        _output.ShouldContain("finished");
    }

    [FactIf(Has.Linux)]
    public async Task A_program_gets_its_environment_but_not_the_settings_of_the_node()
    {
        Environment.SetEnvironmentVariable("Test__Password", "secret");
        using var process = Start("echo \"$GREETING, $(env | grep -c Test__)\"");

        await process.WaitForEndAsync();
        _output.ShouldBe(["hello, 0"]);
    }

    [FactIf(Has.Linux)]
    public async Task Processes_with_a_group_of_their_own_are_asked_to_stop_and_killed_too()
    {
        using var process = Start("""timeout 100 sh -c 'trap "echo asked" TERM; echo started; while :; do sleep 0.01; done'""");
        await Wait.UntilAsync(() => _output, lines => lines.Contains("started"));

        process.Terminate();
        await Wait.UntilAsync(() => _output, lines => lines.Contains("asked"));
        process.Kill();

        await Wait.UntilAsync(() => SessionUsage.Measure(), sessions => !sessions.ContainsKey(process.Id));
    }

    [FactIf(Has.Linux)]
    public async Task A_program_ends_although_a_daemon_of_it_keeps_the_output_open()
    {
        using var process = Start("setsid sh -c 'echo $$; exec sleep 100' & sleep 100");
        await Wait.UntilAsync(() => _output, lines => !lines.IsEmpty);
        using var daemon = Process.GetProcessById(int.Parse(_output.First(), CultureInfo.InvariantCulture));

        process.Kill();
        await process.WaitForEndAsync();

        daemon.HasExited.ShouldBeFalse();
        daemon.Kill();
    }

    [FactIf(Has.Unix)]
    public async Task Without_setsid_a_program_and_its_children_are_asked_to_stop()
    {
        const string Child = """sh -c 'trap "echo finished; exit" TERM; echo started; while :; do sleep 0.01; done'""";
        using var process = InstanceProcess.Start(Child, ".", [], _output.Enqueue, useJobControl: true);
        await Wait.UntilAsync(() => _output, lines => lines.Contains("started"));

        process.Terminate();

        (await process.WaitForEndAsync()).ExitCode.ShouldBe(143);
        _output.ShouldContain("finished");
    }

    [FactIf(Has.Unix)]
    public async Task A_command_can_activate_a_virtual_environment_with_source()
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "activate"), "export VIRTUAL_ENV=here");
        using var process = InstanceProcess.Start("source activate && source ./activate && echo $VIRTUAL_ENV", folder.Path, [], _output.Enqueue);

        await process.WaitForEndAsync();
        _output.ShouldBe(["here"]);
    }

    [FactIf(Has.Linux | Has.Python)]
    public async Task Reserved_stacks_do_not_count_against_the_memory_and_shared_pages_count_once()
    {
        await using var program = StartPython("""
            data = b"x" * (40 << 20)
            for _ in range(3):
                if os.fork() == 0: time.sleep(100)
            for _ in range(40): threading.Thread(target=time.sleep, args=[100]).start()
            """);
        await Wait.UntilAsync(() => _output, lines => lines.Contains("ready"));

        program.CheckMemory(SessionUsage.Measure());
        (await program.MeasureAsync(SessionUsage.Measure())).Memory.ShouldBeInRange(40 << 20, 128 << 20);

        program.Terminate();
        (await program.WaitForEndAsync()).ShouldStartWith("The program was ended by signal 15");
    }

    [FactIf(Has.Linux | Has.Python)]
    public async Task A_program_that_uses_more_than_its_memory_is_ended()
    {
        await using var program = StartPython("""data = b"x" * (130 << 20)""");
        await Wait.UntilAsync(() => _output, lines => lines.Contains("ready"));

        program.CheckMemory(SessionUsage.Measure());

        (await program.WaitForEndAsync()).ShouldStartWith("The program used more than its memory of 128Mi");
    }

    /// <summary>The program does not flush its output.</summary>
    private HostedProcess StartPython(string code) => HostedProcess.Start(
        "python",
        new HostedWorkerOptions { Command = $"python3 -c 'import os, threading, time\n{code}\nprint(\"ready\")\ntime.sleep(100)'", Memory = "128Mi" },
        new Dictionary<string, string>(),
        _output.Enqueue);

    private InstanceProcess Start(string command) =>
        InstanceProcess.Start(command, ".", new Dictionary<string, string> { ["GREETING"] = "hello" }, _output.Enqueue);
}
