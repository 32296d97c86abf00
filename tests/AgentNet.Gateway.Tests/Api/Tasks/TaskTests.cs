using System.Net;
using System.Net.Http.Json;
using AgentNet.Messages;
using AgentNet.People;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Tasks;

[Collection(nameof(GatewayNode))]
[Trait("Suite", "Smoke")]
public sealed class TaskTests(GatewayNode node)
{
    [Fact]
    public async Task A_task_is_submitted_and_its_result_waited_for()
    {
        var task = await node.PostAsync("/v1/tasks?wait=true", new { capability = "greet", input = new { name = "Ada" } });

        task["state"]!.ToString().ShouldBe("completed");
        task["result"]!.ToString().ShouldBe("Hello, Ada!");
        (await node.Http.GetStringAsync(task["resultPath"]!.ToString())).ShouldBe("\"Hello, Ada!\"");
    }

    [Fact]
    public async Task A_repeated_request_is_the_same_task_and_other_content_is_refused()
    {
        var request = new { id = "once", capability = "greet", input = new { name = "Ada" } };

        (await node.PostAsync("/v1/tasks", request))["existing"]!.GetValue<bool>().ShouldBeFalse();
        (await node.PostAsync("/v1/tasks", request))["existing"]!.GetValue<bool>().ShouldBeTrue();
        (await node.PostAsync("/v1/tasks", new { id = "once", capability = "greet", input = new { name = "Bob" } }))["code"]!.ToString().ShouldBe("duplicate-id");
    }

    [Theory]
    [InlineData("""{ "capability": "great" }""", "422 unknown-capability")]
    [InlineData("""{ "capability": "greet", "input": { "name": 5 } }""", "422 schema-violation")]
    [InlineData("""{ "capability": "greet", "input": { "name": "Ada" }, "id": "a b" }""", "422 invalid-id")]
    [InlineData("""{ "capability": "greet", "input": { "name": "Ada" }, "dependencies": ["nobody"] }""", "422 dependency-unknown")]
    [InlineData("""{ "capability": "greet", "inptu": {} }""", "400 invalid-json")]
    [InlineData("""{ "capability": """, "400 invalid-json")]
    [InlineData("""{ "capability": "greet", "dependencies": [null] }""", "400 invalid-json")]
    [InlineData("""{ "capability": "greet", "requirements": { "tags": [null] } }""", "400 invalid-json")]
    public async Task A_wrong_request_is_refused_with_a_code(string body, string refusal)
    {
        var request = new HttpRequestMessage(HttpMethod.Post, "/v1/tasks") { Content = new StringContent(body, new System.Net.Http.Headers.MediaTypeHeaderValue("application/json")) };

        (await node.RefusalOfAsync(request)).ShouldBe(refusal);
    }

    [Fact]
    public async Task An_unknown_field_is_refused_with_the_fields_of_its_own_object()
    {
        var outer = await node.PostAsync("/v1/tasks", new { capability = "greet", tags = "eu" });
        var inner = await node.PostAsync("/v1/tasks", new { capability = "greet", budget = new { minutes = 1 } });
        var item = await node.PostAsync("/v1/batches", new { tasks = new[] { new { capability = "greet", tags = "eu" } } });

        $"{outer["detail"]}".ShouldMatch("The body has these fields: .*requirements");
        $"{inner["detail"]}".ShouldEndWith("'budget' has these fields: tokens, cost, timeMs, depth, askPerson.");
        $"{item["detail"]}".ShouldMatch(@"'tasks\[0\]' has these fields: .*requirements");
    }

    [Fact]
    public async Task A_failure_tells_its_reason()
    {
        var task = await node.PostAsync("/v1/tasks?wait=true", new { capability = "fail" });

        task["state"]!.ToString().ShouldBe("failed");
        task["problem"]!["code"]!.ToString().ShouldBe("broken");
        task["attempts"]!.AsArray().Count.ShouldBe(1);
    }

    [Fact]
    public async Task A_postponed_task_starts_again_and_keeps_its_retries()
    {
        var task = await node.PostAsync("/v1/tasks?wait=true", new { capability = "postpone", maxRetries = 0 });

        task["result"]!.ToString().ShouldBe("done");
        task["attempts"]![0]!["problem"]!["code"]!.ToString().ShouldBe("postponed");
    }

    [Fact]
    [NotUnder(Profile.Tenant, "It submits tasks for a tenant as the operator.")]
    public async Task A_task_says_for_which_limit_it_waits_and_one_too_many_is_refused()
    {
        await node.PostAsync("/v1/batches", new { tasks = new[] { new { id = "crowd~1", capability = "wait" }, new { id = "crowd~2", capability = "wait" } } });

        var waiting = await node.GetAsync("/v1/tasks/crowd~2");
        var refusal = await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Post, "/v1/tasks") { Content = JsonContent.Create(new { id = "crowd~3", capability = "wait" }) });
        foreach (var id in (string[])["crowd~1", "crowd~2"]) await node.PostAsync($"/v1/tasks/{id}/cancel", new { });

        waiting["waitsFor"]!.ToString().ShouldBe("Tenant 'crowd' has reached its limit of running tasks, 1. To allow more, raise AgentNet:Tenants:crowd:MaxRunning.");
        refusal.ShouldBe("429 tenant-full");
    }

    [Fact]
    public async Task The_next_agent_is_asked_when_one_declines()
    {
        foreach (var agent in (string[])["tester-1", "tester-2", "tester-3", "tester-4"])
            (await node.PostAsync("/v1/tasks?wait=true", new { capability = "choose", input = agent, maxRetries = 0 }))["agentId"]!.ToString().ShouldBe(agent);

        var task = await node.PostAsync("/v1/tasks?wait=true", new { capability = "choose", input = "nobody" });
        task["problem"]!["code"]!.ToString().ShouldBe("declined");
        task["attempts"]!.AsArray().Count.ShouldBe(4);
    }

    [Fact]
    public async Task A_task_that_starts_later_has_its_time_in_UTC()
    {
        await node.PostAsync("/v1/batches", new { id = "later", tasks = new[] { new { capability = "greet", input = new { name = "Ada" }, startAt = "2099-12-24T07:00+01:00" } } });

        (await node.GetAsync("/v1/tasks/later.0"))["startAt"]!.ToString().ShouldBe("2099-12-24T06:00:00+00:00");
    }

    [Fact]
    public async Task A_running_task_is_cancelled()
    {
        var id = (await node.PostAsync("/v1/tasks", new { capability = "wait", labels = new { job = "cancel" } }))["id"]!.ToString();
        (await node.GetAsync("/v1/tasks?label=job:cancel"))["tasks"]![0]!["id"]!.ToString().ShouldBe(id);

        (await node.PostAsync($"/v1/tasks/{id}/cancel", new { reason = "enough" }))["cancelled"]!.GetValue<int>().ShouldBe(1);

        (await node.GetAsync($"/v1/tasks/{id}?wait=true"))["problem"]!["message"]!.ToString().ShouldBe("enough");
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Get, $"/v1/tasks/{id}/result"))).ShouldBe("404 no-result");
    }

    [Fact]
    public async Task A_batch_is_accepted_whole_or_not_at_all()
    {
        var greeting = new { capability = "greet", input = new { name = "Ada" } };
        var wrong = new { id = "half", tasks = new object[] { greeting, new { capability = "great" } } };
        (await node.PostAsync("/v1/batches", wrong))["code"]!.ToString().ShouldBe("unknown-capability");
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Get, "/v1/batches/half"))).ShouldBe("404 unknown-task");

        await node.PostAsync("/v1/batches", new { id = "whole", tasks = new[] { greeting, greeting, greeting } });

        var batch = await node.GetAsync("/v1/batches/whole?wait=true");
        batch["finished"]!.GetValue<int>().ShouldBe(3);
        batch["taskIds"]!.AsArray().Select(id => id!.ToString()).ShouldBe(["whole.0", "whole.1", "whole.2"]);
    }

    [Fact]
    public async Task A_large_input_and_result_pass_through_the_store()
    {
        var name = new string('a', 100_000);

        var task = await node.PostAsync("/v1/tasks?wait=true", new { capability = "greet", input = new { name } });

        task["result"].ShouldBeNull();
        (await node.Http.GetFromJsonAsync<string>(task["resultPath"]!.ToString())).ShouldBe($"Hello, {name}!");
    }

    [Fact]
    public async Task What_is_not_there_is_refused_with_a_code()
    {
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Get, "/v1/tasks/nobody"))).ShouldBe("404 unknown-task");
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Get, "/v1/nothing"))).ShouldBe("404 no-such-path");
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Post, "/v1/nothing") { Content = new StringContent("{}") })).ShouldBe("404 no-such-path");
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Post, "/v1/tasks") { Content = new StringContent("{}") })).ShouldBe("415 not-json");
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Get, "/v1/tasks?stat=failed"))).ShouldBe("400 invalid-query");
        (await node.RefusalOfAsync(new HttpRequestMessage(HttpMethod.Get, "/v1/tasks?pageSize=0"))).ShouldBe("400 invalid-query");
        (await node.Http.GetAsync("/openapi/v1.json")).StatusCode.ShouldBe(HttpStatusCode.OK);
    }

    [Fact]
    public async Task An_odd_task_does_not_break_the_list()
    {
        var client = node.Services.GetRequiredService<TaskClient>();
        await node.PostAsync("/v1/tasks?wait=true", new { capability = "greet", input = new { name = "Ada" }, labels = new Dictionary<string, string> { ["odd=b"] = "1", ["odd"] = "2", ["from"] = "http://x" } });
        await node.PostAsync("/v1/tasks?wait=true", new { id = "odd-progress", capability = "divide" });
        await client.SubmitAsync(new TaskRequest { Capability = "greet", Input = Payload.FromObject(new Person("Ada")), Budget = new Budget { Cost = double.PositiveInfinity } });
        await client.SubmitAsync(new TaskRequest { Id = "odd-question", Capability = Question.Capability, Input = Payload.FromObject(new Question("Why?")), Deadline = long.MaxValue });

        (await node.GetAsync("/v1/tasks"))["tasks"]!.AsArray().Count.ShouldBeGreaterThanOrEqualTo(4);
        (await node.GetAsync("/v1/tasks?label=from:http://x"))["tasks"]![0]!["labels"]!["odd"]!.ToString().ShouldBe("b=1, 2");
        (await node.GetAsync("/v1/inbox")).AsArray().ShouldContain(question => question!["id"]!.ToString() == "odd-question");
    }
}
