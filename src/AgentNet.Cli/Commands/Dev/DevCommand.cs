using System.CommandLine;
using AgentNet.Cli.Hosting;
using AgentNet.Common;
using AgentNet.Common.Compatibility;
using AgentNet.Joining;
using Akka.Actor;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Cli.Commands.Dev;

/// <summary>Runs nodes for development. They need no settings, and log only warnings.</summary>
internal static class DevCommand
{
    private const int MaxNodes = 9;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);

    public static CliCommand Create()
    {
        var nodes = new Option<int?>("--nodes")
        {
            HelpName = "N", Description = "The number of nodes; each runs in its own process, so that one can be killed", DefaultValueFactory = _ => 1, CustomParser = Number.Between(1, MaxNodes),
        };
        var port = new Option<int?>("--port") { HelpName = "N", Description = "The port of the first node (default: the first free one from 8080)", CustomParser = Number.Between(1, ushort.MaxValue) };
        var verbose = new Option<bool>("--verbose") { Description = "Log everything, not only warnings" };

        // Marks one of several nodes. It stops when its input ends, and so also when the process that started it dies.
        var member = new Option<bool>(DevNode.MemberOption) { Hidden = true };
        var command = new CliCommand("dev", "Runs a node for development, until Ctrl+C", "agentnet dev --nodes 3") { nodes, port, GlobalOptions.Join, verbose, member };
        command.Validators.Add(GlobalOptions.RefuseUrl);
        command.SetAction(context => context.Get(nodes) is > 1 and var count
            ? new DevCluster(context, count, context.Get(port), context.Get(verbose)).RunAsync()
            : RunNodeAsync(context, context.Get(port), context.Get(verbose), context.Get(member)));
        return command;
    }

    private static async Task<int> RunNodeAsync(CommandContext context, int? port, bool isVerbose, bool isMember)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        if (isMember) _ = Task.Run(Console.In.ReadToEnd).ContinueWith(_ => stop.Cancel(), TaskScheduler.Default);

        if (context.Typed.GetResult(GlobalOptions.Join) is not null && context.Get(GlobalOptions.Join) is null) await WaitForProgramAsync(context);

        var url = $"http://localhost:{port ?? FreePorts.Take(NodeHost.UsualPort, 1)[0]}";
        var node = await context.DoAsync("Starting a node", () => context.StartNodeAsync(url, isQuiet: !isVerbose, isTyped: port is not null, configure: agents =>
        {
            // By default agents may use the files in the current folder.
            if (agents.ReadRoots.Count == 0) agents.ReadRoots.Add(Environment.CurrentDirectory);
            if (agents.WriteRoots.Count == 0) agents.WriteRoots.Add(Environment.CurrentDirectory);
        }));

        // These may differ from the options of the context: a node that joins others uses their data folder, and another name if its own is taken.
        var options = node.Services.GetRequiredService<AgentNetOptions>();
        context.Out.WriteLine($"{options.Name} runs at {node.Urls.First()}, with its data in {options.DataFolder}. Ctrl+C stops it.");
        context.Out.WriteLine($"See what happens at {context.LinkToDashboard(new Uri(node.Urls.First()))}");
        context.Tell(DescribeDefaults(options.DefaultsInUse));
        if (!isMember) context.SuggestNext("ask calculate expression=\"6*7\"", options.DataFolder);
        var shutdown = CoordinatedShutdown.Get(NodeSystem.In(node.Services));
        var exitCode = await node.WaitForEndAsync(stop.Token);
        if (!stop.IsCancellationRequested) context.Tell(ExplainEnd(options.Name, shutdown.ShutdownReason));
        return exitCode;
    }

    /// <summary>Waits for a program to join, which may be started after this command.</summary>
    private static async Task WaitForProgramAsync(CommandContext context)
    {
        if (LocalNode.FindNewest() is null)
            context.Tell($"{LocalNode.ExplainMissingApi() ?? "No program of yours runs on this machine yet."} Start it, and this node joins it. Ctrl+C ends.");
        while (LocalNode.FindNewest() is null) await Task.Delay(PollInterval, context.CancellationToken);
    }

    internal static string DescribeDefaults(string defaults) => $"Defaults: {defaults}." + (defaults == DefaultSettings.Newest
        ? ""
        : $" For those of a new program, add --set {DefaultSettings.Key}={DefaultSettings.Newest}");

    /// <summary>Explains why a node stopped by itself, and what to do.</summary>
    internal static string ExplainEnd(string name, CoordinatedShutdown.Reason? reason) => reason switch
    {
        CoordinatedShutdown.ClusterDowningReason => $"{name} has stopped: the other nodes could not reach it, and removed it from the cluster. Its tasks run there. Type the same command again to join them.",
        CoordinatedShutdown.ClusterJoinUnsuccessfulReason => $"{name} has stopped: it found too few other nodes. Start them, then type the same command again.",
        CoordinatedShutdown.ClusterLeavingReason => $"{name} has left the cluster, as it was asked to. Type the same command again to bring it back.",
        _ => $"{name} has stopped by itself. Type the same command again with --verbose to see why.",
    };
}
