using System.Text.Json.Nodes;
using AgentNet.Messages;
using AgentNet.Tasks;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Cli.Tests.Commands.Retries;

public sealed class RetryCommandTests : IClassFixture<ShopNode>
{
    private readonly ShopNode _node;
    private readonly TaskClient _tasks;

    public RetryCommandTests(ShopNode node)
    {
        _node = node;
        _tasks = node.Services.GetRequiredService<TaskClient>();
        node.Effects.Clear();
        node.Effects.IsFixed = false;
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task Two_hundred_orders_fail_after_their_charge_and_one_command_completes_them()
    {
        await Task.WhenAll(Enumerable.Range(0, 200).Select(number => _tasks.RunAsync(Order($"many-{number}", "many"))));
        _node.Effects.IsFixed = true;

        (await _node.RunAsync("retry", "--label", "test=many", "--dry-run")).ShouldBe(new Outcome(
            0, "Finished, and kept:\n  call charge, in 200 tasks\n  step reserve, in 200 tasks\nWould retry 200 tasks.\n", ""));
        (await _node.RunAsync("retry", "--label", "test=many", "--wait")).ShouldBe(new Outcome(0, "Retried 200 tasks.\n200 of 200 completed.\n", ""));

        CountEffects().ShouldBe("charge 200, label 200, reserve 200, ship 200");
        (await _node.RunAsync("retry", "--label", "test=many")).Output.ShouldBe("Retried no tasks.\nSkipped 200 tasks: retried already.\n");
    }

    [Fact]
    public async Task A_task_that_got_a_wrong_signal_shows_the_command_that_waits_again()
    {
        await _node.RunAsync("signal", "weighed", "parcel", "grams=heavy");
        await _tasks.RunAsync(new TaskRequest(Order("parcel")) { Capability = "weigh" });

        (await _node.RunAsync("task", "parcel")).Output.ShouldContain("send a correct signal, then: agentnet retry parcel --from NAME/KEY");
        await _node.RunAsync("signal", "weighed", "parcel", "grams=800");
        (await _node.RunAsync("retry", "parcel", "--from", "weighed/parcel", "--wait")).Output.ShouldContain("800");
    }

    [Fact]
    public async Task A_failed_task_shows_its_input_its_history_and_the_next_command()
    {
        await _tasks.RunAsync(Order("one"));
        var shown = (await _node.RunAsync("task", "one")).Output;
        shown.ShouldContain("""input         {"id":"one"}""");
        shown.ShouldContain("next          agentnet retry one");
        (await _node.RunAsync("task", "one", "--input")).Output.ShouldBe("{\"id\":\"one\"}\n");
        (await _node.RunAsync("task", "one", "--history")).Output
            .ShouldMatch(@"\d +call +charge +completed.*\n\d +step +reserve +completed.*\n\d +call +ship +failed");

        (await _node.RunAsync("retry", "one", "--wait")).ExitCode.ShouldBe(ExitCode.Failed);
        (await _node.RunAsync("retry", "one")).ShouldBe(new Outcome(
            1, "one was retried already, as one.retry-1.\n", "That task has not completed either. Continue it with: agentnet retry one.retry-1\n"));
        _node.Effects.IsFixed = true;
        (await _node.RunAsync("retry", "one.retry-1", "--wait")).ShouldBe(new Outcome(0, "ship one\n", "one.retry-1 continues as one.retry-2.\n"));

        CountEffects().ShouldBe("charge 1, label 1, reserve 1, ship 1");
        (await _node.RunAsync("task", "one.retry-1")).Output.ShouldContain("retry of      one\nretried as    one.retry-2\n");
        (await _node.RunAsync("tasks", "--state", "failed", "--capability", "order")).Output.ShouldContain("retried as one.retry-1");
    }

    [Fact]
    public async Task An_export_has_the_input_and_the_results_of_steps()
    {
        await _tasks.RunAsync(Order("exported", "export"));
        await _tasks.RunAsync(Order("without-history", "export", "charge"));

        var file = JsonNode.Parse((await _node.RunAsync("task", "exported", "--export")).Output)!;

        $"{file["input"]!["id"]}, {file["values"]!["step reserve"]}".ShouldBe("exported, reserve exported");
        (await _node.RunAsync("task", "without-history", "--export")).Error.ShouldContain("has no history");
        (await _node.RunAsync("task", "exported", "--wait", "--export")).Error.ShouldContain("Use --export without --wait.");
    }

    [Fact]
    public async Task A_refund_is_named_and_finished_work_is_repeated_only_with_yes()
    {
        await _tasks.RunAsync(Order("refunded", "refund", "order-or-refund"));
        _node.Effects.IsFixed = true;

        var plain = await _node.RunAsync("retry", "refunded");
        plain.ExitCode.ShouldBe(ExitCode.Refused);
        plain.Error.ShouldMatch(@"Finished after the failure, and not undone:\n  \d+ step refund\n.*--from");
        (await _node.RunAsync("retry", "refunded", "--from", "ship", "--dry-run")).Output.ShouldMatch(@"(?s)done again:.*step label \(refunded\.");
        var many = await _node.RunAsync("retry", "--label", "test=refund", "--from", "charge");
        many.ExitCode.ShouldBe(ExitCode.Refused);
        many.Error.ShouldStartWith("Finished, and done again:\n  call charge, in 1 task\n");

        (await _node.RunAsync("retry", "refunded", "--from", "charge", "--yes", "--wait")).Output.ShouldBe("ship refunded\n");
        CountEffects().ShouldBe("charge 2, label 2, refund 1, reserve 2, ship 1");
    }

    [Fact]
    public async Task Tasks_are_retried_after_those_on_which_they_depend()
    {
        var chain = Enumerable.Range(0, 20).Select(number => Order($"chain-{number}", "chain", "ship")).ToList();
        foreach (var (before, after) in chain.Zip(chain.Skip(1))) after.Dependencies.Add(before.Id);
        await _tasks.SubmitAsync([.. chain, Order("outside", "other", "ship"), new(Order("blocked", "chain", "ship")) { Dependencies = { "outside" } }]);
        await Task.WhenAll(_tasks.WaitAsync("chain-19"), _tasks.WaitAsync("blocked"));
        await _node.RunAsync("retry", "chain-0", "--wait");
        _node.Effects.IsFixed = true;

        var retried = await _node.RunAsync("retry", "--label", "test=chain", "--wait", "--json");

        retried.ExitCode.ShouldBe(ExitCode.Failed);
        var summary = JsonNode.Parse(retried.Output)!;
        $"{summary["completed"]} {summary["alreadyRetried"]}".ShouldBe("20 1");
        summary["refused"]!.AsArray().Select(one => $"{one!["taskId"]} {one["problem"]!["code"]}").ShouldBe(["blocked dependency-not-retried"]);
    }

    [Fact]
    public async Task A_failed_run_continues_with_the_same_command()
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder["orders.yaml"], """
            name: orders
            inputs: { ids: { type: list, default: [a, b, c] } }
            stages:
              - { id: charge, capability: charge, map: "${inputs.ids}", input: { id: "${item}" } }
              - { id: ship, capability: ship, after: [charge], input: { id: all } }
            """);
        var failed = await _node.RunAsync("run", folder["orders.yaml"]);
        failed.ExitCode.ShouldBe(ExitCode.Failed);
        failed.Error.ShouldMatch(@"The same command with --retry .* agentnet retry orders-\w+\n");
        _node.Effects.IsFixed = true;

        (await _node.RunAsync("run", folder["orders.yaml"], "--retry", "--from", "charge")).ExitCode.ShouldBe(ExitCode.Refused);
        (await _node.RunAsync("run", folder["orders.yaml"], "--retry")).Output.ShouldBe("ship all\n");

        CountEffects().ShouldBe("charge 3, label 1, ship 1");
        var again = await _node.RunAsync("run", folder["orders.yaml"]);
        (again.ExitCode, again.Output).ShouldBe((0, "ship all\n"));
        again.Error.ShouldContain(".retry-1");
    }

    [Theory]
    [InlineData("--reuse", 1)]
    [InlineData("--again", 2)]
    public async Task A_held_task_is_shown_as_held_and_goes_on_as_the_operator_decides(string decision, int charges)
    {
        var id = $"held{decision}";
        await _tasks.SubmitAsync(Order(id, id, "careless-order"));
        await Wait.UntilAsync(() => _tasks.GetAsync(id), task => task.AsleepSince > 0);
        await _node.RunAsync("signal", "packed", id);
        await Wait.UntilAsync(() => _tasks.GetAsync(id), task => task.IsHeld);

        (await _node.RunAsync("tasks", "--held")).Output.ShouldMatch($"{id} +held +careless-order");
        (await _node.RunAsync("task", id)).Output.ShouldMatch($"(?s)state +held: .*nonce.*agentnet retry {id}");
        (await RunUntilAsync("is held", "task", id, "--wait")).ShouldContain("nonce");
        var json = JsonNode.Parse((await _node.RunAsync("task", id, "--json")).Output)!;
        $"{json["state"]} {json["isHeld"]} {json["retryAt"]}".ShouldBe("pending true ");
        (await _node.RunAsync("retry", id, "--again")).ExitCode.ShouldBe(ExitCode.Refused);

        var retried = await _node.RunAsync("retry", "--held", "--label", $"test={id}", decision, "--yes", "--wait");

        retried.Output.ShouldBe("Retried 1 task.\n1 of 1 completed.\n", retried.Error);
        CountEffects().ShouldBe($"charge {charges}");
        (await _node.RunAsync("task", id)).Output.ShouldMatch(@"warning +.*nonce.*\(call-changed\)");
        (await _node.RunAsync("task", id, "--timeline")).Output.ShouldMatch(@"(?s)warning +.*\(call-changed\).* held ");
    }

    [Theory]
    [InlineData("Say which tasks")]
    [InlineData("but not both", "one", "--state", "failed")]
    [InlineData("Use --reuse or --again", "one", "--reuse", "--again")]
    [InlineData("Add --held", "--state", "failed", "--reuse")]
    [InlineData("are for failed tasks", "--held", "--from", "charge")]
    [InlineData("through the run", "--run", "orders")]
    [InlineData("Leave out --wait", "one", "--dry-run", "--wait")]
    [InlineData("--label is empty", "--label", "")]
    [InlineData("is not a valid ID", "")]
    [InlineData("is not a limit", "one", "--budget", "much")]
    [InlineData("'cost=0,5' is not a limit", "one", "--budget", "depth=2,cost=0,5")]
    public async Task Wrong_usage_is_explained(string message, params string[] arguments)
    {
        var refused = await _node.RunAsync(["retry", .. arguments]);
        refused.Error.ShouldContain(message);
        refused.ExitCode.ShouldBe(ExitCode.Usage);
    }

    private static TaskRequest Order(string id, string test = "", string capability = "order") =>
        new() { Id = id, Capability = capability, Input = Payload.FromObject(new { id }), Labels = { $"test={test}" }, MaxRetries = 0 };

    private string CountEffects() =>
        string.Join(", ", _node.Effects.CountBy(effect => effect.Split(' ')[0]).Select(same => $"{same.Key} {same.Value}").Order());

    /// <summary>Runs a command that would never end, and interrupts it as soon as it has printed a text.</summary>
    private async Task<string> RunUntilAsync(string text, params string[] command)
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        var error = new Interrupter(text, stop);
        await CommandLine.RunAsync([.. command, "--data", _node.DataFolder], TextWriter.Null, error, stop.Token);
        return $"{error}";
    }

    private sealed class Interrupter(string text, CancellationTokenSource stop) : StringWriter
    {
        public override void WriteLine(string? value)
        {
            base.WriteLine(value);
            if (value?.Contains(text) == true) stop.Cancel();
        }
    }
}
