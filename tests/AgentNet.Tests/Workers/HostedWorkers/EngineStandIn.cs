using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Formats.Tar;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace AgentNet.Tests.HostedWorkers;

/// <summary>Speaks the Docker Engine API on a socket of its own. Its containers run nothing: the tests say when they end, and what they have printed.</summary>
public sealed class EngineStandIn : IAsyncDisposable
{
    private const int HeaderLength = 8;

    private readonly TemporaryFolder _folder = new();
    private readonly WebApplication _app;
    private CancellationTokenSource _connections = new();
    private int _waiting;

    private EngineStandIn()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(server => server.ListenUnixSocket(_folder["engine.sock"]));
        _app = builder.Build();
        _app.MapGet("/info", () => Json(
            """{"MemoryLimit":true,"CpuCfsQuota":true,"PidsLimit":true,"OSType":"linux","OperatingSystem":"Debian GNU/Linux 12 (bookworm)"}"""));
        _app.MapGet("/version", () => Json($$"""{"Version":"{{Version}}","Components":[{"Name":"{{Product}}"}]}"""));
        _app.MapGet("/networks/{name}", (string name) => Json($$"""{"Name":"{{name}}","Driver":"bridge","Internal":{{Word(name == "internal")}} }"""));
        _app.MapGet("/images/{**path}", (string path) => Images.Contains(path[..^"/json".Length])
            ? Json("""{"Config":{"User":""} }""")
            : Refuse(404, "No such image"));
        _app.MapPost("/containers/{name}/attach", async (string name, HttpContext http) =>
        {
            var container = Containers[name];
            await container.Relay.RunAsync(await http.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync(), container.Ended.Task);
        });
        _app.MapPost("/containers/{name}/kill", (string name) => Containers.GetValueOrDefault(name)?.End(137));
        _app.MapGet("/containers/json", List);
        _app.MapPost("/containers/create", CreateAsync);
        _app.MapPost("/images/create", (string fromImage, string? tag) =>
        {
            if (DownloadRefusal is not null) return Refuse(404, DownloadRefusal);
            Images.Add(string.IsNullOrEmpty(tag) ? fromImage : $"{fromImage}:{tag}");
            return Json(DownloadProgress);
        });
        _app.MapPut("/containers/{name}/archive", async (string name, HttpRequest request) =>
        {
            using var reader = new TarReader(request.Body);
            while (await reader.GetNextEntryAsync() is { } file) Containers[name].Files[file.Name] = await new StreamReader(file.DataStream!).ReadToEndAsync();
        });
        _app.MapPost("/containers/{name}/start", (string name) => { Containers[name].IsStarted = true; });
        _app.MapPost("/containers/{name}/wait", (string name, HttpContext http) => AnswerAtEndAsync(name, http, one => Encoding.UTF8.GetBytes($$"""{"StatusCode":{{one.ExitCode}}}""")));
        _app.MapGet("/containers/{name}/logs", (string name, HttpContext http) => AnswerAtEndAsync(name, http, one => [.. Frame(1, one.Output), .. Frame(2, one.Errors)]));
        _app.MapGet("/containers/{name}/json", (string name) => Containers.TryGetValue(name, out var one)
            ? Json($$"""{"Config":{"Tty":false},"State":{"Running":{{Word(!one.Ended.Task.IsCompleted)}},"OOMKilled":{{Word(one.IsOutOfMemory)}},"ExitCode":{{one.ExitCode}} } }""")
            : Refuse(404, $"No such container: {name}"));
        _app.MapGet("/containers/{name}/stats", () => Json("""{"cpu_stats":{"cpu_usage":{"total_usage":352000000}},"memory_stats":{"usage":20971520,"stats":{"inactive_file":5242880} },"pids_stats":{"current":2} }"""));
        _app.MapPost("/containers/{name}/stop", (string name) => Containers[name].End(143));
        _app.MapDelete("/containers/{name}", (string name) =>
        {
            // Podman refuses this, and Docker does not.
            if (Containers.Values.Any(other => $"{other.Settings["HostConfig"]?["NetworkMode"]}" == $"container:{name}"))
                return Refuse(500, $"container {name} has dependent containers which must be removed before it");
            if (!Containers.TryRemove(name, out var removed)) return Refuse(404, $"No such container: {name}");
            removed.End(137);
            return Results.NoContent();
        });
    }

    /// <summary>The number of requests that wait for the end of a container.</summary>
    public int Waiting => _waiting;

    public Uri Address => new($"unix://{_folder.Path}/engine.sock");

    public ConcurrentBag<string> Images { get; } = ["countdown:1"];

    /// <summary>The name that the engine gives itself. That of Podman is "Podman Engine".</summary>
    public string Product { get; set; } = "Engine";

    public string Version { get; set; } = "5.4.2";

    public ConcurrentDictionary<string, Container> Containers { get; } = [];

    /// <summary>Why images cannot be downloaded; null if they can.</summary>
    public string? DownloadRefusal { get; set; }

    public string DownloadProgress { get; set; } = "";

    public static async Task<EngineStandIn> StartAsync()
    {
        var engine = new EngineStandIn();
        await engine._app.StartAsync();
        return engine;
    }

    /// <summary>Ends all connections, as an engine that restarts and keeps its containers.</summary>
    public void Disconnect() => Interlocked.Exchange(ref _connections, new CancellationTokenSource()).Cancel();

    public async ValueTask DisposeAsync()
    {
        Disconnect();
        await _app.DisposeAsync();
        _folder.Dispose();
    }

    private static IResult Json(string text) => Results.Text(text, "application/json");

    private static IResult Refuse(int status, string message) => Results.Text(new JsonObject { ["message"] = message }.ToJsonString(), "application/json", statusCode: status);

    private static string Word(bool value) => value ? "true" : "false";

    private static byte[] Frame(byte stream, string text)
    {
        var frame = new byte[HeaderLength + Encoding.UTF8.GetByteCount(text)];
        frame[0] = stream;
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(4), frame.Length - HeaderLength);
        Encoding.UTF8.GetBytes(text, frame.AsSpan(HeaderLength));
        return text == "" ? [] : frame;
    }

    private IResult List(string filters)
    {
        var label = JsonNode.Parse(filters)!["label"]!.AsObject().Single().Key.Split('=');
        return Json(new JsonArray([.. Containers.Where(one => $"{one.Value.Labels[label[0]]}" == label[1])
            .Select(one => new JsonObject { ["Id"] = one.Key, ["Names"] = new JsonArray($"/{one.Key}"), ["Labels"] = one.Value.Labels.DeepClone() })]).ToJsonString());
    }

    private async Task<IResult> CreateAsync(string name, HttpRequest request)
    {
        var settings = (await JsonNode.ParseAsync(request.Body))!;
        if (!Images.Contains($"{settings["Image"]}") && !Images.Contains($"{settings["Image"]}:latest")) return Refuse(404, $"No such image: {settings["Image"]}");
        Containers[name] = new Container(settings);
        return Results.Text($$"""{"Id":"{{name}}","Warnings":[]}""", "application/json", statusCode: 201);
    }

    private async Task AnswerAtEndAsync(string name, HttpContext http, Func<Container, byte[]> answer)
    {
        var container = Containers[name];
        await http.Response.StartAsync();
        Interlocked.Increment(ref _waiting);
        try
        {
            await container.Ended.Task.WaitAsync(_connections.Token);
            await http.Response.Body.WriteAsync(answer(container));
        }
        catch (OperationCanceledException)
        {
            http.Abort();
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }

    /// <param name="Settings">What the client has asked for.</param>
    public sealed record Container(JsonNode Settings)
    {
        public JsonNode Labels => Settings["Labels"]!;

        /// <summary>The key of its worker; null for a relay.</summary>
        public string? Key => Settings["Env"]?.AsArray().Select(one => $"{one}".Split('=')).FirstOrDefault(one => one[0] == "AGENTNET_KEY")?[1];

        public RelayStandIn Relay { get; } = new();

        public TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ConcurrentDictionary<string, string> Files { get; } = [];

        public bool IsStarted { get; set; }

        public int ExitCode { get; private set; }

        public bool IsOutOfMemory { get; private set; }

        public string Output { get; private set; } = "";

        public string Errors { get; private set; } = "";

        public void End(int exitCode, string output = "", string errors = "", bool isOutOfMemory = false)
        {
            if (Ended.Task.IsCompleted) return;
            (ExitCode, Output, Errors, IsOutOfMemory) = (exitCode, output, errors, isOutOfMemory);
            Ended.TrySetResult();
        }
    }
}
