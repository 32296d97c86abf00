using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using AgentNet.ReadyAgents.Tests.Models;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using ModelContextProtocol.Server;

namespace BrowserTests.Adoption;

/// <summary>What the applications talk to: a model that adds each word of a message, and baskets behind HTTP and MCP.</summary>
internal sealed class Backend : IAsyncDisposable
{
    public const int CrowdSize = 50;

    private readonly ModelServer _model = new();
    private readonly TemporaryFolder _baskets = new();
    private readonly TaskCompletionSource _crowd = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly WebApplication _server;
    private int _arrived;

    public Backend()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddHttpContextAccessor().AddMcpServer().WithHttpTransport(http => http.Stateless = true)
            .WithTools([McpServerTool.Create(AddAsync, new() { Name = "add" })]);
        _server = builder.Build();
        _server.Urls.Add("http://127.0.0.1:0");
        _server.MapMcp("/mcp");
        _server.MapPost("/basket/{item}", AddAsync);
        _server.Start();
        _model.Answer(AnswerAsync);
    }

    public string[] Settings => [$"--Model={_model.Url}", $"--Backend={_server.Urls.Single()}", $"--Baskets={_baskets.Path}"];

    /// <summary>The messages and tools of each request to the model.</summary>
    public ConcurrentQueue<string> Prompts { get; } = [];

    /// <summary>The first answer about an item "slow..." never ends. Its value is true until the request is aborted.</summary>
    public ConcurrentDictionary<string, bool> Hanging { get; } = [];

    public string BasketOf(string user) => File.Exists(FileOf(user)) ? string.Join(' ', File.ReadAllLines(FileOf(user))) : "";

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        await _model.DisposeAsync();
        _baskets.Dispose();
    }

    private string FileOf(string user) => Path.Combine(_baskets.Path, user);

    private async Task<string> AddAsync(string item)
    {
        var token = $"{_server.Services.GetRequiredService<IHttpContextAccessor>().HttpContext!.Request.Headers.Authorization}";
        await File.AppendAllLinesAsync(FileOf(token["Bearer ".Length..]), [item]);
        return $"{item} is in the basket";
    }

    private async Task AnswerAsync(HttpContext http)
    {
        var request = http.Features.Get<JsonNode>()!;
        Prompts.Enqueue($"{request["messages"]!.ToJsonString()} {request["tools"]!.ToJsonString()}");

        var messages = request["messages"]!.AsArray().Select(message => (Role: $"{message!["role"]}", Text: $"{message["content"]}")).ToList();
        var asked = messages.FindLastIndex(message => message.Role == "user");
        var results = messages.Skip(asked).Where(message => message.Role == "tool").Select(message => message.Text).ToList();
        var item = messages[asked].Text.Split(' ').ElementAtOrDefault(results.Count);
        var tool = $"{request["tools"]![0]!["function"]!["name"]}";
        await ModelServer.SendAsync(http, new JsonObject { ["role"] = "assistant" });
        if (tool == "add" && item is not null) await DelayAsync(item, http);

        var arguments = new JsonObject { [tool == "add" ? "item" : "reasonForHandoff"] = item };
        var answer = item is null
            ? ModelServer.Say("Done: ", string.Join(", ", results))
            : ModelServer.CallWith(tool, arguments.ToJsonString(), id: $"{tool}-{messages.Count}");
        await answer(http);
    }

    private async Task DelayAsync(string item, HttpContext http)
    {
        if (item.StartsWith("user", StringComparison.Ordinal))
        {
            if (Interlocked.Increment(ref _arrived) == CrowdSize) _crowd.SetResult();
            await _crowd.Task.WaitAsync(http.RequestAborted);
        }

        if (!item.StartsWith("slow", StringComparison.Ordinal) || !Hanging.TryAdd(item, true)) return;

        await ModelServer.BreakOff(http);
        await ModelServer.Hang(http).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Hanging[item] = false;
    }
}
