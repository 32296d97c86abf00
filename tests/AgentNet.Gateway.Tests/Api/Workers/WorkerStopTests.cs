using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace AgentNet.Gateway.Tests.Workers;

/// <summary>Workers in Python and JavaScript that are stopped, get their answers late, or meet an earlier node or a proxy.</summary>
[Trait("Speed", "Slow")]
[NotUnder(Profile.SecondTenant, "Workers belong to the whole network.")]
public sealed class WorkerStopTests(WorkerNode node) : IClassFixture<WorkerNode>
{
    private const Has Needs = Has.Unix | Has.Python | Has.Node;

    // The modules trust an answer for 5 s.
    private static readonly TimeSpan Freeze = TimeSpan.FromSeconds(5.1);

    public static TheoryData<string> Languages => ["python", "javascript"];

    [TheoryIf(Needs)]
    [InlineData("python", "TERM")]
    [InlineData("python", "INT")]
    [InlineData("javascript", "TERM")]
    [InlineData("javascript", "INT")]
    public async Task A_worker_that_is_stopped_finishes_its_step_and_hands_the_task_back_at_no_cost(string language, string signal)
    {
        using var worker = new HabitWorker(node, language);
        await worker.BeginAsync("order", maxRetries: 0);
        await Wait.UntilAsync(() => worker.Effects.Length > 0);

        await worker.Process.SignalAsync(signal);
        await worker.Process.UntilPrintedAsync("Stopping after the running steps");
        worker.Release();

        await worker.Process.UntilExitedAsync();
        worker.Process.Output.ShouldNotContain("The program goes on.");
        worker.Effects.ShouldBe(["charge"]);
        worker.Start();
        (await worker.WaitAsync()).ShouldBe("ship");
        worker.Effects.ShouldBe(["charge", "ship"]);
        (await worker.GetAsync())["crashes"]!.GetValue<int>().ShouldBe(0);
    }

    [TheoryIf(Needs)]
    [MemberData(nameof(Languages))]
    public async Task A_task_that_waits_for_a_call_is_handed_back_and_keeps_its_sub_task(string language)
    {
        using var worker = new HabitWorker(node, language);
        await worker.BeginAsync("delegate");
        await Wait.UntilAsync(() => node.GetSubTasksAsync(worker.Id), calls => calls.Count > 0);

        await worker.Process.SignalAsync("TERM");

        await worker.Process.UntilExitedAsync();
        var first = (await worker.GetAsync())["attempts"]!.AsArray().First(attempt => attempt!["startedAt"] is not null)!;
        $"{first["problem"]?["message"]}".ShouldBe("Its worker has stopped.");
        $"{(await node.GetSubTasksAsync(worker.Id)).Single()["state"]}".ShouldNotBe("cancelled");
    }

    [TheoryIf(Needs)]
    [MemberData(nameof(Languages))]
    public async Task A_program_keeps_its_own_handler_and_stops_the_worker_when_it_wants(string language)
    {
        using var worker = new HabitWorker(node, language);
        worker.Start("own-handler");
        await worker.BeginAsync("order");
        await Wait.UntilAsync(() => worker.Effects.Length > 0);

        await worker.Process.SignalAsync("TERM");
        await Wait.UntilAsync(() => worker.Effects.Contains("handled"));
        worker.Release();
        (await worker.WaitAsync()).ShouldBe("ship");
        await worker.Process.SignalAsync("TERM");

        await worker.Process.UntilPrintedAsync("The program goes on.");
        await worker.Process.UntilExitedAsync();
    }

    [TheoryIf(Needs)]
    [InlineData("python", "python3 -B", "habits.py")]
    [InlineData("javascript", "node", "habits.mjs")]
    public async Task A_hosted_worker_finishes_its_step_and_begins_no_other_when_its_node_stops(string language, string program, string file)
    {
        using var folder = new TemporaryFolder();
        var host = new Host(folder.Path, $"{program} \"{RepositoryRoot.Find($"tests/AgentNet.Gateway.Tests/Api/Workers/{file}")}\" {language}");
        await host.InitializeAsync();
        try
        {
            var order = new { id = "order", capability = language, input = "order" };
            await Wait.UntilAsync(() => host.SendAsync("/v1/tasks", order), task => task["id"] is not null);
            await Wait.UntilAsync(() => File.Exists(folder[language]));

            var restart = host.RestartAsync();
            await Wait.UntilAsync(async () => $"{await host.SendAsync("/v1/workers/shop/logs")}", log => log.Contains("Stopping after the running steps"));
            File.WriteAllText(folder[$"{language}.go"], "");
            await restart;

            var ended = await host.WaitAsync("order");
            $"{ended["result"]} {ended["crashes"]} {ended["failures"]}".ShouldBe("ship 0 0");
            File.ReadAllLines(folder[language]).ShouldBe(["charge", "ship"]);
        }
        finally
        {
            await host.DisposeAsync();
        }
    }

    [TheoryIf(Needs)]
    [InlineData("python", "plain", "work")]
    [InlineData("python", "order", "operations")]
    [InlineData("javascript", "plain", "work")]
    [InlineData("javascript", "order", "operations")]
    public async Task A_task_or_step_does_not_start_on_an_answer_that_has_come_after_the_lease(string language, string name, string lateRequest)
    {
        using var worker = new HabitWorker(node, language);
        var (isFrozen, isLost) = (false, false);
        await using var standIn = await StartStandInAsync(worker, name, async (request, _) =>
        {
            if (request == "renew" && isLost) return Refuse(409, "attempt-lost", "Another worker has the task.");
            if (request == "renew" && isFrozen) return Results.StatusCode(StatusCodes.Status503ServiceUnavailable);
            if (request != lateRequest) return null;

            isFrozen = true;
            await Task.Delay(Freeze);
            isLost = true;
            return request == "work" ? null : Results.Json(new { state = "run" });
        });

        await worker.Process.UntilPrintedAsync("stand-in ");

        worker.Effects.ShouldBeEmpty();
    }

    [TheoryIf(Needs)]
    [InlineData("python", "stumble", "invalid-request", "Only a call or a delay has a 'key'. Leave it out.")]
    [InlineData("python", "persist", "invalid-json", "'$.retries' is unknown or of the wrong type.")]
    [InlineData("javascript", "stumble", "invalid-request", "Only a call or a delay has a 'key'. Leave it out.")]
    [InlineData("javascript", "persist", "invalid-json", "'$.retries' is unknown or of the wrong type.")]
    public async Task A_task_waits_for_the_update_of_a_node_that_lacks_an_option_of_its_step(string language, string name, string code, string detail)
    {
        using var worker = new HabitWorker(node, language);
        var sleeps = new ConcurrentQueue<string>();
        await using var standIn = await StartStandInAsync(worker, name, (request, body) =>
        {
            if (request == "sleep") sleeps.Enqueue($"{body!["for"]} {body["reason"]}");
            return Task.FromResult(request == "operations" ? Refuse(400, code, detail) : null);
        });

        await Wait.UntilAsync(() => !sleeps.IsEmpty);

        sleeps.First().ShouldMatch("^30s .* needs an update of all nodes");
        worker.Effects.ShouldBeEmpty();
    }

    [TheoryIf(Needs)]
    [InlineData("python")]
    [InlineData("javascript")]
    public async Task A_result_that_a_proxy_refuses_as_too_large_fails_the_task_for_good(string language)
    {
        using var worker = new HabitWorker(node, language);
        var failures = new ConcurrentQueue<string>();
        await using var standIn = await StartStandInAsync(worker, "plain", (request, body) =>
        {
            if (request == "fail") failures.Enqueue($"{body!["code"]} {body["permanent"]} {body["message"]}");
            return Task.FromResult(request == "complete" ? Results.Text("<h1>413 Request Entity Too Large</h1>", "text/html", statusCode: 413) : null);
        });

        await Wait.UntilAsync(() => !failures.IsEmpty);

        failures.ShouldHaveSingleItem().ShouldStartWith("payload-too-large true The value is too large");
    }

    private static IResult Refuse(int status, string code, string detail) => Results.Json(new { code, detail }, statusCode: status);

    /// <summary>Starts the worker with a stand-in for a node, which has one task. The function can answer a request in another way.</summary>
    private static async Task<WebApplication> StartStandInAsync(HabitWorker worker, string input, Func<string, JsonNode?, Task<IResult?>> answer)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var app = builder.Build();
        app.Urls.Add("http://127.0.0.1:0");
        var fetches = 0;
        app.MapGet("/v1/work", async () =>
        {
            if (Interlocked.Increment(ref fetches) == 1)
                return await answer("work", null) ?? Results.Json(new { token = "token", taskId = "stand-in", capability = worker.Id, input, attempt = 1 });

            await Task.Delay(100);
            return Results.NoContent();
        });
        app.MapPost("/v1/work/token/{verb}", async (string verb, JsonNode body) => await answer(verb, body) ?? Results.NoContent());
        await app.StartAsync();
        worker.StartAt(app.Urls.Single());
        return app;
    }

    private sealed class Host(string folder, string command) : WorkerNode
    {
        protected override (string Key, string Value)[] MoreSettings =>
        [
            ("AgentNet:HostedWorkers:shop:Command", command),
            ("AgentNet:HostedWorkers:shop:Folder", folder),
            ("AgentNet:HostedWorkers:shop:Environment:PYTHONPATH", RepositoryRoot.Find("src/workers")),
        ];
    }
}
