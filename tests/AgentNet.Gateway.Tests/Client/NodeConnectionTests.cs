using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace AgentNet.Gateway.Tests.Client;

/// <summary>Nodes that die, freeze and come back, played by small servers.</summary>
public sealed class NodeConnectionTests : IAsyncDisposable
{
    private const string Ended = """{ "id": "x", "capability": "greet", "state": "completed", "attempt": 1, "finishedAt": "2026-01-01T00:00:00Z", "result": "Hello!" }""";

    private readonly List<WebApplication> _nodes = [];
    private readonly List<string> _asked = [];

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes) await node.DisposeAsync();
    }

    [Fact]
    public async Task A_submission_that_a_dying_node_has_read_is_repeated_under_its_id()
    {
        using var client = new AgentNetHttpClient(new AgentNetHttpClientOptions { Nodes = { await StartAsync(DieAsync), await StartAsync(AnswerAsync) } });

        (await client.AskAsync<string>("greet")).ShouldBe("Hello!");

        _asked.Count.ShouldBe(2);
        JsonNode.Parse(_asked[1])!["id"]!.ToString().ShouldNotBeEmpty();
        _asked[1].ShouldBe(_asked[0]);
    }

    [Fact]
    public async Task A_node_that_dies_just_after_it_has_accepted_the_connection_is_skipped()
    {
        using var http = new HttpClient(new FailsToConnectOnce());
        using var client = new AgentNetHttpClient(http, new AgentNetHttpClientOptions { Nodes = { await StartAsync(AnswerAsync), await StartAsync(AnswerAsync) } });

        (await client.GetTaskAsync("x")).Id.ShouldBe("x");
    }

    [Fact]
    public async Task A_request_that_must_not_be_done_twice_is_not_repeated()
    {
        using var client = new AgentNetHttpClient(new AgentNetHttpClientOptions { Nodes = { new Uri("http://127.0.0.1:1"), await StartAsync(DieAsync), await StartAsync(AnswerAsync) } });

        var lost = await Should.ThrowAsync<AgentNetHttpException>(() => client.SendAsync<JsonNode>(HttpMethod.Post, "/v1/messages", new { type = "add" }));

        (lost.Code, _asked.Count).ShouldBe(("no-answer", 1));
    }

    [Fact]
    public async Task A_stream_goes_on_at_another_node_after_the_last_event()
    {
        var (first, second) = (await StartAsync(BeginAsync), await StartAsync(EndAsync));
        using var client = new AgentNetHttpClient(new AgentNetHttpClientOptions { Nodes = { first, second }, LongestSilence = TimeSpan.FromMilliseconds(100) });

        (await client.StreamAsync("greet", options: new RemoteTaskOptions { Id = "x" }).ReadAllAsync()).Select(happened => happened.Id).ShouldBe(["1.0", "1.1"]);

        _asked[1].ShouldBe(_asked[0]);

        // It stays connected, and silent.
        async Task BeginAsync(HttpContext http)
        {
            await http.Response.WriteAsync("""data: { "kind": "task-started", "taskId": "x" }""" + "\nid: 1.0\n\n");
            await http.Response.Body.FlushAsync();
            await Task.Delay(Timeout.Infinite, http.RequestAborted).ContinueWith(_ => { }, TaskScheduler.Default);
        }

        async Task EndAsync(HttpContext http)
        {
            http.Request.Headers["Last-Event-ID"].ToString().ShouldBe("1.0");
            await http.Response.WriteAsync("""data: { "kind": "task-completed", "taskId": "x", "state": "completed" }""" + "\nid: 1.1\n\n");
        }
    }

    [Fact]
    public async Task An_answer_begins_again_with_the_agent_that_takes_over()
    {
        string[] events =
        [
            """{ "kind": "task-partial", "taskId": "x", "content": "Hel" }""",
            """{ "kind": "task-restarted", "taskId": "x" }""",
            """{ "kind": "task-partial", "taskId": "x", "content": "Hel" }""",
            """{ "kind": "task-completed", "taskId": "x", "state": "completed" }""",
        ];
        var node = await StartAsync(http => http.Request.Method == "POST" ? http.Response.WriteAsync(string.Concat(events.Select(happened => $"data: {happened}\n\n"))) : AnswerAsync(http));
        using var client = new AgentNetHttpClient($"{node}");

        var answer = await client.StreamTextAsync("greet", "", new RemoteTaskOptions { Id = "x" }).ReadAllAsync();

        answer.ShouldBe([new ChatPart("Hel"), new ChatPart("", StartsOver: true), new ChatPart("Hel"), new ChatPart("lo!")]);
    }

    [Fact]
    public async Task Nodes_that_are_known_are_asked_again_for_a_while()
    {
        Func<HttpContext, Task>[] answers = [AnswerAsync, RefuseAsync, DieAsync, AnswerAsync, RefuseAsync];
        var options = new AgentNetHttpClientOptions { Nodes = { await StartAsync(http => answers[_asked.Count - 1](http)) } };
        using var client = new AgentNetHttpClient(options);
        await client.GetTaskAsync("x");
        (await client.AskAsync<string>("greet")).ShouldBe("Hello!");

        options.RetryFor = TimeSpan.Zero;
        var refused = await Should.ThrowAsync<AgentNetHttpException>(() => client.AskAsync<string>("greet"));
        (refused.Code, refused.IsTransient, _asked.Count).ShouldBe(("coordinator-unavailable", true, 5));

        static Task RefuseAsync(HttpContext http)
        {
            http.Response.StatusCode = StatusCodes.Status503ServiceUnavailable;
            return http.Response.WriteAsync("""{ "code": "coordinator-unavailable", "detail": "Try again." }""");
        }
    }

    /// <summary>The system still accepts connections for a process that was stopped by SIGSTOP.</summary>
    [Fact]
    public async Task A_frozen_node_is_given_up()
    {
        using var frozen = new TcpListener(IPAddress.Loopback, 0);
        frozen.Start();
        var options = new AgentNetHttpClientOptions { Nodes = { new Uri($"http://{frozen.LocalEndpoint}") }, HealthCheckAfter = TimeSpan.FromMilliseconds(100) };
        using var client = new AgentNetHttpClient(options);

        var failure = await Should.ThrowAsync<AgentNetHttpException>(() => client.GetTaskAsync("x"));

        (failure.Code, failure.TaskId, failure.IsTransient).ShouldBe(("no-node", "x", true));
    }

    [Fact]
    public async Task A_node_that_takes_its_time_is_waited_for()
    {
        var asked = new TaskCompletionSource();
        var node = await StartAsync(async http =>
        {
            await asked.Task;
            await AnswerAsync(http);
        });
        _nodes[0].MapGet("/health/live", asked.SetResult);
        using var client = new AgentNetHttpClient(new AgentNetHttpClientOptions { Nodes = { node }, HealthCheckAfter = TimeSpan.FromSeconds(1) });

        (await client.GetTaskAsync("x")).IsCompleted.ShouldBeTrue();
    }

    [Fact]
    public async Task A_slow_node_can_refuse_an_input_that_is_too_large()
    {
        await using var node = await SlowRefusingNode.StartAsync();
        using var client = new AgentNetHttpClient(node.Urls.First());

        var refused = await Should.ThrowAsync<AgentNetHttpException>(() => client.AskAsync<string>("greet", SlowRefusingNode.LargeText));

        refused.Code.ShouldBe("payload-too-large");
    }

    [Fact]
    public async Task Another_server_is_not_taken_for_a_node()
    {
        using var client = new AgentNetHttpClient($"{await StartAsync(http => http.Response.WriteAsync("<html>"))}");
        (await Should.ThrowAsync<AgentNetHttpException>(() => client.GetTaskAsync("x"))).Message.ShouldContain("but it is not a node");
    }

    private static Task AnswerAsync(HttpContext http) => http.Response.WriteAsync(Ended);

    private static Task DieAsync(HttpContext http)
    {
        http.Abort();
        return Task.CompletedTask;
    }

    private async Task<Uri> StartAsync(Func<HttpContext, Task> answerAsync)
    {
        var node = WebApplication.CreateSlimBuilder(["--urls", "http://127.0.0.1:0", "--Logging:LogLevel:Default", "None"]).Build();
        node.Map("/v1/{**path}", async http =>
        {
            using var body = new StreamReader(http.Request.Body);
            _asked.Add(await body.ReadToEndAsync());
            await answerAsync(http);
        });
        await node.StartAsync();
        _nodes.Add(node);
        return new Uri(node.Urls.First());
    }

    /// <summary>Throws what SocketsHttpHandler does when it asks a closed socket for the address of its peer.</summary>
    private sealed class FailsToConnectOnce() : DelegatingHandler(new SocketsHttpHandler())
    {
        private int _requests;

        protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            ++_requests == 1 ? throw new SocketException((int)SocketError.NotConnected) : await base.SendAsync(request, cancellationToken);
    }
}
