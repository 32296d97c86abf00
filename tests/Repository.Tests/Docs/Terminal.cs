using System.Diagnostics;
using System.Text.RegularExpressions;
using AgentNet.Cli;
using AgentNet.Cli.Hosting;
using AgentNet.Common;
using AgentNet.Gateway;
using Microsoft.AspNetCore.Builder;

namespace AgentNet.Repository.Tests.Docs;

/// <summary>Types commands as they stand in the documentation, in a folder of their own and on a terminal with 80 columns.</summary>
internal sealed partial class Terminal(params string[] settings) : IAsyncDisposable
{
    // `dotnet run` takes this from the launch settings of a sample.
    public const string LaunchEnvironment = "--environment=Development";

    private const int Width = 80;
    private const int LogLinesToShow = 30;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly TemporaryFolder _folder = new();
    private readonly TemporaryFolder _documents = new();
    private readonly List<Process> _programs = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly WebApplication _service = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0", "--Logging:LogLevel:Default", "None"]).Build();
    private Task _nodes = Task.CompletedTask;
    private string _id = "";
    private string _token = "";
    private bool _hasFailed;

    /// <summary>The data folder on which commands look for nodes.</summary>
    public string Folder => _folder.Path;

    public static string SampleOf(string project) =>
        Path.Combine(AppContext.BaseDirectory.Replace("Repository.Tests", Path.GetFileName(project)), $"{Path.GetFileName(project)}.dll");

    /// <summary>Starts a network with all options that `agentnet dev` has in these commands, and the service that docs/agents/workers.md makes an agent.</summary>
    public async Task StartAsync(IEnumerable<string> commands)
    {
        _service.MapGet("/health", () => "");
        _service.MapPost("/v1/forecast", () => new { weather = "fair" });
        await _service.StartAsync();

        var options = commands.Where(IsDev).SelectMany(command => WordsOf(command)[2..].Chunk(2)).DistinctBy(option => $"{option[0]} {option[1]}").SelectMany(option => option);
        string[] own =
        [
            $"ReadyAgents:ReadRoots:0={RepositoryRoot.Path}", $"ReadyAgents:WriteRoots:0={_documents.Path}", "AgentNet:PrivateHosts:1=127.0.0.1", .. settings,
        ];
        var (text, output) = Open();
        _nodes = CommandLine.RunAsync(["dev", .. options, .. own.SelectMany(setting => new[] { "--set", setting }), "--data", _folder.Path], output, output, _stop.Token, Width);
        var printed = await Wait.UntilAsync(
            () => Task.FromResult(Read(text, output)), lines => lines.Contains("Try in another terminal") || _nodes.IsCompleted, Patience);
        if (_nodes.IsCompleted) throw Fail($"The network has not started: {printed}");
    }

    /// <summary>Repeats a command until it prints what the page shows: others may still be starting. A line may end with "...".</summary>
    public Task TypeAsync(string command, string[] shown) =>
        IsDev(command) ? Task.CompletedTask : RepeatAsync(command, shown, FindMissingShape, () => "");

    /// <summary>Repeats a command of a guide until it prints the shown lines in their order, and with their numbers.</summary>
    public Task TypeExactlyAsync(string command, string[] shown, Func<string> readLog) =>
        RepeatAsync(command, shown, ShownLine.FindMissing, readLog);

    private static string? FindMissingShape(string[] shown, string output)
    {
        var lines = output.Split('\n').Select(ShapeOf).ToList();
        return shown.FirstOrDefault(line => !lines.Exists(printed => line.EndsWith("...", StringComparison.Ordinal)
            ? printed.StartsWith(ShapeOf(line[..^3]), StringComparison.Ordinal)
            : printed == ShapeOf(line)));
    }

    private async Task RepeatAsync(string command, string[] shown, Func<string[], string, string?> findMissing, Func<string> readLog)
    {
        var started = Stopwatch.GetTimestamp();
        while (true)
        {
            var (exitCode, output) = await RunAsync(command);
            if (GivesId().IsMatch(command) && Id().Matches(output) is [.., var id]) _id = id.Value;
            if (Token().Match(output) is { Success: true } token) _token = token.Value;
            var missing = findMissing(shown, output);
            if (missing is null && (exitCode == 0 || shown.Length > 0)) return;
            if (Stopwatch.GetElapsedTime(started) > Patience)
                throw Fail($"'{command}' ends with {exitCode}{(missing is null ? "" : $" and does not print '{missing}'")}. It prints:\n{output}{readLog()}");
            await Task.Delay(500);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var program in _programs)
        {
            program.Kill();
            await program.WaitForExitAsync();
            program.Dispose();
        }

        // The nodes can be killed, since nobody needs their agents any more. One of them may have just ended.
        var nodes = NodeFile.FindRunning(_folder.Path).Select(node => node.ProcessId).ToHashSet();
        foreach (var process in Process.GetProcesses().Where(process => nodes.Contains(process.Id))) process.Kill();

        await _stop.CancelAsync();
        await _nodes.WaitAsync(Patience);
        _stop.Dispose();
        await _service.DisposeAsync();
        if (!_hasFailed) _folder.Dispose();
        _documents.Dispose();
    }

    /// <summary>Keeps the folder of the nodes, and adds the end of their logs to the message.</summary>
    private InvalidOperationException Fail(string message)
    {
        _hasFailed = true;
        var logs = Directory.GetFiles(_folder.Path, "*.log", SearchOption.AllDirectories).Order()
            .SelectMany(log => File.ReadLines(log).TakeLast(LogLinesToShow).Prepend($"== The end of {log}"));
        return new InvalidOperationException(string.Join('\n', logs.Prepend(message)));
    }

    private static bool IsDev(string command) => command.StartsWith("agentnet dev", StringComparison.Ordinal);

    private string[] WordsOf(string command) => [.. Word().Matches(command).Select(word => Translate(Quoted().Replace(word.Value, "$1$2")))];

    private async Task<(int ExitCode, string Output)> RunAsync(string command)
    {
        var words = WordsOf(command.Replace("dotnet run --project src/AgentNet.Cli --", "agentnet"));
        if (words[0] != "agentnet") return await StartAsync(words);

        // There is no input, so chats end at once, and --yes approves tools.
        Console.SetIn(TextReader.Null);
        string[] more = words[1] switch
        {
            "connect" when words.Length > 2 => ["--yes"],
            "certificates" => ["--out", _documents["certificates"]],
            _ => [],
        };
        var (text, output) = Open();
        using var limit = new CancellationTokenSource(Patience);
        return (await CommandLine.RunAsync([.. words[1..], .. more, "--data", _folder.Path], output, output, limit.Token, Width), Read(text, output));
    }

    /// <summary>Results and errors come from several threads.</summary>
    private static (StringWriter Text, TextWriter Output) Open()
    {
        var text = new StringWriter();
        return (text, TextWriter.Synchronized(text));
    }

    private static string Read(StringWriter text, TextWriter output)
    {
        lock (output) return text.ToString();
    }

    /// <summary>curl, or a sample, which runs as long as the pages are read.</summary>
    private async Task<(int ExitCode, string Output)> StartAsync(string[] words)
    {
        var isSample = words[0] != "curl";
        string[] arguments = words[0] switch
        {
            "dotnet" => [SampleOf(words[3]), .. words[5..], "--urls=http://127.0.0.1:0", "--Logging:LogLevel:Default=None", LaunchEnvironment],
            "python3" => [.. words[1..], NodeUrl],
            _ => ["-s", "--fail-with-body", .. words[1..]],
        };
        var process = Process.Start(new ProcessStartInfo(words[0], arguments) { WorkingDirectory = _folder.Path, RedirectStandardOutput = !isSample })!;
        if (isSample)
        {
            _programs.Add(process);
            return (0, "");
        }

        using (process)
        {
            var output = await process.StandardOutput.ReadToEndAsync().WaitAsync(Patience);
            await process.WaitForExitAsync();
            return (process.ExitCode, output);
        }
    }

    private string NodeUrl => NodeFile.FindRunning(_folder.Path)[0].Url.ToString().TrimEnd('/');

    /// <summary>Paths are those of the repository or of a folder of this test, addresses those of a node or a service here, and words in capitals stand for something.</summary>
    private string Translate(string word) => word switch
    {
        "ID" => _id,
        "CODE" => "queue-full",
        "..." => "summarize this: A clock is late.",
        "HOST" => "localhost",
        "word-count.yaml" => SaveWorkflow(word),
        "greeter@CONTEXT" => "writer@alice",
        "https://learn.microsoft.com/api/mcp" => $"{NodeUrl}/mcp",
        "https://agents.example.com" => NodeUrl,
        _ when word.StartsWith("src/", StringComparison.Ordinal) => Path.Combine(RepositoryRoot.Path, word),
        _ when word.Contains("=src/") => word.Replace("=src/", $"={RepositoryRoot.Path}/src/"),
        _ when word.StartsWith("backups/", StringComparison.Ordinal) || word.StartsWith(".artifacts/", StringComparison.Ordinal) => _documents[Path.GetFileName(word)],
        _ when word.Contains(NodeHost.UsualUrl) || word.Contains("http://localhost:9000") => word.Replace(NodeHost.UsualUrl, NodeUrl).Replace("TOKEN", _token).Replace("http://localhost:9000", _service.Urls.FirstOrDefault()),
        _ => word.Replace("NAME", "calculator"),
    };

    private string SaveWorkflow(string name)
    {
        File.WriteAllText(_documents[name], new Page("docs/durable/workflows.md").Blocks("yaml").First());
        return _documents[name];
    }

    /// <summary>Times, counts, ids and the width of columns differ.</summary>
    private static string ShapeOf(string line) => Varying().Replace(line, found => string.IsNullOrWhiteSpace(found.Value) ? " " : "0").Trim();

    [GeneratedRegex("""(?:[^\s"']|"[^"]*"|'[^']*')+""")]
    private static partial Regex Word();

    [GeneratedRegex("""
        "([^"]*)"|'([^']*)'
        """)]
    private static partial Regex Quoted();

    [GeneratedRegex("^agentnet (submit|inbox)")]
    private static partial Regex GivesId();

    [GeneratedRegex(@"\b[0-9a-f]{32}\b")]
    private static partial Regex Id();

    [GeneratedRegex("""
        (?<="token":")[^"]+
        """)]
    private static partial Regex Token();

    [GeneratedRegex(@"\b[0-9a-f]{32}\b|[\d.:]*\d( (ms|s|%))?|\s+")]
    private static partial Regex Varying();
}
