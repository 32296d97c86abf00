using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using AgentNet.Messages;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Gateway.Tests.Workers;

/// <summary>A node with clients of several kinds, and agents for workers to call.</summary>
public class WorkerNode : NodeFixture
{
    private readonly HttpClient _http = new();

    protected virtual (string Key, string Value)[] MoreSettings => [];

    public override async Task DisposeAsync()
    {
        _http.Dispose();
        await base.DisposeAsync();
    }

    /// <summary>Sends a POST request if there is a body, and else a GET request. Returns the answer, whatever its status.</summary>
    public async Task<JsonNode> SendAsync(string path, object? body = null, string client = "full", HttpMethod? method = null)
    {
        using var request = new HttpRequestMessage(method ?? (body is null ? HttpMethod.Get : HttpMethod.Post), Url + path);
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", client);
        if (body is not null) request.Content = JsonContent.Create(body is string json ? JsonNode.Parse(json) : body);
        using var answer = await _http.SendAsync(request);
        return JsonNode.Parse(await answer.Content.ReadAsStringAsync() is { Length: > 0 } text ? text : "{}")!;
    }

    public async Task<JsonNode> WaitAsync(string taskId, string client = "full") => await SendAsync($"/v1/tasks/{taskId}?wait=60", client: client);

    /// <summary>Waits until the task sleeps or is held, after a later attempt than this one. Returns the number of its attempts.</summary>
    public async Task<int> UntilAsleepAsync(string taskId, int after = 0)
    {
        var asleep = await Wait.UntilAsync(() => SendAsync($"/v1/tasks/{taskId}"), task => task["asleepSince"] is not null && (int)task["attempt"]! > after);
        return (int)asleep["attempt"]!;
    }

    public async Task<List<JsonNode>> GetSubTasksAsync(string taskId, string client = "full") =>
        [.. (await SendAsync($"/v1/tasks?parent={taskId}", client: client))["tasks"]!.AsArray().Select(task => task!).Reverse()];

    /// <summary>Returns the messages of the task's warnings, each once.</summary>
    public async Task<List<string>> GetWarningsAsync(string taskId) =>
    [
        .. ((await SendAsync($"/v1/tasks/{taskId}"))["steps"]?.AsArray() ?? [])
            .Where(step => TaskStep.FindWarningCode($"{step!["name"]}") is not null).Select(step => $"{step!["what"]}").Distinct(),
    ];

    protected virtual void AddMore(AgentNetBuilder net)
    {
    }

    protected override IHost Build() => GatewayNode.Create(
        DataFolder,
        net => AddMore(net.AddAgent<TestAgent>().AddAgent<Spender>()),
        [
            ("Gateway:Clients:full:Key", "full"),
            ("Gateway:Clients:full:Role", "full"),
            ("Gateway:Clients:acme:Key", "acme"),
            ("Gateway:Clients:acme:Tenant", "acme"),
            ("Gateway:Clients:customer:Key", "customer"),
            ("Gateway:Clients:customer:May:0", "guard"),
            ("Gateway:Clients:customer:May:1", "introduce"),
            ("Gateway:Clients:customer:May:2", "count"),
            ("Gateway:Clients:contractor:Key", "contractor"),
            ("Gateway:Clients:contractor:Role", "worker"),
            ("Gateway:Clients:contractor:May:0", "guard"),
            ("Gateway:Clients:contractor:May:1", "introduce"),
            ("Gateway:Clients:contractor:May:2", "greet"),
            ("AgentNet:Tasks:RetryDelay", "10ms"),
            ("AgentNet:Tasks:Retention", "1h"),
            ("AgentNet:Tasks:WorkerLease", "1m"),
            ("AgentNet:TimeToFinish", "1s"),
            .. MoreSettings,
        ]);

    [Agent("spender")]
    private sealed class Spender
    {
        /// <summary>Uses 600 tokens, as a call of a model would.</summary>
        [Capability("spend")]
        public static async Task<int> SpendAsync(int number, TaskContext context)
        {
            var step = new TaskStep { Name = "model", Usage = new Usage { InputTokens = 550, OutputTokens = 50 } };
            if (await context.Budget.ReserveAsync(step) is { OutputTokens: 0 }) throw new PermanentTaskException("budget-exceeded", "The budget is used up.");

            await context.Budget.RecordAsync(step);
            return number;
        }

        [Capability("repeat")]
        public static string Repeat(int length) => new('x', length);
    }
}
