using System.Collections.Concurrent;
using System.Text.Json;
using AgentNet.Common.Tenants;
using AgentNet.Messages;
using AgentNet.Retries;
using AgentNet.Signals;
using AgentNet.Tasks;
using AgentNet.Tenants;
using AgentNet.Tests.Workflows;

namespace AgentNet.Tests.Retries;

public sealed class WorkflowRetryTests(WorkflowRetryTests.Node node) : IClassFixture<WorkflowRetryTests.Node>
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    // The tests of a class run one after the other.
    private static readonly ConcurrentQueue<string> Done = [];
    private static string[] _broken = [];

    private TaskClient Tasks => node.Network.Get<TaskClient>();

    private RetryClient Retries => node.Network.Get<RetryClient>();

    [Theory]
    [InlineData("")]
    [InlineData("acme")]
    [NotUnder(Profile.Tenant, "It has a tenant of its own.")]
    public async Task Finished_stages_and_items_are_kept_through_several_retries(string tenant)
    {
        using var scope = Tenant.UseOrAll(tenant);
        await FailAsync("items", ["b", "mail"], """
              - { id: list, capability: work, input: [a, b, c] }
              - { id: each, capability: work, map: "${stages.list.result}", input: "${item}" }
              - { id: mail, capability: work, after: [each], input: mail }
              - { id: all, capability: work, after: [mail], input: "${stages.each.result}" }
            """);
        (await Retries.GetHistoryAsync("items")).ShouldBe(
            [new(1, "stage", "list", "completed", "items.list"), new(2, "stage", "each", "failed", Note: "2 of 3 tasks completed")]);

        (await RetryAsync("items", stillBroken: ["mail"])).State.ShouldBe(TaskState.Failed);
        Done.ShouldBe(["b"]);
        (await Tasks.GetAsync("items.retry-1.each.1")).Request.RetryOf.ShouldBe(["items.each.1"]);

        var ended = await RetryAsync("items.retry-1");
        (await Tasks.ReadAsync<string[]>(ended.Result)).ShouldBe(["a", "b", "c"]);
        Done.Count.ShouldBe(2);
    }

    [Fact]
    public async Task A_map_with_more_items_than_one_query_returns_repeats_only_the_failed_one()
    {
        await FailAsync("large", ["700"], $$"""
              - { id: list, capability: work, input: [{{string.Join(',', Enumerable.Range(0, 1200))}}] }
              - { id: each, capability: work, map: "${stages.list.result}", input: "${item}" }
            """);

        (await Tasks.ReadAsync<int[]>((await RetryAsync("large")).Result)).ShouldBe(Enumerable.Range(0, 1200));
        Done.ShouldBe(["700"]);
    }

    [Fact]
    public async Task From_repeats_a_stage_and_those_that_depend_on_it_once()
    {
        await FailAsync("from", ["ship"], """
              - { id: charge, capability: work, input: charge }
              - { id: print, capability: work, after: [charge], input: print }
              - { id: pack, capability: work, input: pack }
              - { id: ship, capability: work, after: [print, pack], input: ship }
            """);

        (await RefuseAsync("from", new RetryOptions { From = "chrage" })).Message.ShouldEndWith("did you mean 'charge'?");
        (await RefuseAsync("from", new RetryOptions { From = "charge" })).Code.ShouldBe("confirmation-needed");
        var plan = await Retries.PlanAsync("from", new RetryOptions { From = "1" });
        plan.Again.Select(stage => stage.Name).ShouldBe(["charge", "print"]);
        plan.Kept.Select(stage => stage.Name).ShouldBe(["pack"]);

        await RetryAsync("from", new RetryOptions { From = "1", Confirm = true }, stillBroken: ["print"]);
        Done.ShouldBe(["charge"]);
        (await Retries.RetryAsync("from", new RetryOptions { From = "charge" })).Existing.ShouldBeTrue();
        (await RefuseAsync("from", new RetryOptions())).Code.ShouldBe("already-retried");

        // The first run's print belongs to the first charge, so it does not count.
        (await RetryAsync("from.retry-1")).State.ShouldBe(TaskState.Completed);
        Done.ShouldBe(["print", "ship"]);
    }

    [Fact]
    public async Task A_failure_that_the_run_has_dealt_with_stays()
    {
        await FailAsync("both", ["card", "mail"], """
              - { id: card, capability: work, input: card }
              - { id: invoice, capability: work, after: [card], on-dependency-failure: proceed, input: invoice }
              - { id: mail, capability: work, after: [invoice], input: mail }
            """);

        (await RetryAsync("both")).State.ShouldBe(TaskState.Completed);
        Done.ShouldBe(["mail"]);
    }

    [Fact]
    public async Task A_stage_that_finished_after_the_failure_must_be_confirmed()
    {
        await FailAsync("refund", ["ship"], """
              - { id: ship, capability: work, input: ship }
              - { id: refund, capability: work, after: [ship], on-dependency-failure: proceed, input: refund }
            output: ship
            """);

        (await RefuseAsync("refund", new RetryOptions())).Message.ShouldContain("It would not undo 'refund'");
        (await RetryAsync("refund", new RetryOptions { Confirm = true })).State.ShouldBe(TaskState.Completed);
        Done.ShouldBe(["ship"]);
    }

    [Fact]
    public async Task Waits_that_were_over_are_kept_and_a_missing_signal_is_awaited_again()
    {
        await node.Network.Get<SignalClient>().SendAsync("payment", "17", 80);
        await FailAsync("waits", [], """
              - { id: pause, wait: 100ms }
              - { id: payment, wait-for: payment/17 }
              - { id: coupon, wait-for: coupon/17, timeout: 100ms, otherwise: 0 }
              - { id: address, wait-for: address/17, timeout: 100ms }
              - { id: ship, capability: work, after: [pause], input: ["${stages.payment.result}", "${stages.coupon.result}", "${stages.address.result}"] }
            """);
        var pauseEnd = await ReadEndOfPauseAsync("waits");
        (await Retries.PlanAsync("waits")).Kept.Select(stage => stage.Name).ShouldBe(["pause", "payment", "coupon"]);

        await node.Network.Get<SignalClient>().SendAsync("coupon", "17", 10);
        await node.Network.Get<SignalClient>().SendAsync("address", "17", 5);

        (await Tasks.ReadAsync<int[]>((await RetryAsync("waits")).Result)).ShouldBe([80, 0, 5]);
        (await ReadEndOfPauseAsync("waits.retry-1")).ShouldBe(pauseEnd);

        async Task<DateTimeOffset?> ReadEndOfPauseAsync(string id) =>
            (await Tasks.ReadAsync<AgentNet.Workflows.StageStatus[]>((await Tasks.GetAsync(id)).Progress.Details))![0].Until.ShouldNotBeNull();
    }

    [Fact]
    [NotUnder(Profile.Tenant, "It has a tenant of its own.")]
    public async Task The_run_of_a_tenant_finds_its_finished_stages_after_a_sleep()
    {
        using var scope = Tenant.Use("acme");
        _broken = [];
        await Tasks.SubmitAsync(WorkflowNode.ToTask("sleeper", """
              - { id: first, capability: work, input: first }
              - { id: go, after: [first], wait-for: go/1 }
            """));
        await Wait.UntilAsync(() => Tasks.GetAsync("sleeper"), info => info.AsleepSince > 0);
        (await RefuseAsync("sleeper", new RetryOptions())).Code.ShouldBe("not-retryable");

        await node.Network.Get<SignalClient>().SendAsync("go", "1");

        (await Tasks.WaitAsync("sleeper").WaitAsync(Patience)).State.ShouldBe(TaskState.Completed);
    }

    private async Task FailAsync(string id, string[] broken, string stages)
    {
        _broken = broken;
        (await Tasks.RunAsync(WorkflowNode.ToTask(id, stages)).WaitAsync(Patience)).State.ShouldBe(TaskState.Failed);
    }

    private async Task<TaskEnded> RetryAsync(string id, RetryOptions? options = null, string[]? stillBroken = null)
    {
        _broken = stillBroken ?? [];
        Done.Clear();
        return await Tasks.WaitAsync((await Retries.RetryAsync(id, options)).RetryId).WaitAsync(Patience);
    }

    private Task<AgentNetException> RefuseAsync(string id, RetryOptions options) => Should.ThrowAsync<AgentNetException>(() => Retries.RetryAsync(id, options));

    public sealed class Node : IAsyncLifetime
    {
        internal LocalCluster Network { get; private set; } = null!;

        public async Task InitializeAsync() => Network = await LocalCluster.StartAsync(1, net => net.AddAgent<Clerk>());

        public async Task DisposeAsync() => await Network.DisposeAsync();
    }

    [Agent("clerk")]
    private sealed class Clerk
    {
        [Capability("work")]
        public static JsonElement Work(JsonElement input)
        {
            if (_broken.Contains($"{input}")) throw new PermanentTaskException("broken", $"{input} is broken.");

            Done.Enqueue($"{input}");
            return input;
        }
    }
}
