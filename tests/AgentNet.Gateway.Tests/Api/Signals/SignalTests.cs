using System.Net.Http.Json;
using System.Text.Json.Nodes;
using AgentNet.Signals;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Signals;

[Collection(nameof(GatewayNode))]
[Trait("Suite", "Smoke")]
public sealed class SignalTests(GatewayNode node)
{
    [Fact]
    public async Task A_signal_is_kept_until_a_task_waits_for_it_and_can_be_deleted()
    {
        var sent = await SendAsync("/v1/signals/push/octo%2Frepo?keepFor=2d", new { commit = 7 }, "push-1");
        (sent["id"]!.ToString(), sent["wakes"]!.GetValue<int>()).ShouldBe(("push-1", 0));
        (sent["keptUntil"]!.GetValue<DateTimeOffset>() - DateTimeOffset.UtcNow).TotalDays.ShouldBe(2, tolerance: 0.1);

        var kept = (await node.GetAsync("/v1/signals?pageSize=1000"))["signals"]!.AsArray().Single(signal => signal!["id"]!.ToString() == "push-1");
        kept!["signal"]!.ToString().ShouldBe("push/octo/repo");

        (await node.Http.DeleteAsync("/v1/signals/push-1")).EnsureSuccessStatusCode();
        (await node.RefusalOfAsync(new(HttpMethod.Delete, "/v1/signals/push-1"))).ShouldBe("404 unknown-signal");
    }

    [Fact]
    public async Task The_same_signal_under_the_same_id_is_sent_once()
    {
        (await SendAsync("/v1/signals/payment/1", new { amount = 80 }, "pay-1"))["existing"]!.GetValue<bool>().ShouldBeFalse();
        (await SendAsync("/v1/signals/payment/1", new { amount = 80 }, "\"pay-1\""))["existing"]!.GetValue<bool>().ShouldBeTrue();
        (await SendAsync("/v1/signals/payment/1", new { amount = 90 }, "pay-1"))["code"]!.ToString().ShouldBe("duplicate-id");
        (await SendAsync("/v1/signals/payment/2", new { amount = 80 }, "pay-1"))["code"]!.ToString().ShouldBe("duplicate-id");
    }

    [Theory]
    [InlineData("/v1/signals/pay%20ment/1", "invalid-id")]
    [InlineData("/v1/signals/payment/1?id=acme~1", "invalid-id")]
    [InlineData("/v1/signals/payment/1?keepFor=5", "invalid-query")]
    [InlineData("/v1/signals/payment/1?keepFor=5s", "invalid-request")]
    [InlineData("/v1/signals/payment/1?keepfor=1d", "invalid-query")]
    public async Task A_wrong_signal_is_refused(string path, string code) => (await SendAsync(path, new { }))["code"]!.ToString().ShouldBe(code);

    [Fact]
    public async Task Large_content_is_refused() =>
        (await SendAsync("/v1/signals/payment/1", new string('x', 1 << 20)))["code"]!.ToString().ShouldBe("payload-too-large");

    [Fact]
    public async Task A_signal_wakes_the_task_that_waits_for_it()
    {
        await SleepAsync("ship-1", "42");

        (await SendAsync("/v1/signals/payment/42", new { amount = 80 }))["wakes"]!.GetValue<int>().ShouldBe(1);
        (await node.GetAsync("/v1/tasks/ship-1?wait=20"))["result"]!.ToString().ShouldBe("80");
    }

    [Theory]
    [InlineData("dependabot[bot] o'neil@größe 100%2F?", 1)]
    [InlineData("two\nlines\0", 1)]
    [InlineData("长", 5000)]
    public async Task A_key_is_any_text(string part, int times)
    {
        var (key, task) = (string.Concat(Enumerable.Repeat(part, times)), $"ship-{Guid.NewGuid():n}");
        var signals = node.Services.GetRequiredService<SignalClient>();
        await SleepAsync(task, $"{key}a");

        (await signals.SendAsync("payment", $"{key}b", new { amount = 1 })).Wakes.ShouldBe(0);
        (await signals.SendAsync("payment", $"{key}a", new { amount = 80 })).Wakes.ShouldBe(1);
        (await node.GetAsync($"/v1/tasks/{task}?wait=20"))["result"]!.ToString().ShouldBe("80");
        (await signals.ListAsync(limit: 1000)).ShouldAllBe(kept => kept.Signal.Length < 300 && !kept.Signal.Any(char.IsControl));
    }

    [Fact]
    public async Task A_signal_for_all_wakes_each_task_once()
    {
        await SleepAsync("ship-2", "43", payments: 2);
        await SleepAsync("ship-3", "43");

        (await SendAsync("/v1/signals/payment/43?forAll=true", new { amount = 1 }))["wakes"]!.GetValue<int>().ShouldBe(2);
        (await node.GetAsync("/v1/tasks/ship-3?wait=20"))["result"]!.ToString().ShouldBe("1");
        await UntilWaitingAsync("ship-2");
        await SendAsync("/v1/signals/payment/43", new { amount = 2 });
        (await node.GetAsync("/v1/tasks/ship-2?wait=20"))["result"]!.ToString().ShouldBe("1 and 2");
    }

    [Fact]
    public async Task A_task_gets_the_signals_that_were_sent_before_the_oldest_first()
    {
        await SendAsync("/v1/signals/payment/early", new { amount = 80 });
        await SendAsync("/v1/signals/payment/early", new { amount = 20 });

        (await ShipAsync(new { id = "early", payments = 3, atMost = "0s" }))["result"]!.ToString().ShouldBe("80 and 20 and nothing");
    }

    [Fact]
    public async Task A_signal_with_other_content_than_the_task_expects_ends_it_with_an_explanation()
    {
        await SendAsync("/v1/signals/payment/wrong", new { amount = "a lot" });

        var problem = (await ShipAsync(new { id = "wrong" }))["problem"]!;
        problem["code"]!.ToString().ShouldBe("signal-mismatch");
        problem["message"]!.ToString().ShouldContain("/amount");
    }

    [Fact]
    public async Task A_retry_from_the_wait_takes_the_corrected_signal()
    {
        await SendAsync("/v1/signals/payment/corrected", new { amount = "a lot" });
        var failed = await ShipAsync(new { id = "corrected" });
        await SendAsync("/v1/signals/payment/corrected", new { amount = 80 });

        var retry = await node.PostAsync($"/v1/tasks/{failed["id"]}/retry", new { from = "payment/corrected", confirm = true });

        (await node.GetAsync($"/v1/tasks/{retry["retryId"]}?wait=20"))["result"]!.ToString().ShouldBe("80");
    }

    private async Task SleepAsync(string taskId, string order, int payments = 1)
    {
        await node.PostAsync("/v1/tasks", new { id = taskId, capability = "ship", input = new { id = order, payments } });
        await UntilWaitingAsync(taskId);
    }

    private Task UntilWaitingAsync(string taskId) => Wait.UntilAsync(async () =>
        (await node.GetAsync("/v1/signals/waiting"))["tasks"]!.AsArray().Any(task => task!["taskId"]!.ToString() == taskId));

    private Task<JsonNode> ShipAsync(object order) => node.PostAsync("/v1/tasks?wait=20", new { capability = "ship", input = order });

    private async Task<JsonNode> SendAsync(string path, object content, string key = "")
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path) { Content = JsonContent.Create(content), Headers = { { "Idempotency-Key", key } } };
        using var answer = await node.Http.SendAsync(request);
        return JsonNode.Parse(await answer.Content.ReadAsStringAsync())!;
    }
}
