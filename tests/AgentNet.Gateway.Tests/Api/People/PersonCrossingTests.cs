using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.People;

public sealed partial class PersonCrossingTests(DeskNode node) : IClassFixture<DeskNode>
{
    [Fact]
    [NotUnder(Profile.Tenant | Profile.Tight, "Its operator must see the stored ids, for longer than ended tasks are kept.")]
    public async Task No_route_shows_or_changes_anything_of_another_person()
    {
        var (alice, bob) = (await node.CreateTokenAsync("alice"), await node.CreateTokenAsync("bob"));
        await node.PostAsync(alice, "/v1/tasks?wait=60s", new { id = "said", capability = "help", input = "a secret", agent = "desk@secret-thread" });
        await node.PostAsync(alice, "/v1/tasks", new { id = "confirms", capability = "help", input = "confirm" });
        await node.PostAsync("backend", "/v1/tasks", new { id = "refunds", capability = "help", input = "refund", person = "alice" });
        await Wait.UntilAsync(() => node.GetAsync("admin", "/v1/inbox"), open => open.AsArray().Count == 2);
        var before = await DescribeAsync();
        var tasks = (await node.GetAsync("admin", "/v1/tasks?person=alice"))["tasks"]!.AsArray().Select(task => $"{task!["id"]}").ToList();
        var conversation = $"{(await node.GetAsync("admin", "/v1/conversations"))[0]!["id"]}";
        var routes = node.Services.GetServices<EndpointDataSource>().SelectMany(source => source.Endpoints).OfType<RouteEndpoint>()
            .SelectMany(one => one.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods ?? [], (one, method) => (method, one.RoutePattern.RawText!))
            .Where(route => route.Item2 != "/v1/events").ToList();
        (tasks.Count, routes.Count > 100).ShouldBe((5, true));

        foreach (var id in (string[])[.. tasks, "said", "confirms", conversation])
        {
            var (inPath, answers) = (Uri.EscapeDataString(id), new List<string>());
            object[] bodies =
            [
                new { answer = "yes" }, new { person = "alice" }, new { person = "alice", agent = "desk" },
                new { capability = "help", input = new JsonObject { ["$from"] = id } },
                new { message = new { messageId = "m", role = "ROLE_USER", taskId = id, parts = new[] { new { text = "yes" } } } },
            ];
            foreach (var (method, pattern) in routes)
            {
                var path = Parameter().Replace(pattern.Replace("/a2a/agents/{agent}", "/a2a/agents/desk"), inPath);
                foreach (var body in method == "GET" ? [null] : (object?[])bodies) answers.Add(await SendAsync(method, path, body));
            }

            foreach (var filter in (string[])["parent", "run", "batch", "agent", "person"]) answers.Add(await SendAsync("GET", $"/v1/tasks?{filter}={inPath}"));
            foreach (var method in (string[])["GetTask", "CancelTask", "SubscribeToTask", "ListTasks"])
                answers.Add(await SendAsync("POST", "/a2a", new { jsonrpc = "2.0", id = 1, method, @params = new { id } }));
            answers.Add(await node.CallToolAsync(bob, "get_tasks", new { id }));
            answers.Add(await node.CallToolAsync(bob, "get_tasks", new { }));
            answers.Select(answer => answer.Replace(id, "")).ShouldAllBe(answer => !answer.Contains("secret") && !answer.Contains("\"alice\""));
        }

        (await DescribeAsync()).ShouldBe(before);
        (await node.GetAsync("admin", "/v1/tasks?person=bob"))["tasks"]!.AsArray().ShouldBeEmpty();
        await node.PostAsync("backend", "/v1/tasks", new { id = "last", capability = "help", input = "hi", person = "bob" });
        (await ReadOldestEventAsync(bob)).ShouldContain("\"last\"");

        async Task<string> SendAsync(string method, string path, object? body = null)
        {
            var answer = await DeskNode.SendAsync(node.Url, bob, method, path, body);
            (answer.Status is 401 or 429 or >= 500).ShouldBeFalse($"{method} {path}: {answer}");
            return answer.Body;
        }
    }

    private async Task<string> DescribeAsync()
    {
        var tasks = (await node.GetAsync("admin", "/v1/tasks"))["tasks"]!.AsArray().Select(task => $"{task!["id"]} {task["finishedAt"]} {task["priority"]}");
        return $"{string.Join('\n', tasks)} {await node.GetAsync("admin", "/v1/inbox")} {await node.GetAsync("admin", "/v1/conversations")}";
    }

    private async Task<string> ReadOldestEventAsync(string token)
    {
        using var http = new HttpClient { DefaultRequestHeaders = { Authorization = new("Bearer", token) } };
        using var stream = new StreamReader(await http.GetStreamAsync($"{node.Url}/v1/events?after=0"));
        var data = "";
        while (!data.StartsWith("data:", StringComparison.Ordinal)) data = (await stream.ReadLineAsync())!;
        return data;
    }

    [GeneratedRegex(@"\{[^}]+\}")]
    private static partial Regex Parameter();
}
