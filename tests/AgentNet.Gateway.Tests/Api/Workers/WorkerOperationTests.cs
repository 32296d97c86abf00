using System.Security.Claims;
using System.Text.Json.Nodes;
using AgentNet.Gateway.Api.Workers;
using AgentNet.Tenants;
using AgentNet.Workers;
using AgentNet.Workers.Operations;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Workers;

/// <summary>The steps, calls and waits of workers, as requests. Each test is the worker of its own capability.</summary>
[NotUnder(Profile.SecondTenant, "Workers belong to the whole network.")]
public sealed class WorkerOperationTests(WorkerNode node) : IClassFixture<WorkerNode>
{
    private const string Greet = """{"call":{"capability":"greet","input":{"name":"Ada"}},"wait":true}""";

    [Fact]
    public async Task The_first_outcome_of_a_step_counts_and_a_stale_attempt_changes_nothing()
    {
        var stale = await BeginAsync("bill");
        (await RunAsync(stale, """{"step":"pay"}""")).ShouldBe("run");
        (await RunAsync(stale, """{"step":"pay","result":1}""")).ShouldBe("completed 1");
        (await RunAsync(stale, """{"step":"pay","result":2}""")).ShouldBe("completed 1");
        await node.SendAsync("/v1/signals/packed/bill", "7");

        var work = await RestartAsync(stale);

        foreach (var operation in (string[])["""{"step":"ship","result":3}""", Greet, """{"signal":"packed/bill"}"""])
            (await RunAsync(stale, operation)).ShouldBe("attempt-lost");
        (await ListHistoryAsync("bill")).ShouldBe(["pay completed"]);
        (await RunAsync(work, """{"step":"pay"}""")).ShouldBe("completed 1");
        (await RunAsync(work, """{"step":"pay","count":2}""")).ShouldBe("run");
        (await SendAsync(work, """{"signal":"packed/bill"}"""))["result"]!["content"]!.ToString().ShouldBe("7");
        (await node.GetSubTasksAsync("bill")).ShouldBeEmpty();
    }

    [Fact]
    public async Task A_worker_can_change_between_nodes()
    {
        var work = await BeginAsync("roam");
        var otherNode = ActivatorUtilities.CreateInstance<WorkerOperations>(node.Services);
        var workers = node.Services.GetRequiredService<WorkerClient>();

        // Requests of workers have no tenant.
        using var network = Tenant.UseAll();
        foreach (var count in Enumerable.Range(1, 3))
        {
            var step = new OperationBody("pay", Count: count, Result: new RawJson("1"u8.ToArray())).ToOperation(new ClaimsPrincipal());
            (await otherNode.RunAsync(workers, WorkToken.Parse($"{work["token"]}"), step, default, default)).Number.ShouldBe((2 * count) - 1);
            (await RunAsync(work, $$"""{"step":"pay","count":{{count}},"result":2}""")).ShouldBe("completed 1");
            (await SendAsync(work, $$"""{"delay":"0","count":{{count}}}"""))["number"]!.GetValue<int>().ShouldBe(2 * count);
        }
    }

    [Fact]
    public async Task Large_results_and_the_end_of_a_delay_are_the_same_in_the_next_attempt()
    {
        var text = new string('x', 100_000);
        const string Call = """{"call":{"capability":"repeat","input":100000},"wait":true}""";
        var work = await BeginAsync("hoard");
        await RunAsync(work, $$"""{"step":"read","result":"{{text}}"}""");
        await RunAsync(work, Call);
        await RunAsync(work, """{"delay":"0"}""");

        work = await RestartAsync(work);

        (await RunAsync(work, """{"step":"read"}""")).ShouldBe($"completed {text}");
        (await RunAsync(work, Call)).ShouldBe($"completed {text}");
        (await RunAsync(work, """{"delay":"3d"}""")).ShouldBe("completed");
        (await node.GetSubTasksAsync("hoard")).Count.ShouldBe(1);
    }

    [Fact]
    public async Task The_contender_that_ended_first_wins_and_a_loser_leaves_its_signal()
    {
        const string Race = """{"first":"payment","of":[{"signal":"card/race"},{"call":{"capability":"wait"}},{"signal":"cash/race"}],"wait":false}""";
        var work = await BeginAsync("race");
        (await SendAsync(work, Race)).ToJsonString().ShouldBe("""{"state":"open","number":1}""");
        if (TestDefaults.Release == TestDefaults.Oldest)
            (await ReportAsync(work, "sleep", """{"operations":[1]}""")).ShouldBe("invalid-request");
        await node.SendAsync("/v1/signals/cash/race", "1");
        var cashAt = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        await Wait.UntilAsync(() => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() > cashAt);
        await node.SendAsync("/v1/signals/card/race", "2");

        (await SendAsync(work, Race))["winner"]!.GetValue<int>().ShouldBe(2);

        work = await RestartAsync(work);
        (await SendAsync(work, Race))["winner"]!.GetValue<int>().ShouldBe(2);
        $"{(await node.GetSubTasksAsync("race")).Single()["state"]}".ShouldBe("cancelled");
        (await SendAsync(work, """{"signal":"card/race"}"""))["result"]!["content"]!.ToString().ShouldBe("2");
        (await RunAsync(work, """{"first":"payment","of":[{"delay":"1s"}]}""")).ShouldBe("invalid-request");
    }

    [Theory]
    [InlineData("reuse", "Hello, Ada!", 1, "completed Hello, Ada!")]
    [InlineData("again", "Hello, Bob!", 2, "attempt-lost")]
    public async Task An_operator_decides_about_a_call_that_has_changed(string decision, string result, int subTasks, string nextTime)
    {
        const string Changed = """{"call":{"capability":"greet","input":{"name":"Bob"}},"missing":[1],"wait":true}""";
        var work = await BeginAsync(decision);
        await RunAsync(work, Greet);
        work = await RestartAsync(work);
        (await SendAsync(work, Changed.Replace("[1]", "null"))).ToJsonString().ShouldBe("""{"state":"compare","earlier":[1]}""");
        (await RunAsync(work, Changed)).ShouldBe("attempt-lost");
        $"{(await node.SendAsync($"/v1/tasks/{decision}"))["problem"]!["code"]}".ShouldBe("held");

        await node.SendAsync($"/v1/tasks/{decision}/retry", $$"""{"{{decision}}":true,"confirm":true}""");

        work = await FetchAsync(decision);
        (await RunAsync(work, Changed)).ShouldBe($"completed {result}");
        (await node.GetSubTasksAsync(decision)).Count.ShouldBe(subTasks);
        (await RunAsync(await RestartAsync(work), Changed.Replace("Bob", "Eve").Replace("[1]", "[1,2]"))).ShouldBe(nextTime);
    }

    [Fact]
    public async Task A_call_with_a_key_may_have_another_input()
    {
        var work = await BeginAsync("keyed");
        await RunAsync(work, """{"call":{"capability":"greet","input":{"name":"Ada"}},"key":"guest","wait":true}""");

        (await RunAsync(await RestartAsync(work), """{"call":{"capability":"greet","input":{"name":"Bob"}},"key":"guest"}"""))
            .ShouldBe("completed Hello, Ada!");
    }

    [Fact]
    public async Task Steps_with_the_same_name_are_told_apart_by_their_keys()
    {
        var work = await BeginAsync("each");
        await RunAsync(work, """{"step":"pay","key":"ada","result":1}""");
        await RunAsync(work, """{"step":"pay","key":"bob","result":2}""");

        work = await RestartAsync(work);

        (await RunAsync(work, """{"step":"pay","key":"bob"}""")).ShouldBe("completed 2");
        (await RunAsync(work, """{"step":"pay","key":"ada"}""")).ShouldBe("completed 1");
        (await RunAsync(work, """{"step":"pay"}""")).ShouldBe("run");
    }

    [Fact]
    public async Task The_tries_of_a_step_are_counted_once_and_its_backoff_outlasts_the_attempt()
    {
        const string Quick = """{"step":"pay","retries":{"max":1,"delay":"0"}""";
        const string Slow = """{"step":"ship","retries":{"delay":"1d"}""";
        var work = await BeginAsync("persist");
        foreach (var _ in Enumerable.Range(0, 2))
            (await SendAsync(work, Quick + ""","try":1,"failure":{"message":"No."}}""")).ToJsonString().ShouldBe("""{"state":"run","try":2}""");
        await SendAsync(work, Slow + ""","try":1,"failure":{"message":"No."}}""");

        work = await RestartAsync(work);

        (await SendAsync(work, Quick + ""","try":2,"failure":{"message":"No."}}"""))["failure"]!["permanent"]!.GetValue<bool>().ShouldBeTrue();
        (await SendAsync(work, Slow + "}")).ToJsonString().ShouldBe("""{"state":"open","number":4,"canSleep":true}""");
        (await ReportAsync(work, "sleep", """{"operations":[4]}""")).ShouldBe("");
        (await ListHistoryAsync("persist")).ShouldBe(["pay failed", "pay retry 1 completed", "ship open", "ship retry 1 open"]);
    }

    [Fact]
    public async Task A_task_keeps_its_retries_while_it_gets_on_but_not_while_one_step_keeps_failing()
    {
        var work = await BeginAsync("plod");
        foreach (var item in Enumerable.Range(0, 8))
        {
            await RunAsync(work, $$"""{"step":"send","key":"{{item}}","result":1}""");
            work = await RestartAsync(work);
        }

        foreach (var round in Enumerable.Range(0, 3))
        {
            if (round > 0) work = await FetchAsync("plod");
            await RunAsync(work, """{"step":"ship","failure":{"message":"No."}}""");
            await RunAsync(work, $$"""{"step":"log","key":"{{round}}","result":1}""");
            await ReportAsync(work, "fail", """{"message":"No.","operations":[9]}""");
        }

        $"{(await node.WaitAsync("plod"))["state"]}".ShouldBe("failed");
    }

    [Fact]
    public async Task Outcomes_keep_their_order_without_gaps()
    {
        var work = await BeginAsync("sort");
        await SendAsync(work, """{"signal":"packed/sort"}""");
        await RunAsync(work, """{"first":"race","of":[{"delay":"3d"},{"delay":"0"}]}""");
        await RunAsync(work, """{"step":"pay","failure":{"message":"No."}}""");
        await node.SendAsync("/v1/signals/packed/sort", "7");
        (await PlaceAsync("""{"signal":"packed/sort"}""")).ShouldBe("3 after 5");

        await ReportAsync(work, "fail", """{"message":"It failed.","operations":[5]}""");

        work = await FetchAsync("sort");
        (await PlaceAsync("""{"signal":"packed/sort"}""")).ShouldBe("2 after 2");

        async Task<string> PlaceAsync(string operation)
        {
            var answer = await SendAsync(work, operation);
            return $"{answer["position"]} after {answer["previous"]}";
        }
    }

    [Fact]
    public async Task A_mistake_is_only_a_warning_with_the_oldest_defaults()
    {
        var work = await BeginAsync("err");
        var goesOn = TestDefaults.Release == TestDefaults.Oldest;

        (await ReportAsync(work, "warn", """{"code":"uses-ambiguous","kind":"call","name":"greet"}""")).ShouldBe(goesOn ? "" : "attempt-lost");

        if (goesOn) (await RunAsync(work, Greet)).ShouldBe("completed Hello, Ada!");
        else $"{(await node.SendAsync("/v1/tasks/err"))["heldFor"]}".ShouldBe("uses-ambiguous");
        (await node.GetWarningsAsync("err")).ShouldHaveSingleItem().ShouldStartWith("Parallel branches use the same call 'greet'");
    }

    [Fact]
    public async Task A_retry_continues_where_the_task_has_failed_or_from_a_step()
    {
        const string Fail = """{"call":{"capability":"fail"},"wait":true}""";
        var work = await BeginAsync("mend");
        await RunAsync(work, """{"step":"pay","result":1}""");
        await RunAsync(work, Greet);
        (await RunAsync(work, Fail)).ShouldBe("failed broken");
        await ReportAsync(work, "fail", """{"message":"It failed.","permanent":true,"operations":[3]}""");

        $"{(await node.SendAsync("/v1/tasks/mend/retry", new { }))["retryId"]}".ShouldBe("mend.retry-1");
        work = await FetchAsync("mend");
        (await RunAsync(work, """{"step":"pay"}""")).ShouldBe("completed 1");
        (await RunAsync(work, Greet)).ShouldBe("completed Hello, Ada!");
        (await RunAsync(work, Fail)).ShouldBe("failed broken");
        (await node.GetSubTasksAsync("mend.retry-1")).Single()["retryOf"].ShouldNotBeNull();
        await ReportAsync(work, "fail", """{"message":"It failed.","permanent":true}""");

        await node.SendAsync("/v1/tasks/mend.retry-1/retry", new { from = "pay", confirm = true });
        work = await FetchAsync("mend");
        (await RunAsync(work, """{"step":"pay"}""")).ShouldBe("run");
        (await RunAsync(work, """{"step":"pay","result":2}""")).ShouldBe("completed 2");
        (await RunAsync(work, Greet)).ShouldBe("completed Hello, Ada!");
        $"{(await node.GetSubTasksAsync("mend.retry-2")).Single()["capability"]}".ShouldBe("greet");
    }

    [Fact]
    [NotUnder(Profile.Tenant, "It has a tenant of its own.")]
    public async Task Calls_and_waits_belong_to_the_tenant_of_their_task()
    {
        const string Packed = """{"signal":"packed/lodge","wait":true}""";
        var work = await BeginAsync("lodge", client: "acme");
        await node.SendAsync("/v1/signals/packed/lodge", "\"of the operator\"");

        (await RunAsync(work, Greet)).ShouldBe("completed Hello, Ada!");
        (await SendAsync(work, Packed)).ToJsonString().ShouldBe("""{"state":"open","number":2,"canSleep":true}""");
        foreach (var _ in Enumerable.Range(0, 2)) (await ReportAsync(work, "sleep", """{"operations":[2]}""")).ShouldBe("");
        await node.SendAsync("/v1/signals/packed/lodge", "\"of acme\"", "acme");

        (await SendAsync(await FetchAsync("lodge"), Packed))["result"]!["content"]!.ToString().ShouldBe("of acme");
        (await node.GetSubTasksAsync("lodge", "acme")).Count.ShouldBe(1);
    }

    [Fact]
    public async Task A_call_needs_the_rights_of_the_task_and_of_the_worker_and_passes_on_their_limits()
    {
        var work = await BeginAsync("guard", client: "customer", worker: "contractor");

        (await RunAsync(work, Greet, "contractor")).ShouldBe("failed not-allowed");
        (await RunAsync(work, """{"call":{"capability":"count","input":1}}""", "contractor")).ShouldBe("failed not-allowed");

        // The agent of this capability calls "greet".
        (await RunAsync(work, """{"call":{"capability":"introduce","input":"Ada"},"wait":true}""", "contractor")).ShouldBe("failed not-allowed");
        (await node.GetSubTasksAsync("guard")).Count.ShouldBe(1);

        (await RunAsync(await BeginAsync("only", only: ["count"]), Greet)).ShouldBe("failed not-allowed");
    }

    [Fact]
    public async Task Requests_that_make_no_sense_are_refused_and_store_nothing()
    {
        string[] operations =
        [
            "{}", """{"step":""}""", """{"step":"a\u0000"}""", $$"""{"step":"{{new string('x', 201)}}"}""", """{"step":"a","delay":"1s"}""",
            """{"step":"a","count":0}""", """{"step":"a","key":""}""", """{"step":"a","result":1,"failure":{"message":"No."}}""",
            """{"delay":"soon"}""", """{"delay":"-1s"}""", """{"delay":"1s","result":1}""", """{"delay":"1s","for":"1s"}""", """{"signal":"packed"}""",
            """{"call":{}}""", """{"call":{"capability":"greet","id":"mine"}}""", """{"call":{"capability":"greet"},"key":""}""",
            """{"first":"a"}""", """{"first":"a","of":[null]}""", """{"first":"a","of":[{"delay":"1s","signal":"a/b"}]}""",
            """{"signal":"a/b","key":"c"}""", """{"delay":"1s","retries":{}}""", """{"step":"a","retries":{"max":-1}}""",
            """{"step":"a","retries":{"delay":"soon"}}""", """{"step":"a","retries":{},"failure":{"message":"No."}}""", """{"step":"a","try":0}""",
        ];
        var work = await BeginAsync("muddle");

        foreach (var operation in operations) (await RunAsync(work, operation)).ShouldBe("invalid-request", operation);
        foreach (var sleep in (string[])["""{"operations":[]}""", """{"operations":[0]}""", """{"operations":[1],"for":"1s"}"""])
            (await ReportAsync(work, "sleep", sleep)).ShouldBe("invalid-request", sleep);
        (await ReportAsync(work, "fail", """{"message":"No.","operations":[1]}""")).ShouldBe("invalid-request");
        foreach (var warning in (string[])["{}", """{"code":"other","kind":"step","name":"a"}""", """{"code":"work-unawaited","kind":"step","name":"\n"}"""])
            (await ReportAsync(work, "warn", warning)).ShouldBe("invalid-request", warning);
        (await ListHistoryAsync("muddle")).ShouldBeEmpty();
    }

    /// <summary>Submits a task that has the name of its capability, and fetches it.</summary>
    private async Task<JsonNode> BeginAsync(string name, string client = "full", string worker = "full", string[]? only = null)
    {
        await node.SendAsync("/v1/agents", new { id = $"{name}-1", capabilities = new[] { new { name } } }, worker);
        (await node.SendAsync("/v1/tasks", new { id = name, capability = name, only }, client))["detail"].ShouldBeNull();
        return await FetchAsync(name, worker);
    }

    private Task<JsonNode> FetchAsync(string name, string worker = "full") => node.SendAsync($"/v1/work?agent={name}-1&wait=60", client: worker);

    /// <summary>Ends the attempt, and returns the next one.</summary>
    private async Task<JsonNode> RestartAsync(JsonNode work)
    {
        await ReportAsync(work, "fail", """{"message":"It crashed."}""");
        return await FetchAsync($"{work["capability"]}");
    }

    private async Task<string> ReportAsync(JsonNode work, string verb, string body) =>
        $"{(await node.SendAsync($"/v1/work/{work["token"]}/{verb}", body))["code"]}";

    private Task<JsonNode> SendAsync(JsonNode work, string operation, string worker = "full") =>
        node.SendAsync($"/v1/work/{work["token"]}/operations", operation, worker);

    /// <summary>Returns the state and the outcome of an operation that is not open, or the code of the refusal.</summary>
    private async Task<string> RunAsync(JsonNode work, string operation, string worker = "full")
    {
        var answer = await Wait.UntilAsync(() => SendAsync(work, operation, worker), answer => $"{answer["state"]}" != "open");
        return $"{answer["code"] ?? answer["state"]} {answer["result"] ?? answer["failure"]?["code"]}".TrimEnd();
    }

    private async Task<IEnumerable<string>> ListHistoryAsync(string taskId) =>
        (await node.SendAsync($"/v1/tasks/{taskId}/history"))["operations"]!.AsArray().Select(operation => $"{operation!["name"]} {operation["state"]}");
}
