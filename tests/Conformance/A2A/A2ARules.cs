using System.Net.ServerSentEvents;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Conformance.A2A;

/// <summary>Checks the requirements of A2A 1.0 for servers over HTTP.</summary>
internal static partial class A2ARules
{
    public static async Task CheckAsync(TestNode node, Report report)
    {
        using var http = new HttpClient { BaseAddress = new Uri(node.Url) };

        await CheckAsync("the card has all that is required, and nothing that is null", async () =>
        {
            var card = JsonNode.Parse(await http.GetStringAsync("/.well-known/agent-card.json"))!.AsObject();
            foreach (var field in new[] { "name", "description", "version", "supportedInterfaces", "capabilities", "defaultInputModes", "defaultOutputModes", "skills" })
                Expect(true, card.ContainsKey(field), field);
            Expect(false, card.ToJsonString().Contains("null", StringComparison.Ordinal));
            Expect("JSONRPC 1.0, HTTP+JSON 1.0", string.Join(", ", card["supportedInterfaces"]!.AsArray().Select(one => $"{one!["protocolBinding"]} {one["protocolVersion"]}")));
        });
        await CheckAsync("the card says how long it is good for, and is not sent again unchanged", async () =>
        {
            using var first = await http.GetAsync("/.well-known/agent-card.json");
            Expect(true, first.Headers.CacheControl?.MaxAge > TimeSpan.Zero);
            using var again = new HttpRequestMessage(HttpMethod.Get, "/.well-known/agent-card.json") { Headers = { IfNoneMatch = { first.Headers.ETag! } } };
            using var second = await http.SendAsync(again);
            Expect(304, (int)second.StatusCode);
        });
        await CheckAsync("each skill of the network is in the card of an agent, too", async () =>
        {
            var agent = JsonNode.Parse(await http.GetStringAsync("/a2a/agents/greeter/.well-known/agent-card.json"))!;
            Expect("greet", string.Join(", ", agent["skills"]!.AsArray().Select(skill => skill!["id"])));
        });
        await CheckAsync("an unknown version is refused", () => ExpectErrorAsync(-32009, "VERSION_NOT_SUPPORTED", """{ "jsonrpc": "2.0", "id": 1, "method": "ListTasks" }""", version: "2.0"));
        await CheckAsync("what is not JSON is refused", () => ExpectErrorAsync(-32700, null, "{"));
        await CheckAsync("what is not JSON-RPC is refused", () => ExpectErrorAsync(-32600, null, """{ "id": 1, "method": "GetTask" }"""));
        await CheckAsync("an unknown method is refused", () => ExpectErrorAsync(-32601, null, """{ "jsonrpc": "2.0", "id": 1, "method": "EatTask" }"""));
        await CheckAsync("wrong parameters are refused", () => ExpectErrorAsync(-32602, null, """{ "jsonrpc": "2.0", "id": 1, "method": "ListTasks", "params": { "pageSize": 101 } }"""));
        await CheckAsync("an unknown task is not found", () => ExpectErrorAsync(-32001, "TASK_NOT_FOUND", """{ "jsonrpc": "2.0", "id": 1, "method": "GetTask", "params": { "id": "nobody" } }"""));
        await CheckAsync("over HTTP an error has its status, name and reason", async () =>
        {
            using var answer = await http.GetAsync("/a2a/tasks/nobody");
            Expect(404, (int)answer.StatusCode);
            var error = JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["error"]!;
            Expect("404 NOT_FOUND TASK_NOT_FOUND", $"{error["code"]} {error["status"]} {error["details"]![0]!["reason"]}");
        });
        await CheckAsync("sending waits for the end, unless the client does not want to", async () =>
        {
            Expect("TASK_STATE_COMPLETED", $"{(await SendAsync("sleep", "0.5"))["status"]!["state"]}");
            var running = await SendAsync("sleep", "3600", wait: false);
            Expect(true, $"{running["status"]!["state"]}" is "TASK_STATE_SUBMITTED" or "TASK_STATE_WORKING");
            await CancelAsync($"{running["id"]}");
        });
        await CheckAsync("times are UTC to the millisecond", async () =>
            Expect(true, Time().IsMatch($"{(await SendAsync("greet", "Ada"))["status"]!["timestamp"]}")));
        await CheckAsync("the same message is the same task", async () =>
            Expect($"{(await SendAsync("greet", "Ada", id: "once"))["id"]}", $"{(await SendAsync("greet", "Ada", id: "once"))["id"]}"));
        await CheckAsync("a list has results only when asked, and always says where the next page begins", async () =>
        {
            await SendAsync("greet", "Ada");
            var list = JsonNode.Parse(await http.GetStringAsync("/a2a/tasks?pageSize=1&status=TASK_STATE_COMPLETED"))!;
            Expect(false, list["tasks"]![0]!.AsObject().ContainsKey("artifacts"));
            Expect(true, $"{list["nextPageToken"]}" != "" && list["totalSize"]!.GetValue<int>() > 1);
            list = JsonNode.Parse(await http.GetStringAsync("/a2a/tasks?pageSize=100&includeArtifacts=true&status=TASK_STATE_COMPLETED"))!;
            Expect(true, list["tasks"]![0]!.AsObject().ContainsKey("artifacts"));
            Expect("", $"{list["nextPageToken"]}");
        });
        await CheckAsync("the task whose status changed last comes first in a list", async () =>
        {
            var early = $"{(await SendAsync("sleep", "1", wait: false))["id"]}";
            await SendAsync("greet", "Ada");
            await http.GetAsync($"/v1/tasks/{early}?wait=true");

            var all = JsonNode.Parse(await http.GetStringAsync("/a2a/tasks?pageSize=100"))!["tasks"]!.AsArray();
            var times = all.Select(task => $"{task!["status"]!["timestamp"]}").ToList();
            Expect(string.Join(' ', times.OrderDescending(StringComparer.Ordinal)), string.Join(' ', times));

            var page = JsonNode.Parse(await http.GetStringAsync("/a2a/tasks?pageSize=1"))!;
            Expect($"{all[0]!["id"]}", $"{page["tasks"]![0]!["id"]}");
            page = JsonNode.Parse(await http.GetStringAsync($"/a2a/tasks?pageSize=1&pageToken={page["nextPageToken"]}"))!;
            Expect($"{all[1]!["id"]}", $"{page["tasks"]![0]!["id"]}");
        });
        await CheckAsync("a subscription has only the members of the standard, which the client for Python insists on", async () =>
        {
            var id = await BeginAsync();
            using var request = new HttpRequestMessage(HttpMethod.Post, $"/a2a/tasks/{id}/pushNotificationConfigs")
            {
                Content = new StringContent("""{ "url": "http://127.0.0.1:9/hook", "token": "mine" }""", Encoding.UTF8, "application/json"),
                Headers = { { "User-Agent", "python-httpx/0.28.1" } },
            };
            using var answer = await http.SendAsync(request);
            var members = JsonNode.Parse(await answer.Content.ReadAsStringAsync())!.AsObject().Select(member => member.Key).Order();
            Expect("id taskId token url", string.Join(' ', members));
            await CancelAsync(id);
        });
        await CheckAsync("all who watch a task see the same", async () =>
        {
            var id = await BeginAsync();
            using var one = await SubscribeAsync(HttpMethod.Post, id);
            using var other = await SubscribeAsync(HttpMethod.Get, id);
            await CancelAsync(id);
            var seen = await ReadAsync(one);
            Expect(true, JsonNode.Parse(seen[0].Data)!["task"] is not null);
            Expect(seen[^1].Data, (await ReadAsync(other))[^1].Data);
            Expect("TASK_STATE_CANCELED", $"{JsonNode.Parse(seen[^1].Data)!["statusUpdate"]!["status"]!["state"]}");
        });

        await CheckAsync("a stream goes on after the last event that was seen", async () =>
        {
            var id = await BeginAsync();
            await using var events = SseParser.Create(await http.GetStreamAsync($"/v1/events?task={id}&after=0")).EnumerateAsync().GetAsyncEnumerator();
            await events.MoveNextAsync();
            using var resumed = await SubscribeAsync(HttpMethod.Post, id, events.Current.EventId);
            await CancelAsync(id);
            var seen = await ReadAsync(resumed);
            Expect(true, seen.TrueForAll(item => JsonNode.Parse(item.Data)!["task"] is null));
            Expect("TASK_STATE_CANCELED", $"{JsonNode.Parse(seen[^1].Data)!["statusUpdate"]!["status"]!["state"]}");
        });

        Task CheckAsync(string rule, Func<Task> check) => report.CheckAsync($"A2A: {rule}", check);

        // The task runs until it is cancelled, so a slow machine cannot miss it.
        async Task<string> BeginAsync() => $"{(await SendAsync("sleep", "3600", wait: false))["id"]}";

        Task CancelAsync(string id) => http.PostAsync($"/a2a/tasks/{id}:cancel", null);

        async Task<JsonNode> SendAsync(string skill, string text, bool wait = true, string? id = null)
        {
            var request = new JsonObject
            {
                ["message"] = new JsonObject
                {
                    ["messageId"] = id ?? $"{Guid.NewGuid()}",
                    ["role"] = "ROLE_USER",
                    ["parts"] = new JsonArray(new JsonObject { ["text"] = text }),
                    ["metadata"] = new JsonObject { ["skillId"] = skill },
                },
                ["configuration"] = new JsonObject { ["returnImmediately"] = !wait },
            };
            using var answer = await http.PostAsync("/a2a/message:send", new StringContent(request.ToJsonString(), Encoding.UTF8, "application/json"));
            return JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["task"]!;
        }

        async Task<HttpResponseMessage> SubscribeAsync(HttpMethod method, string id, string? lastSeen = null)
        {
            using var request = new HttpRequestMessage(method, $"/a2a/tasks/{id}:subscribe") { Headers = { { "Last-Event-ID", lastSeen } } };
            return await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
        }

        static async Task<List<SseItem<string>>> ReadAsync(HttpResponseMessage answer)
        {
            var items = new List<SseItem<string>>();
            await foreach (var item in SseParser.Create(await answer.Content.ReadAsStreamAsync()).EnumerateAsync()) items.Add(item);
            return items;
        }

        async Task ExpectErrorAsync(int code, string? reason, string request, string version = "1.0")
        {
            using var message = new HttpRequestMessage(HttpMethod.Post, "/a2a") { Content = new StringContent(request, Encoding.UTF8, "application/json"), Headers = { { "A2A-Version", version } } };
            using var answer = await http.SendAsync(message);
            var error = JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["error"]!;
            Expect(code, error["code"]!.GetValue<int>());
            if (reason is not null) Expect(reason, $"{error["data"]![0]!["reason"]}");
        }
    }

    private static void Expect<T>(T expected, T actual, string what = "")
    {
        if (!EqualityComparer<T>.Default.Equals(expected, actual)) throw new InvalidOperationException($"{what} expected {expected}, and got {actual}".Trim());
    }

    [GeneratedRegex(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$")]
    private static partial Regex Time();
}
