using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;

namespace AgentNet.Gateway.Tests.Workers;

/// <summary>The modules for Python and JavaScript, in real processes. The code of each case is in trial.py and trial.mjs.</summary>
[Trait("Speed", "Slow")]
[NotUnder(Profile.SecondTenant, "Workers belong to the whole network.")]
public sealed class WorkerModuleTests(WorkerModuleTests.Node node) : IClassFixture<WorkerModuleTests.Node>
{
    private const Has Needs = Has.Unix | Has.Python | Has.Node;

    private static readonly string Agents = RepositoryRoot.Find("tests/AgentNet.Gateway.Tests/Api/Workers");
    private static readonly string PythonModule = RepositoryRoot.Find("src/workers");

    public static TheoryData<string> Languages => ["python", "javascript"];

    [TheoryIf(Needs)]
    [MemberData(nameof(Languages))]
    public async Task An_agent_that_is_killed_after_a_paid_step_pays_once_and_its_calls_count_towards_the_budget(string language)
    {
        var id = await SubmitAsync(language, "pay", budget: new { tokens = 1000 });
        await Wait.UntilAsync(() => node.ReadEffects($"{id}.pid").Length > 0);

        using (var agent = Process.GetProcessById(int.Parse(node.ReadEffects($"{id}.pid")[0], CultureInfo.InvariantCulture))) agent.Kill();

        (await ResultOfAsync(id)).ShouldBe("""["paid","budget-exceeded"]""");
        node.ReadEffects(id).ShouldBe(["paid"]);
        (await node.WaitAsync(id))["usage"]!["inputTokens"]!.GetValue<int>().ShouldBe(550);
        (await node.GetSubTasksAsync(id)).Select(task => $"{task["state"]}").ShouldBe(["completed", "failed"]);
    }

    [TheoryIf(Needs)]
    [MemberData(nameof(Languages))]
    public async Task Calls_failures_races_and_questions_have_the_same_outcomes_after_each_sleep(string language)
    {
        var id = await SubmitAsync(language, "tour");
        var attempt = await node.UntilAsleepAsync(id);
        await node.SendAsync($"/v1/signals/packed/{id}", "\"box\"");
        await node.UntilAsleepAsync(id, after: attempt);
        var subTasks = await node.GetSubTasksAsync(id);
        await node.SendAsync($"/v1/inbox/{subTasks[^1]["id"]}", new { answer = "yes" });

        (await ResultOfAsync(id)).ShouldBe($"""["{id}","Hello, Ada!","Hello, Ada!","card-declined","broken",null,1,"box","yes"]""");
        node.ReadEffects(id).ShouldBe(["declined"]);
        (await node.GetSubTasksAsync(id)).Select(task => $"{task["state"]}")
            .ShouldBe(["completed", "completed", "completed", "failed", "cancelled", "completed"]);
    }

    [TheoryIf(Needs)]
    [MemberData(nameof(Languages))]
    public async Task Only_the_step_that_has_ended_an_attempt_runs_again(string language)
    {
        var id = await SubmitAsync(language, "stumble");

        (await ResultOfAsync(id)).ShouldBe("\"shipped\"");
        node.ReadEffects(id).ShouldBe(["paid", "tidied", "shipped"]);
    }

    [TheoryIf(Needs)]
    [MemberData(nameof(Languages))]
    public async Task A_call_with_another_input_holds_the_task(string language)
    {
        var id = await SubmitAsync(language, "change");
        var attempt = await node.UntilAsleepAsync(id);
        await node.SendAsync($"/v1/signals/packed/{id}", "null");
        await node.UntilAsleepAsync(id, after: attempt);

        $"{(await node.SendAsync($"/v1/tasks/{id}"))["problem"]!["message"]}"
            .ShouldStartWith("'greet' was called before, and is now called with another value in $.name.");
        (await node.GetSubTasksAsync(id)).Count.ShouldBe(1);
    }

    [TheoryIf(Needs)]
    [MemberData(nameof(Languages))]
    public async Task A_cancellation_reaches_the_agent_and_its_sub_task(string language)
    {
        var id = await SubmitAsync(language, "linger");
        await Wait.UntilAsync(async () => (await node.GetSubTasksAsync(id)).Count > 0);

        await node.SendAsync($"/v1/tasks/{id}/cancel", new { });

        await Wait.UntilAsync(() => node.ReadEffects(id).Length > 0);
        node.ReadEffects(id).ShouldBe(["stopped"]);
        $"{(await node.GetSubTasksAsync(id)).Single()["state"]}".ShouldBe("cancelled");
    }

    [TheoryIf(Needs)]
    [MemberData(nameof(Languages))]
    public async Task Mistakes_in_the_code_are_errors(string language) => (await ResultOfAsync(await SubmitAsync(language, "blunder")))
        .ShouldBe("""["step-name-reused","invalid-request","invalid-json","schema-violation"]""");

    [TheoryIf(Needs)]
    [InlineData("python", "leave", "SystemExit: python-leave")]
    [InlineData("javascript", "unfinished", "The value cannot be written as JSON: its type is function.")]
    public async Task A_function_that_ends_without_a_result_fails_with_the_cause(string language, string name, string cause)
    {
        var id = await SubmitAsync(language, name, maxRetries: 0);

        $"{(await node.WaitAsync(id))["problem"]?["message"]}".ShouldContain(cause);
    }

    [FactIf(Needs)]
    public async Task Code_that_catches_the_end_of_its_attempt_is_named_in_the_log()
    {
        var id = await SubmitAsync("python", "swallow");

        await Wait.UntilAsync(async () => $"{await node.SendAsync("/v1/workers/python/logs")}", log => log.Contains($"{id} has caught AttemptEnded"));
    }

    [TheoryIf(Needs)]
    [MemberData(nameof(Languages))]
    public async Task A_worker_with_a_wrong_key_or_address_says_so(string language)
    {
        var withoutScheme = $"localhost:{new Uri(node.Url).Port}";

        await UntilPrintedAsync(language, node.Url, "Set AGENTNET_KEY");
        await UntilPrintedAsync(language, withoutScheme, $"Cannot reach the node {withoutScheme}");
    }

    [FactIf(Needs)]
    public async Task A_task_sleeps_when_all_its_branches_wait_and_they_may_go_on_in_any_order()
    {
        var id = await SubmitAsync("javascript", "branch");
        var attempt = 0;
        foreach (var signal in (string[])["paid", "packed", "paid-again"])
        {
            attempt = await node.UntilAsleepAsync(id, after: attempt);
            await node.SendAsync($"/v1/signals/{signal}/{id}", "null");
        }

        await node.SendAsync($"/v1/signals/packed-again/{id}", "null");

        (await ResultOfAsync(id)).ShouldBe("""["Hello, packed!","Hello, paid!"]""");
        node.ReadEffects(id).ShouldBe(["paid", "packed"]);
    }

    /// <summary>Runs another worker, with a wrong key, until it has printed the text.</summary>
    private static async Task UntilPrintedAsync(string language, string url, string text)
    {
        var command = language == "python" ? "exec python3 -B trial.py 2>&1" : "exec node trial.mjs 2>&1";
        using var worker = Process.Start(new ProcessStartInfo("sh", ["-c", command])
        {
            WorkingDirectory = Agents,
            RedirectStandardOutput = true,
            Environment = { ["AGENTNET_URL"] = url, ["AGENTNET_KEY"] = "wrong", ["PYTHONPATH"] = PythonModule },
        })!;
        var lines = new ConcurrentQueue<string?>();
        worker.OutputDataReceived += (_, line) => lines.Enqueue(line.Data);
        worker.BeginOutputReadLine();
        try
        {
            await Wait.UntilAsync(() => string.Join('\n', lines), output => output.Contains(text));
        }
        finally
        {
            worker.Kill();
        }
    }

    private async Task<string> SubmitAsync(string language, string name, object? budget = null, int? maxRetries = null)
    {
        var id = $"{language}-{name}";
        var task = new { id, capability = language, input = new[] { name, id }, budget, maxRetries };
        await Wait.UntilAsync(() => node.SendAsync("/v1/tasks", task), answer => answer["id"] is not null);
        return id;
    }

    private async Task<string> ResultOfAsync(string id) =>
        await node.WaitAsync(id) is var task && task["result"] is { } result ? result.ToJsonString() : $"{task}";

    /// <summary>Runs both agents, in a folder where they note their effects.</summary>
    public sealed class Node : WorkerNode
    {
        private readonly TemporaryFolder _effects = new();

        protected override (string Key, string Value)[] MoreSettings =>
        [
            ("AgentNet:HostedWorkers:python:Command", $"python3 -B \"{Path.Combine(Agents, "trial.py")}\""),
            ("AgentNet:HostedWorkers:python:Environment:PYTHONPATH", PythonModule),
            ("AgentNet:HostedWorkers:python:Folder", _effects.Path),
            ("AgentNet:HostedWorkers:javascript:Command", $"node \"{Path.Combine(Agents, "trial.mjs")}\""),
            ("AgentNet:HostedWorkers:javascript:Folder", _effects.Path),
        ];

        /// <summary>Returns the lines that an agent has written to a file.</summary>
        public string[] ReadEffects(string name) => File.Exists(_effects[name]) ? File.ReadAllLines(_effects[name]) : [];

        public override async Task DisposeAsync()
        {
            await base.DisposeAsync();
            _effects.Dispose();
        }
    }
}
