using System.Net.Http.Json;
using System.Text.Json.Nodes;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Tasks;

/// <summary>Results of tasks in the inputs of others.</summary>
[Collection(nameof(GatewayNode))]
public sealed class ResultOfTests(GatewayNode node)
{
    [Fact]
    public async Task A_task_waits_for_the_results_in_its_input()
    {
        await node.PostAsync("/v1/batches", new
        {
            tasks = new object[]
            {
                new { id = "last", capability = "greet", input = From("person/people/0") },
                new { id = "person", capability = "ask-person", input = new { text = "Who is there?" } },
                new { id = "again", capability = "greet", input = new { name = From("last") } },
            },
        });
        (await node.GetAsync("/v1/tasks/last"))["dependencies"]!.ToJsonString().ShouldBe("""["person"]""");

        await node.PostAsync("/v1/inbox/person", new { answer = "Ada" });

        (await EndOfAsync("last")).ShouldStartWith("template-unresolved: The result of task 'person' has no '/people/0'");
        (await EndOfAsync("again")).ShouldStartWith("dependency-failed");
    }

    [Fact]
    public async Task Parts_of_results_fit_into_any_place_however_large_they_are()
    {
        var name = new string('a', 100_000);
        await node.PostAsync("/v1/tasks", new { id = "long-greeting", capability = "greet", input = new { name } });
        var client = node.Services.GetRequiredService<TaskClient>();

        var greeting = await client.RunAsync(new TaskRequest { Capability = "greet", Input = Payload.FromObject(new { name = new ResultOf("long-greeting") }) });
        var count = await client.RunAsync(new TaskRequest { Id = "two", Capability = "count", Input = Payload.FromObject(2) });
        var next = await client.RunAsync(new TaskRequest { Capability = "count", Input = Payload.FromObject(new ResultOf("two/1")) });

        (await client.ReadAsync<string>(greeting.Result)).ShouldBe($"Hello, Hello, {name}!!");
        (await client.ReadAsync<int[]>(next.Result)).ShouldBe(await client.ReadAsync<int[]>(count.Result));
    }

    [Fact]
    public async Task A_task_that_goes_on_after_a_failure_gets_null()
    {
        await node.PostAsync("/v1/tasks", new { id = "hopeless", capability = "fail" });

        await node.PostAsync("/v1/tasks", new { id = "hopeful", capability = "greet", input = new { name = From("hopeless/name") }, onDependencyFailure = "proceed" });

        (await EndOfAsync("hopeful")).ShouldStartWith("schema-violation");
    }

    [Theory]
    [InlineData("""{"name":{"$from":"nobody"}}""", "dependency-unknown")]
    [InlineData("""{"name":{"$from":"two words"}}""", "schema-violation")]
    [InlineData("""{"name":{"$from":"nobody/~x"}}""", "schema-violation")]
    [InlineData("""{"nmae":{"$from":"nobody"}}""", "schema-violation")]
    [InlineData("""{"name":{"$from":"nobody","or":"Ada"}}""", "schema-violation")]
    public async Task What_cannot_work_is_refused_at_once(string input, string code) =>
        (await node.PostAsync("/v1/tasks", new { capability = "greet", input = JsonNode.Parse(input) }))["code"]!.ToString().ShouldBe(code);

    [Theory]
    [InlineData("mail-address", """{"$from":"ada@example.com"}""", false, """{"$from":"ada@example.com"}""")]
    [InlineData("mail-link", """[{"$from":"https://example.com/~ada"},{"$from":""}]""", false, """[{"$from":"https://example.com/~ada"},{"$from":""}]""")]
    [InlineData("mail-both", """[{"$from":"a b"},{"$from":"sender"}]""", false, """[{"$from":"a b"},"Hello, Ada!"]""")]
    [InlineData("mail-literal", """{"$from":"sender"}""", true, """{"$from":"sender"}""")]
    public async Task What_cannot_be_a_reference_or_is_literal_stays_data(string capability, string input, bool literalInput, string received)
    {
        await node.PostAsync("/v1/tasks", new { id = "sender", capability = "greet", input = new { name = "Ada" } });
        var fetched = node.GetAsync($"/v1/work?capability={capability}&wait=60s");
        await Wait.UntilAsync(() => node.GetAsync($"/v1/agents?capability={capability}"), found => found["agents"]!.AsArray().Count > 0);

        (await node.PostAsync("/v1/tasks", new { capability, input = JsonNode.Parse(input), literalInput }))["code"].ShouldBeNull();

        (await fetched)["input"]!.ToJsonString().ShouldBe(received);
        (await node.Http.PostAsJsonAsync($"/v1/work/{(await fetched)["token"]}/complete", "ok")).EnsureSuccessStatusCode();
    }

    [Fact]
    public async Task Workers_get_results_like_every_agent()
    {
        await node.PostAsync("/v1/tasks", new { id = "for-worker", capability = "greet", input = new { name = "Ada" } });
        var fetched = node.GetAsync("/v1/work?capability=whisper&wait=60s");
        await Wait.UntilAsync(() => node.GetAsync("/v1/agents?capability=whisper"), found => found["agents"]!.AsArray().Count > 0);

        await node.PostAsync("/v1/tasks", new { id = "too-much", capability = "whisper", input = From("for-worker/text"), priority = 10 });
        await node.PostAsync("/v1/tasks", new { id = "enough", capability = "whisper", input = new[] { From("for-worker") } });

        (await fetched)["input"]!.ToJsonString().ShouldBe("""["Hello, Ada!"]""");
        (await EndOfAsync("too-much")).ShouldStartWith("template-unresolved");
        (await node.Http.PostAsJsonAsync($"/v1/work/{(await fetched)["token"]}/complete", "ok")).EnsureSuccessStatusCode();
    }

    private static Dictionary<string, string> From(string source) => new() { ["$from"] = source };

    private async Task<string> EndOfAsync(string task)
    {
        var problem = (await node.GetAsync($"/v1/tasks/{task}?wait=true"))["problem"]!;
        return $"{problem["code"]}: {problem["message"]}";
    }
}
