using System.Diagnostics;
using System.Runtime.InteropServices;
using Support;

namespace Benchmarks;

/// <summary>Measures nodes of the published tool from outside: their start, and what they use when they are idle.</summary>
internal static class NodeProcesses
{
    private const int Starts = 15;
    private const int IdleNodes = 3;
    private const int IdleMinutes = 3;
    private static readonly TimeSpan TimeToStart = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(50);

    /// <summary>Starts the programs in turns, so that a busy machine slows all of them alike.</summary>
    public static async Task MeasureStartAsync(string folder)
    {
        (string Name, string Path)[] programs = [("compiled ahead of time", await PublishAheadAsync()), ("portable", await PublishAsync("portable"))];
        var starts = new List<(string Program, TimeSpan Time, TimeSpan Used)>();
        for (var round = 0; round < Starts; round++)
        {
            foreach (var program in programs)
            {
                var clock = Stopwatch.StartNew();
                using var node = await StartAsync(program.Path, Path.Combine(folder, $"{starts.Count}"), []);
                starts.Add((program.Name, clock.Elapsed, node.TotalProcessorTime));
                Kill(node);
            }
        }

        foreach (var own in starts.GroupBy(start => start.Program))
            Console.WriteLine($"{own.Key}: ready after {Median(own.Select(start => start.Time)):0.00} s, with {Median(own.Select(start => start.Used)):0.00} s of processor time");

        static double Median(IEnumerable<TimeSpan> times) => times.Order().ElementAt(Starts / 2).TotalSeconds;
    }

    public static async Task MeasureIdleAsync(string folder)
    {
        var program = await PublishAheadAsync();
        var (nodes, seed) = (new List<Process>(), Ports.Take());
        try
        {
            for (var number = 1; number <= IdleNodes; number++)
            {
                nodes.Add(await StartAsync(program, folder, new()
                {
                    ["AgentNet__Name"] = $"n{number}",
                    ["AgentNet__Port"] = $"{(number == 1 ? seed : Ports.Take())}",
                    ["AgentNet__Seeds__0"] = $"127.0.0.1:{seed}",
                }));
            }

            for (var minute = 1; minute <= IdleMinutes; minute++)
            {
                var (before, clock) = (nodes.ConvertAll(node => node.TotalProcessorTime), Stopwatch.StartNew());
                await Task.Delay(TimeSpan.FromMinutes(1));
                var shares = nodes.Zip(before, (node, used) => $"{100 * (node.TotalProcessorTime - used) / clock.Elapsed,4:0.0}");
                Console.WriteLine($"minute {minute,2}: {string.Join("  ", shares)} % of a core");
            }
        }
        finally
        {
            nodes.ForEach(Kill);
        }
    }

    private static Task<string> PublishAheadAsync() => PublishAsync("ahead", "-r", RuntimeInformation.RuntimeIdentifier);

    private static async Task<string> PublishAsync(string name, params string[] options)
    {
        var output = Path.GetFullPath($".artifacts/{name}");
        await Programs.ReadAsync(new("dotnet", ["publish", "src/AgentNet.Cli", "-o", output, "--disable-build-servers", .. options]));
        return Path.Combine(output, "AgentNet.Cli");
    }

    /// <summary>Runs `agentnet node`, and returns when it is ready.</summary>
    private static async Task<Process> StartAsync(string program, string folder, Dictionary<string, string> settings)
    {
        var url = $"http://127.0.0.1:{Ports.Take()}";
        var start = new ProcessStartInfo(program, ["node"]) { RedirectStandardOutput = true, Environment = { ["AgentNet__DataFolder"] = folder, ["ASPNETCORE_URLS"] = url } };
        foreach (var (name, value) in settings) start.Environment[name] = value;
        var (node, clock) = (Process.Start(start)!, Stopwatch.StartNew());
        node.BeginOutputReadLine();

        using var http = new HttpClient();
        for (; !node.HasExited && clock.Elapsed < TimeToStart; await Task.Delay(AskAgainAfter))
        {
            try
            {
                using var health = await http.GetAsync($"{url}/health/ready");
                if (health.IsSuccessStatusCode) return node;
            }
            catch (HttpRequestException)
            {
                // It does not listen yet.
            }
        }

        Kill(node);
        throw new InvalidOperationException($"The node did not become ready. Run `{program} node` to see why.");
    }

    private static void Kill(Process node)
    {
        node.Kill();
        node.WaitForExit();
    }
}
