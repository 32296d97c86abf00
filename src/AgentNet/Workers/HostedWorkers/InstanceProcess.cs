using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>A running program with all processes that it starts. They end together, also when this node is killed.</summary>
internal sealed class InstanceProcess : IDisposable
{
    // Runs as the leader of a process group. A second shell reads from a pipe that only the node holds open: a line asks the group to stop, and
    // the end of the pipe kills it. The operating system closes the pipe when the node dies. On SIGTERM, the first shell waits for its command.
    // Programs such as `timeout` form groups of their own, which Linux lists with their session.
    // Debian's sh has no `source`, with which people activate a virtual environment of Python.
    private const string Launcher = """
        signal() {
          grep -hs ") . [0-9]* [0-9]* $$ " /proc/[0-9]*/stat | sed 's/.*) . [0-9]* //; s/ .*//' | sort -u | while read -r group; do
            [ "$group" = $$ ] || kill "-$1" "-$group"
          done
          kill "-$1" 0
        }
        exec 3<&0
        ( ( trap '' TERM; while read -r _; do signal TERM; done; signal KILL ) <&3 3<&- >/dev/null 2>&1 & )
        exec </dev/null 3<&-
        unset -f signal
        command -v source >/dev/null || source() { case $1 in */*) . "$1" ;; *) . "./$1" ;; esac; }
        [ -z "$2" ] || echo 0 > "$2"
        trap 'exit 143' TERM
        eval "$1"
        """;

    // macOS has no setsid, but its bash gives each job a process group. This shell stays in the group of the node, so it must ignore Ctrl+C.
    private const string JobControl = """
        set -m
        "$@" &
        set +m
        trap '' HUP INT QUIT TERM
        wait $! 2>/dev/null
        """;

    private const int ContinueSignal = 18;

    // A process that has escaped, such as a daemon with its own session, may keep the output open for days.
    private static readonly TimeSpan OutputTimeout = TimeSpan.FromSeconds(3);

    private readonly Process _process;
    private readonly int _id;
    private readonly WindowsJob? _job;
    private readonly TaskCompletionSource _exited = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _output;
    private readonly Stream _input;
    private string _lastError = "";

    private InstanceProcess(Process process, Action<string> write)
    {
        _process = process;
        process.EnableRaisingEvents = true;
        process.Exited += (_, _) => _exited.TrySetResult();
        process.Start();
        _id = process.Id;
        _input = process.StandardInput.BaseStream;
        if (OperatingSystem.IsWindows())
        {
            _job = WindowsJob.Create(process);
            SendLine();
            _input.Dispose();
        }

        _output = Task.WhenAll(ProgramOutput.ReadLinesAsync(process.StandardOutput, write), ProgramOutput.ReadLinesAsync(process.StandardError, WriteError));

        void WriteError(string line)
        {
            if (line != "") _lastError = line;
            write(line);
        }
    }

    /// <summary>The id of the shell that runs the program. On Linux it is also the id of the session.</summary>
    public int Id => _id;

    /// <param name="write">Receives each line that the program prints.</param>
    /// <param name="group">The control group that the program joins; null for that of this node.</param>
    /// <param name="useJobControl">Whether to start the program on Linux as on macOS.</param>
    /// <exception cref="Win32Exception">There is no shell, or the folder does not exist.</exception>
    public static InstanceProcess Start(
        string command,
        string folder,
        IEnumerable<KeyValuePair<string, string>> environment,
        Action<string> write,
        ControlGroup? group = null,
        bool useJobControl = false,
        string? password = null)
    {
        string[] launch = ["sh", "-c", Launcher, "sh", command, group?.MembersFile ?? ""];

        // On Windows the shell first waits for a line, so that it starts nothing before it belongs to the job.
        var start = OperatingSystem.IsWindows()
            ? new ProcessStartInfo("cmd.exe", $"/d /s /c \"set /p AGENTNET_STARTED=& {command}\"") { CreateNewProcessGroup = true }
            : OperatingSystem.IsMacOS() || useJobControl ? new ProcessStartInfo("/bin/bash", ["-c", JobControl, "bash", .. launch])
            : new ProcessStartInfo("setsid", launch);
        start.WorkingDirectory = Path.GetFullPath(folder);
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        start.StandardOutputEncoding = Encoding.UTF8;
        start.StandardErrorEncoding = Encoding.UTF8;
        ProgramEnvironment.Prepare(start.Environment, environment, password);
        return new InstanceProcess(new Process { StartInfo = start }, write);
    }

    /// <summary>Waits until the program has ended, and kills what it has left running. Returns its exit code and its last error.</summary>
    public async Task<(int ExitCode, string LastError)> WaitForEndAsync()
    {
        await _exited.Task;
        Kill();
        await _output.WaitAsync(OutputTimeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return (_process.ExitCode, _lastError);
    }

    /// <summary>Asks the program to stop: with SIGTERM, or on Windows with Ctrl+Break. A Windows service has no console for that, and kills it.</summary>
    public void Terminate()
    {
        if (!OperatingSystem.IsWindows()) SendLine();
        else if (_exited.Task.IsCompleted || !_job!.TrySendBreak()) Kill();
    }

    public void Kill()
    {
        if (OperatingSystem.IsWindows()) _job!.Dispose();
        else _input.Dispose();

        // After SIGSTOP to the whole group, the shell that reads the pipe is stopped too.
        if (OperatingSystem.IsLinux() && !_exited.Task.IsCompleted) _ = SendSignal(-_id, ContinueSignal);
    }

    public void Dispose()
    {
        Kill();
        _process.Dispose();
    }

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int SendSignal(int process, int signal);

    private void SendLine()
    {
        try
        {
            _input.Write(Encoding.ASCII.GetBytes(Environment.NewLine));
            _input.Flush();
        }
        catch (Exception ended) when (ended is IOException or ObjectDisposedException)
        {
            // The program has just ended.
        }
    }
}
