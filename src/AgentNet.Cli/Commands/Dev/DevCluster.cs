using AgentNet.Cli.Hosting;
using AgentNet.Joining;

namespace AgentNet.Cli.Commands.Dev;

/// <summary>Runs several nodes on one data folder, for `agentnet dev --nodes 3`.</summary>
internal sealed class DevCluster
{
    private const int DefaultNodePort = 4053;

    private readonly CommandContext _context;
    private readonly List<DevNode> _nodes;

    public DevCluster(CommandContext context, int count, int? port, bool isVerbose)
    {
        _context = context;
        if (port is not null) FreePorts.Check($"http://localhost:{port}");

        // Each node gets the addresses of all, so that any of them finds the others after a restart.
        var addresses = FreePorts.Take(DefaultNodePort, count).Select(port => $"127.0.0.1:{port}").ToList();
        string[] common =
        [
            .. context.Typed.GetValue(GlobalOptions.Config) is { } file ? ["--config", file] : Array.Empty<string>(),
            .. isVerbose ? ["--verbose"] : Array.Empty<string>(),
            .. SettingsOf(["Dashboard:CanKillNodes=true", .. context.Typed.GetValue(GlobalOptions.Set) ?? [], .. addresses.Select((address, number) => $"AgentNet:Seeds:{number}={address}")]),
        ];
        _nodes = [.. FreePorts.Take(port ?? NodeHost.UsualPort, count).Select((taken, index) => new DevNode(
            $"n{index + 1}",
            new Uri($"http://localhost:{taken}"),
            context.Options.DataFolder,
            [.. common, .. SettingsOf([$"AgentNet:Port={addresses[index].Split(':')[1]}"])]))];
    }

    public async Task<int> RunAsync()
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(_context.CancellationToken);
        var running = _nodes.Select(node => node.KeepRunningAsync(_context.Tell, stop.Token)).ToList();
        var ready = Task.WhenAll(_nodes.Select(node => node.WaitUntilReadyAsync(stop.Token)));
        if (await _context.DoAsync($"Starting {_nodes.Count} nodes", () => Task.WhenAny([ready, .. running])) == ready && !stop.IsCancellationRequested)
        {
            _context.PrintTable(["NODE", "ADDRESS", "LOG"], _nodes.Select(node => new[] { node.Name, node.Url.OriginalString, node.LogFile }));
            _context.Out.WriteLine($"\nSee what happens at {_context.LinkToDashboard(_nodes[0].Url)}");
            if (LocalNode.FindOn(_context.Options.DataFolder) is [{ DefaultsInUse: { } defaults }, ..])
                _context.Tell(DevCommand.DescribeDefaults(defaults));
            _context.SuggestNext("kill n1 --hard", _context.Options.DataFolder);
        }

        await foreach (var ended in Task.WhenEach(running))
        {
            if (await ended != ExitCode.Usage || stop.IsCancellationRequested) continue;

            // The node cannot start, and its last log line says why. The others cannot start either.
            _context.Tell(File.ReadLines(_nodes[running.IndexOf(ended)].LogFile).LastOrDefault(line => line != "") ?? "A node cannot start, and has not logged why. Type the same command again with --verbose.");
            await stop.CancelAsync();
        }

        return running.Max(node => node.Result);
    }

    private static IEnumerable<string> SettingsOf(IEnumerable<string> settings) => settings.SelectMany(setting => new[] { "--set", setting });
}
