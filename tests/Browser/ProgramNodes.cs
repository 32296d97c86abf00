using System.Diagnostics;

namespace BrowserTests;

/// <summary>Processes of a web application. They share a folder with the store and the keys of cookies.</summary>
/// <param name="program">The arguments of dotnet that start it.</param>
internal class ProgramNodes(string[] program) : IAsyncDisposable
{
    private const string Listening = "Now listening on: ";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("agentnet-program-");
    private readonly Dictionary<string, Process> _processes = [];
    private readonly int _seedPort = Ports.Take();

    /// <summary>What a program that is no node logs when it is ready.</summary>
    public string? ReadyLine { get; init; }

    protected string Folder => _folder.FullName;

    public static string[] Sample(string name) =>
    [
        Path.GetFullPath($"../../{name}/{new DirectoryInfo(AppContext.BaseDirectory).Name}/{name}.dll", AppContext.BaseDirectory),
        $"--contentRoot={RepositoryRoot.Find($"src/samples/{name}")}",
    ];

    /// <summary>Starts a node, and returns its address when it has joined the others. It sends its name to a model as the key.</summary>
    public async Task<Uri> StartAsync(string name, params string[] settings)
    {
        string[] arguments =
        [
            .. program,
            "--urls=http://127.0.0.1:0",
            $"--AgentNet:Name={name}",
            $"--AgentNet:DataFolder={_folder.FullName}/data",
            $"--AgentNet:Seeds=127.0.0.1:{_seedPort}",
            $"--AgentNet:Port={(_processes.Count == 0 ? _seedPort : 0)}",
            .. settings,
        ];
        var start = new ProcessStartInfo("dotnet", arguments)
        {
            WorkingDirectory = _folder.FullName,
            RedirectStandardOutput = true,

            // ASP.NET Core keeps the keys of cookies below LOCALAPPDATA, if that is set.
            Environment = { ["OPENAI_API_KEY"] = name, ["LOCALAPPDATA"] = _folder.FullName },
        };
        var process = _processes[name] = Process.Start(start)!;
        var address = new TaskCompletionSource<Uri>();
        var joined = new TaskCompletionSource();
        process.OutputDataReceived += (_, output) =>
        {
            if (output.Data is null) joined.TrySetException(new InvalidOperationException($"The node {name} has ended."));
            else if (output.Data.Split(Listening) is [_, var url]) address.TrySetResult(new Uri(url));
            else if (output.Data.Contains(ReadyLine ?? $"{name} has joined the cluster", StringComparison.Ordinal)) joined.TrySetResult();
        };
        process.BeginOutputReadLine();
        await joined.Task.WaitAsync(TimeSpan.FromMinutes(2));
        return await address.Task.WaitAsync(TimeSpan.FromMinutes(1));
    }

    public void Kill(string name) => _processes[name].Kill();

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes.Values)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }

        _folder.Delete(recursive: true);
    }
}
