using System.Net;
using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Text.Json.Nodes;

namespace AgentNet.Gateway.Tests.Workers;

/// <summary>Workers fetch their tasks by HTTP.</summary>
[Collection(nameof(GatewayNode))]
[NotUnder(Profile.SecondTenant, "Workers belong to the whole network.")]
[Trait("Suite", "Smoke")]
public sealed class WorkerTests(GatewayNode node)
{
    [Fact]
    public async Task A_worker_needs_two_requests()
    {
        var work = FetchAsync("capability=yell");
        await WaitUntilKnownAsync("yell");
        var task = node.PostAsync("/v1/tasks?wait=true", new { capability = "yell", input = "hello", labels = new { mood = "good" } });

        (await work)["input"]!.ToString().ShouldBe("hello");
        (await work)["labels"]![0]!.ToString().ShouldBe("mood=good");
        await SayAsync(await work, "complete", "HELLO");

        (await task)["result"]!.ToString().ShouldBe("HELLO");
        (await task)["agentId"]!.ToString().ShouldBe("yell-1");

        // A worker that missed the answer repeats its request.
        await SayAsync(await work, "complete", "HELLO");
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task It_is_an_agent_like_any_other()
    {
        await IntroduceAsync("doubler-1", "double");

        (await node.PostAsync("/v1/tasks", new { capability = "double", input = "two" }))["code"]!.ToString().ShouldBe("schema-violation");
        (await node.GetAsync("/v1/agents/doubler-1"))["capabilities"]![0]!["description"]!.ToString().ShouldBe("It doubles.");
        var answer = node.PostAsync("/v1/messages", new { agent = "doubler", type = "double", content = 4 });
        await SayAsync(await FetchAsync("agent=doubler-1"), "complete", 8);
        (await answer).ToJsonString().ShouldContain("8");

        await node.PostAsync("/v1/agents/doubler-1/pause", new { });
        var id = (await node.PostAsync("/v1/tasks", new { capability = "double", input = 1 }))["id"];
        (await node.Http.GetAsync("/v1/work?agent=doubler-1&wait=1")).StatusCode.ShouldBe(HttpStatusCode.NoContent);
        await node.PostAsync("/v1/agents/doubler-1/resume", new { });
        var work = await FetchAsync("agent=doubler-1");
        await SayAsync(work, "progress", new { fraction = 0.5, message = "half", part = 1, partNumber = 0 });
        (await node.GetAsync($"/v1/tasks/{id}"))["progress"]!["message"]!.ToString().ShouldBe("half");
        await SayAsync(work, "fail", new { message = "I cannot count.", code = "no-idea", permanent = true });
        (await node.GetAsync($"/v1/tasks/{id}?wait=true"))["problem"]!["code"]!.ToString().ShouldBe("no-idea");
    }

    [Fact]
    public async Task A_worker_says_how_long_it_may_be_away()
    {
        var worker = new { id = "sailor-1", awayFor = "1d12h", capabilities = new[] { new { name = "sail" } } };
        (await node.PostAsync("/v1/agents", worker))["awayForMs"]!.GetValue<long>().ShouldBe(36 * 60 * 60 * 1000);

        (await node.PostAsync("/v1/agents", worker with { awayFor = "24" }))["detail"]!.ToString().ShouldContain("Write a duration with its unit");
        (await node.PostAsync("/v1/agents", worker with { awayFor = "31d" }))["detail"]!.ToString().ShouldContain("Use up to 30 days");
    }

    [Fact]
    public async Task A_worker_that_has_left_can_register_again()
    {
        await IntroduceAsync("guest-1", "visit");

        (await node.Http.DeleteAsync("/v1/agents/guest-1")).StatusCode.ShouldBe(HttpStatusCode.NoContent);
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Get, "/v1/work?agent=guest-1"))).ShouldBe("404 unknown-agent");
        await Wait.UntilAsync(() => node.GetAsync("/v1/agents?capability=visit"), found => found["agents"]!.AsArray().Count == 0);

        await IntroduceAsync("guest-1", "visit");
        var task = node.PostAsync("/v1/tasks?wait=true", new { capability = "visit", input = 1 });
        await SayAsync(await FetchAsync("agent=guest-1"), "complete", 1);
        (await task)["state"]!.ToString().ShouldBe("completed");
    }

    [Fact]
    public async Task A_result_that_does_not_match_fails_the_task_and_one_after_a_cancellation_is_refused()
    {
        await IntroduceAsync("halver-1", "halve");

        var id = (await node.PostAsync("/v1/tasks", new { capability = "halve", input = 4 }))["id"];
        (await TrySayAsync(await FetchAsync("agent=halver-1"), "complete", "two")).ShouldBe("422 schema-violation");
        (await node.GetAsync($"/v1/tasks/{id}?wait=true"))["problem"]!["code"]!.ToString().ShouldBe("schema-violation");

        id = (await node.PostAsync("/v1/tasks", new { capability = "halve", input = 4 }))["id"];
        var work = await FetchAsync("agent=halver-1");
        await node.PostAsync($"/v1/tasks/{id}/cancel", new { });
        (await TrySayAsync(work, "renew", new { })).ShouldBe("409 attempt-lost");
        (await TrySayAsync(work, "complete", 2)).ShouldBe("409 attempt-lost");
    }

    [Fact]
    public async Task A_worker_may_decline()
    {
        await IntroduceAsync("picky-1", "pick");
        var id = (await node.PostAsync("/v1/tasks", new { capability = "pick", input = 4 }))["id"];
        var work = await FetchAsync("agent=picky-1");

        (await TrySayAsync(work, "decline", new { })).ShouldBe("422 invalid-request");
        await SayAsync(work, "decline", new { reason = "I do not like fours." });

        (await node.GetAsync($"/v1/tasks/{id}?wait=true"))["problem"]!["message"]!.ToString().ShouldEndWith("I do not like fours.");
    }

    [Fact]
    public async Task A_task_sleeps_and_continues_with_another_worker_that_remembers_the_same()
    {
        await IntroduceAsync("napper-1", "nap");
        var id = (await node.PostAsync("/v1/tasks", new { capability = "nap", input = 4, maxRetries = 0 }))["id"];
        var work = await FetchAsync("agent=napper-1");
        await SayAsync(work, "sleep", new { @for = "0s", memory = new { step = 1 }, reason = "I am tired." });

        // A worker that missed the answer repeats its request.
        await SayAsync(work, "sleep", new { @for = "0s", memory = new { step = 1 }, reason = "I am tired." });
        (await node.Http.DeleteAsync("/v1/agents/napper-1")).EnsureSuccessStatusCode();
        await IntroduceAsync("napper-2", "nap");
        work = await FetchAsync("agent=napper-2");

        (work["memory"]!["step"]!.GetValue<int>(), work["signals"]).ShouldBe((1, null));
        (await node.GetAsync($"/v1/tasks/{id}"))["attempts"]![0]!["problem"]!["message"]!.ToString().ShouldBe("I am tired.");
        await SayAsync(work, "complete", 8);
        (await node.GetAsync($"/v1/tasks/{id}?wait=true"))["failures"]!.GetValue<int>().ShouldBe(0);
    }

    [Fact]
    public async Task A_signal_wakes_a_task_and_stays_the_same_when_the_task_is_retried()
    {
        await IntroduceAsync("packer-1", "pack");
        var id = (await node.PostAsync("/v1/tasks", new { capability = "pack", input = 4, retryBaseMs = 1 }))["id"];
        await SayAsync(await FetchAsync("agent=packer-1"), "sleep", new { signals = new[] { "paid/1", "cancelled/1" }, memory = "half" });
        (await node.GetAsync($"/v1/tasks/{id}"))["awaitedSignals"]!.AsArray().Count.ShouldBe(2);

        await node.PostAsync("/v1/signals/cancelled/1", new { by = "Ada" });
        var work = await FetchAsync("agent=packer-1");
        await node.PostAsync("/v1/signals/paid/1", new { amount = 80 });
        await SayAsync(work, "fail", new { message = "The box is broken." });
        var again = await FetchAsync("agent=packer-1");

        again["signals"]!.ToJsonString().ShouldBe("""{"cancelled/1":{"by":"Ada"}}""");
        again["signals"]!.ToJsonString().ShouldBe(work["signals"]!.ToJsonString());
        again["memory"]!.ToString().ShouldBe("half");
        await SayAsync(again, "complete", 1);
        (await node.GetAsync("/v1/signals?pageSize=1000"))["signals"]!.AsArray().ShouldContain(signal => signal!["signal"]!.ToString() == "paid/1");
    }

    [Fact]
    public async Task A_signal_with_a_long_key_arrives_under_that_key()
    {
        var key = new string('k', 3000);
        await IntroduceAsync("reader-1", "read-mail");
        await node.PostAsync("/v1/tasks", new { capability = "read-mail", input = 1 });
        await SayAsync(await FetchAsync("agent=reader-1"), "sleep", new { signals = new[] { $"mail/{key}" } });
        await node.PostAsync($"/v1/signals/mail/{key}", "Hello");

        var work = await FetchAsync("agent=reader-1");
        $"{work["signals"]![$"mail/{key}"]}".ShouldBe("Hello");
        await SayAsync(work, "complete", 1);
    }

    [Fact]
    public async Task A_task_can_wait_for_all_of_its_signals_and_gets_those_that_came_in_time()
    {
        await IntroduceAsync("judge-1", "judge");
        var id = (await node.PostAsync("/v1/tasks", new { capability = "judge", input = 1 }))["id"];
        await SayAsync(await FetchAsync("agent=judge-1"), "sleep", new { signals = new[] { "plea/1", "proof/1" }, all = true });
        await node.PostAsync("/v1/signals/plea/1", "guilty");

        // The first signal is not enough.
        (await node.Http.GetAsync("/v1/work?agent=judge-1&wait=1")).StatusCode.ShouldBe(HttpStatusCode.NoContent);
        await node.PostAsync("/v1/signals/proof/1", "a glove");
        var work = await FetchAsync("agent=judge-1");
        work["signals"]!.ToJsonString().ShouldBe("""{"plea/1":"guilty","proof/1":"a glove"}""");

        await SayAsync(work, "sleep", new { signals = new[] { "appeal/1" }, @for = "0s" });
        work = await FetchAsync("agent=judge-1");
        work["signals"]!.ToJsonString().ShouldBe("{}");
        await SayAsync(work, "complete", 1);
        (await node.GetAsync($"/v1/tasks/{id}?wait=true"))["state"]!.ToString().ShouldBe("completed");
    }

    [Theory]
    [InlineData("{}", "invalid-request")]
    [InlineData("""{ "for": "3" }""", "invalid-request")]
    [InlineData("""{ "for": "-3d" }""", "invalid-request")]
    [InlineData("""{ "for": "3d", "until": "2030-01-01" }""", "invalid-request")]
    [InlineData("""{ "for": "3d", "all": true }""", "invalid-request")]
    [InlineData("""{ "signals": [] }""", "invalid-request")]
    [InlineData("""{ "signals": ["payment"] }""", "invalid-request")]
    [InlineData("""{ "signals": ["payment/1", "payment/1"] }""", "invalid-request")]
    [InlineData("""{ "signals": ["payment/"] }""", "invalid-id")]
    [InlineData("""{ "seconds": 3 }""", "invalid-json")]
    public async Task Wrong_requests_to_sleep_are_refused(string body, string code)
    {
        using var answer = await node.Http.PostAsync("/v1/work/nobody-1:task:1:1/sleep", new StringContent(body, new System.Net.Http.Headers.MediaTypeHeaderValue("application/json")));

        JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["code"]!.ToString().ShouldBe(code);
    }

    [Fact]
    public async Task Tasks_arrive_over_a_WebSocket_and_survive_a_lost_connection()
    {
        await IntroduceAsync("tripler-1", "triple");
        var id = (await node.PostAsync("/v1/tasks", new { capability = "triple", input = 2 }))["id"];
        string token;
        using (var first = await ConnectAsync("tripler-1"))
        {
            token = (await HearAsync(first))["work"]!["token"]!.ToString();
            first.Abort();
        }

        using var second = await ConnectAsync("tripler-1");
        await SayAsync(second, new { @do = "renew", token });
        (await HearAsync(second))["done"]!.ToString().ShouldBe("renew");
        await SayAsync(second, new { @do = "sing", token });
        (await HearAsync(second))["problem"]!["code"]!.ToString().ShouldBe("invalid-request");
        await SayAsync(second, new { @do = "sleep", token, body = new { @for = "0s", memory = "half" } });
        JsonNode[] heard = [await HearAsync(second), await HearAsync(second)];
        heard.ShouldContain(message => $"{message["done"]}" == "sleep");
        var work = heard.Select(message => message["work"]).OfType<JsonNode>().Single();
        work["memory"]!.ToString().ShouldBe("half");
        await SayAsync(second, new { @do = "complete", token = work["token"], body = 6 });
        (await HearAsync(second))["done"]!.ToString().ShouldBe("complete");
        await second.CloseAsync(WebSocketCloseStatus.NormalClosure, "", default);

        (await node.GetAsync($"/v1/tasks/{id}?wait=true"))["result"]!.GetValue<int>().ShouldBe(6);
    }

    [Theory]
    [InlineData("", "400 invalid-query")]
    [InlineData("agent=nobody-1", "404 unknown-agent")]
    [InlineData("agent=nobody&capability=yell", "422 invalid-request")]
    [InlineData("agent=tester-9&capability=yell", "409 agent-taken")]
    [InlineData("capability=yell&wait=soon", "400 invalid-query")]
    public async Task Wrong_requests_for_work_are_refused(string query, string refusal) =>
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Get, $"/v1/work?{query}"))).ShouldBe(refusal);

    [Theory]
    [InlineData("""{ "id": "a-1" }""", "422 invalid-request")]
    [InlineData("""{ "id": "a-1", "capabilities": [{ "name": "say it" }] }""", "422 invalid-request")]
    [InlineData("""{ "id": "a-1", "capabilities": [{ "name": "say", "inputSchema": { "type": "strin" } }] }""", "422 invalid-request")]
    [InlineData("""{ "id": "a-1", "capabilities": [{ "name": "say" }], "maxConcurrency": 0 }""", "422 invalid-request")]
    [InlineData("""{ "id": "a-1", "skills": [] }""", "400 invalid-json")]
    public async Task Wrong_registrations_are_refused(string body, string refusal)
    {
        var request = new HttpRequestMessage(HttpMethod.Post, "/v1/agents") { Content = new StringContent(body, new System.Net.Http.Headers.MediaTypeHeaderValue("application/json")) };

        (await node.RefusalOfAsync(request)).ShouldBe(refusal);
    }

    [Fact]
    public async Task A_page_of_another_site_gets_no_work()
    {
        var request = new HttpRequestMessage(HttpMethod.Get, "/v1/work?capability=yell") { Headers = { { "Sec-Fetch-Site", "cross-site" } } };

        (await node.RefusalOfAsync(request)).ShouldBe("403 origin-refused");
    }

    private async Task IntroduceAsync(string id, string capability)
    {
        var schema = new { type = "integer" };
        var worker = new { id, capabilities = new[] { new { name = capability, description = "It doubles.", inputSchema = schema, outputSchema = schema } } };
        (await node.Http.PostAsJsonAsync("/v1/agents", worker)).EnsureSuccessStatusCode();
    }

    /// <summary>The registration reaches the registry a moment later.</summary>
    private async Task WaitUntilKnownAsync(string capability)
    {
        await Wait.UntilAsync(() => node.GetAsync($"/v1/agents?capability={capability}"), found => found["agents"]!.AsArray().Count > 0);
    }

    private Task<JsonNode> FetchAsync(string query) => node.GetAsync($"/v1/work?{query}&wait=60s");

    private async Task SayAsync(JsonNode work, string verb, object body) => (await TrySayAsync(work, verb, body)).ShouldBe("204");

    private async Task<string> TrySayAsync(JsonNode work, string verb, object body)
    {
        using var answer = await node.Http.PostAsJsonAsync($"/v1/work/{work["token"]}/{verb}", body);
        var text = await answer.Content.ReadAsStringAsync();
        return text == "" ? $"{(int)answer.StatusCode}" : $"{(int)answer.StatusCode} {JsonNode.Parse(text)!["code"]}";
    }

    private async Task<ClientWebSocket> ConnectAsync(string id)
    {
        var socket = new ClientWebSocket();
        await socket.ConnectAsync(new Uri($"{node.Url.Replace("http", "ws")}/v1/agents/{id}/connect"), default);
        return socket;
    }

    private static async Task SayAsync(ClientWebSocket socket, object message) =>
        await socket.SendAsync(System.Text.Json.JsonSerializer.SerializeToUtf8Bytes(message), WebSocketMessageType.Text, endOfMessage: true, default);

    private static async Task<JsonNode> HearAsync(ClientWebSocket socket)
    {
        var buffer = new byte[10_000];
        var heard = await socket.ReceiveAsync(buffer.AsMemory(), default);
        return JsonNode.Parse(buffer.AsSpan(0, heard.Count))!;
    }
}
