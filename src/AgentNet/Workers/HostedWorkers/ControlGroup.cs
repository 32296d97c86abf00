using System.Globalization;

namespace AgentNet.Workers.HostedWorkers;

/// <summary>Limits the processes of an instance by a control group of Linux (cgroup v2), below that of this node.</summary>
internal sealed class ControlGroup : IDisposable
{
    private const string Root = "/sys/fs/cgroup";
    private const string Members = "cgroup.procs";
    private const int PeriodMicroseconds = 100_000;

    private static readonly Lazy<string?> Parent = new(() => FindParent(Root, "/proc/self/cgroup", Environment.ProcessId));

    private readonly string _path;

    private ControlGroup(string path) => _path = path;

    /// <summary>The file by which a process joins the group.</summary>
    public string MembersFile => Path.Combine(_path, Members);

    /// <summary>Whether the system has killed a process of the group because it used too much memory.</summary>
    public bool IsOutOfMemory => File.Exists(Path.Combine(_path, "memory.events"))
        && File.ReadLines(Path.Combine(_path, "memory.events")).Any(line => line.StartsWith("oom_kill ", StringComparison.Ordinal) && !line.EndsWith(" 0", StringComparison.Ordinal));

    /// <summary>Creates a group with these limits. Returns null where this node may not do so.</summary>
    public static ControlGroup? TryCreate(string name, double? processors, long? memory) => Parent.Value is { } parent ? TryCreate(parent, name, processors, memory) : null;

    internal static ControlGroup? TryCreate(string parent, string name, double? processors, long? memory)
    {
        var group = new ControlGroup(Path.Combine(parent, name));
        try
        {
            Directory.CreateDirectory(group._path);
            if (processors is { } count) group.Write("cpu.max", $"{(long)(count * PeriodMicroseconds)} {PeriodMicroseconds}");
            if (memory is { } bytes)
            {
                group.Write("memory.max", bytes.ToString(CultureInfo.InvariantCulture));

                // Otherwise a program above its limit swaps instead of ending. A kernel that does not count swap has no such file.
                if (File.Exists(Path.Combine(group._path, "memory.swap.max"))) group.Write("memory.swap.max", "0");

                // All processes of the program end together.
                group.Write("memory.oom.group", "1");
            }

            return group;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            group.Dispose();
            return null;
        }
    }

    /// <summary>Finds the group of this node, if it can have groups below it. The node moves into one of them, since only groups without processes can be divided.</summary>
    /// <param name="root">Where the groups are mounted.</param>
    /// <param name="ownGroup">The file that names the group of this process.</param>
    internal static string? FindParent(string root, string ownGroup, int processId)
    {
        try
        {
            var name = File.ReadLines(ownGroup).First(line => line.StartsWith("0::/", StringComparison.Ordinal))[4..];
            var parent = Path.Combine(root, name);
            var controllers = File.ReadAllText(Path.Combine(parent, "cgroup.controllers")).Split((char[])[' ', '\n']);
            if (!controllers.Contains("cpu") || !controllers.Contains("memory")) return null;

            // Other processes in the group are not ours to move.
            if (File.ReadAllText(Path.Combine(parent, Members)).Trim() != $"{processId}") return null;

            var own = Directory.CreateDirectory(Path.Combine(parent, "agentnet-node"));
            File.WriteAllText(Path.Combine(own.FullName, Members), $"{processId}");
            File.WriteAllText(Path.Combine(parent, "cgroup.subtree_control"), "+cpu +memory");
            return parent;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException or InvalidOperationException)
        {
            return null;
        }
    }

    /// <summary>Kills what is left in the group, also processes with a session of their own, and removes it.</summary>
    public void Dispose()
    {
        try
        {
            Write("cgroup.kill", "1");
            Directory.Delete(_path);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // The last process is still ending. An empty group does no harm, and the next instance has another name.
        }
    }

    private void Write(string file, string value) => File.WriteAllText(Path.Combine(_path, file), value);
}
