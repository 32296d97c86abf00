using System.CommandLine;
using System.Diagnostics;
using AgentNet.Gateway;
using AgentNet.Gateway.Cluster;
using AgentNet.Gateway.Tasks;
using AgentNet.Messages;

namespace AgentNet.Cli.Commands;

/// <summary>Kills a node of this machine, and measures how the others replace it.</summary>
internal static class KillCommand
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    public static CliCommand Create()
    {
        var name = new Argument<string>("NODE") { Description = "The name of a node on the data folder. If the others have other folders, name one of those with --url" };
        var hard = new Option<bool>("--hard") { Description = "Required: the process ends at once, without telling the other nodes", Required = true };
        var command = new CliCommand("kill", "Kills a node, and prints how long the others take to replace it", "agentnet kill n1 --hard") { name, hard };
        command.SetAction(context => KillAsync(context, context.Get(name)));
        return command;
    }

    /// <summary>Whether a task no longer waits for the killed node. It may run elsewhere for only a moment, and then sleep or wait for a retry.</summary>
    internal static bool HasLeft(TaskResource task, string victim) =>
        task.FinishedAt is not null || task.AsleepSince is not null || (task.Node != victim && task.State != TaskState.Assigned);

    private static async Task KillAsync(CommandContext context, string name)
    {
        var running = NodeFile.FindRunning(context.Options.DataFolder);
        var file = running.FirstOrDefault(node => node.Name == name)
            ?? throw new AgentNetException("unknown-member", $"No node '{name}' runs on {context.Options.DataFolder}. Run this on the machine of that node, and name its folder with --data.");
        if (running.Count == 1 && !context.IsNodeNamed) throw NoOtherNode(name, context);

        using var others = context.Connect(except: name);
        var cluster = await GetAsync<ClusterResource>(others, "/v1/cluster", context);
        var victim = cluster.Members.FirstOrDefault(member => member.Name == name)
            ?? throw new AgentNetException("unknown-member", $"'{name}' is not in the cluster of the other nodes. See `agentnet cluster`.");
        if (running.Count == 1 && cluster.Self == victim.Node) throw NoOtherNode(name, context);

        var tasks = (await GetAsync<TaskPageResource>(others, "/v1/tasks?state=assigned,in-progress&pageSize=1000", context))
            .Tasks.Where(task => task.Node == victim.Node).Select(task => task.Id).ToList();
        var count = tasks.Count;

        var killed = Stopwatch.GetTimestamp();
        using (var process = Process.GetProcessById(file.ProcessId)) process.Kill();
        context.Tell($"Killed {name}, which ran {count} {(count == 1 ? "task" : "tasks")}.");

        var detected = MeasureAsync("noticed by the others", async () => await FindAsync(others, IsVictim, context) is not { IsReachable: true });
        var decided = MeasureAsync("removed from the cluster", async () => await FindAsync(others, IsVictim, context) is null);
        var reassigned = count == 0 ? Task.FromResult(0d) : MeasureAsync("its tasks run elsewhere", () => RunElsewhereAsync(others, tasks, victim.Node, context));
        var report = new { node = name, detectedMs = await detected, decidedMs = await decided, reassignedMs = count == 0 ? (double?)null : await reassigned, tasks = count };
        context.Print(report, () => { });

        bool IsVictim(MemberResource member) => member.Node == victim.Node;

        async Task<double> MeasureAsync(string what, Func<Task<bool>> hasHappened)
        {
            while (!await hasHappened())
            {
                if (Stopwatch.GetElapsedTime(killed) > Timeout)
                    throw new CommandException(ExitCode.Failed, "timed-out", $"This did not happen within {Timeout.TotalMinutes} minutes: {what}. See `agentnet cluster` and `agentnet doctor`.");
                await Task.Delay(PollInterval, context.CancellationToken);
            }

            var elapsed = Stopwatch.GetElapsedTime(killed).TotalMilliseconds;
            if (!context.WantsJson) context.Out.WriteLine($"{Format.Duration(elapsed),8}  {what}");
            return Math.Round(elapsed);
        }
    }

    private static AgentNetException NoOtherNode(string name, CommandContext context) => new("no-node",
        $"'{name}' is the only node on {context.Options.DataFolder}, and another one must take over. Name that one with --url, or start several with: agentnet dev --nodes 3");

    private static async Task<MemberResource?> FindAsync(AgentNetHttpClient node, Func<MemberResource, bool> isWanted, CommandContext context) =>
        (await GetAsync<ClusterResource>(node, "/v1/cluster", context)).Members.FirstOrDefault(isWanted);

    private static async Task<T> GetAsync<T>(AgentNetHttpClient node, string path, CommandContext context) =>
        (await node.SendAsync<T>(HttpMethod.Get, path, cancellationToken: context.CancellationToken))!;

    private static async Task<bool> RunElsewhereAsync(AgentNetHttpClient node, List<string> tasks, string victim, CommandContext context)
    {
        while (tasks.Count > 0)
        {
            var task = await GetAsync<TaskResource>(node, $"/v1/tasks/{tasks[^1]}", context);
            if (!HasLeft(task, victim)) return false;
            tasks.RemoveAt(tasks.Count - 1);
        }

        return true;
    }
}
