using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using AgentNet.Signals;
using AgentNet.Tenants;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Signals;

/// <summary>The signal "pull" has a trigger, see <see cref="GatewayNode"/>.</summary>
[Collection(nameof(GatewayNode))]
[NotUnder(Profile.Tenant, "A webhook has the tenant of its settings.")]
[Trait("Suite", "Smoke")]
public sealed class WebhookTests(GatewayNode node)
{
    private const string Opened = """{"action":"opened","order":"17","sender":{"login":"octocat"}}""";

    private SignalClient Signals => node.Services.GetRequiredService<SignalClient>();

    [Fact]
    public async Task An_event_that_is_delivered_twice_is_one_signal_and_starts_one_task()
    {
        var github = Add(new() { Kind = "github", Signal = "pull" });
        var (_, first) = await github.DeliverAsync(Opened, id: "72d3162e");
        var (_, second) = await github.DeliverAsync(Opened, id: "72d3162e");

        (first["existing"]!.GetValue<bool>(), second["existing"]!.GetValue<bool>()).ShouldBe((false, true));
        var task = first["starts"]!.AsArray().ShouldHaveSingleItem()!.ToString();
        second["starts"]![0]!.ToString().ShouldBe(task);
        (await node.GetAsync($"/v1/tasks/{task}?wait=20"))["result"]!.ToString().ShouldBe("Hello, octocat!");
    }

    [Theory]
    [InlineData("github", "", "webhook")]
    [InlineData("standard", "", "webhook")]
    [InlineData("standard", "", "svix")]
    [InlineData("hmac", "header:X-Event-Id", "")]
    public async Task The_id_of_the_sender_decides_what_is_a_duplicate(string kind, string place, string headerPrefix)
    {
        var sender = Add(new() { Kind = kind, EventId = place });
        await sender.DeliverAsync(Opened, "gid://event/1", headerPrefix: headerPrefix);
        await sender.DeliverAsync(Opened, "gid://event/2", headerPrefix: headerPrefix);
        var (status, again) = await sender.DeliverAsync("""{"order":"18"}""", "gid://event/2", headerPrefix: headerPrefix);

        (status, again["existing"]!.GetValue<bool>()).ShouldBe((200, true));
        (await FindKeysAsync(sender)).ShouldBe(["17", "17"]);
    }

    [Fact]
    public async Task An_event_that_Stripe_has_updated_before_it_repeats_it_is_a_duplicate()
    {
        var stripe = Add(new() { Kind = "stripe" });
        await stripe.DeliverAsync("""{"id":"evt_1","order":17,"pending_webhooks":2}""");
        var (status, again) = await stripe.DeliverAsync("""{"id":"evt_1","order":17,"pending_webhooks":1}""");

        (status, $"{again["id"]}", again["existing"]!.GetValue<bool>()).ShouldBe((200, $"{stripe.Name}-evt_1", true));
    }

    [Fact]
    public async Task An_event_that_an_earlier_release_has_stored_under_the_hash_of_its_body_is_a_duplicate()
    {
        var github = Add(new() { Kind = "github" });
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Opened)))[..32];
        await Signals.SendAsync(github.Name, "17", JsonNode.Parse(Opened), $"{github.Name}-{hash}");

        (await github.DeliverAsync(Opened)).Body["existing"]!.GetValue<bool>().ShouldBeTrue();
    }

    [Theory]
    [InlineData("stripe", "payment_intent.succeeded", "payment_intent.succeeded", true)]
    [InlineData("stripe", "payment_intent.succeeded", "payment_intent.payment_failed", false)]
    [InlineData("standard", "invoice.*", "invoice.paid", true)]
    [InlineData("standard", "invoice", "invoiceitem.created", false)]
    [InlineData("github", "pull_request", "pull_request", true)]
    [InlineData("github", "pull_request.opened", "pull_request", true)]
    [InlineData("github", "pull_request.closed", "pull_request", false)]
    [InlineData("github", "pull_request", "pull_request_review", false)]
    [InlineData("hmac", "orders/paid", "orders/paid", true)]
    [InlineData("hmac", "orders/paid", "orders/cancelled", false)]
    public async Task Only_events_of_the_listed_types_become_signals(string kind, string listed, string type, bool isTaken)
    {
        var sender = Add(new() { Kind = kind, Events = ["other", listed], EventType = kind == "hmac" ? "header:X-Topic" : "" });
        var (status, answer) = await sender.DeliverAsync(JsonSerializer.Serialize(new { id = "evt_1", type, action = "opened", order = "17" }), type: type);

        (status, answer["ignored"]?.GetValue<bool>()).ShouldBe(isTaken ? (200, null) : (202, true));
        (await FindKeysAsync(sender)).Count.ShouldBe(isTaken ? 1 : 0);
        (await FindLettersAsync(sender)).ShouldBeEmpty();
    }

    [Fact]
    public async Task The_form_that_GitHub_sends_by_default_is_read()
    {
        var github = Add(new() { Kind = "github" });
        await github.DeliverAsync($"payload={WebUtility.UrlEncode("""{"order":"größe & c++"}""")}", contentType: "application/x-www-form-urlencoded");

        (await FindKeysAsync(github)).ShouldBe(["größe & c++"]);
    }

    [Theory]
    [InlineData("""{"order":null}""", "invalid-request")]
    [InlineData("""{"order":""}""", "invalid-request")]
    [InlineData("""{"order":"17","sender":{}}""", "template-unresolved")]
    [InlineData("""{"order":"17","sender":{"login":5}}""", "schema-violation")]
    [InlineData("""{"order":"17","order":"18"}""", "invalid-json")]
    [InlineData("""{"order":"\ud83d"}""", "invalid-json")]
    [InlineData("<order/>", "invalid-json")]
    [InlineData("null", "invalid-json")]
    [InlineData("", "invalid-json")]
    public async Task An_event_that_cannot_be_used_is_acknowledged_and_kept_once(string body, string code)
    {
        var github = Add(new() { Kind = "github", Signal = "pull" });
        await github.DeliverAsync(body, id: "1");
        var (status, answer) = await github.DeliverAsync(body, id: "1");

        (status, $"{answer["problem"]!["code"]}").ShouldBe((202, code));
        var letter = (await FindLettersAsync(github)).ShouldHaveSingleItem();
        ($"{letter["id"]}", $"{letter["type"]}").ShouldBe(($"{answer["deadLetter"]}", "push"));
        (letter["content"] is JsonObject json ? json.ToJsonString() : $"{letter["content"]}").ShouldBe(body);
    }

    [Fact]
    public async Task An_event_that_is_too_large_is_a_dead_letter_without_content()
    {
        var github = Add(new() { Kind = "github", Events = ["issues.opened"] });
        var body = JsonSerializer.Serialize(new { action = "opened", order = "17", text = new string('x', 2 << 20) });

        (await github.DeliverAsync(body, type: "issues")).Status.ShouldBe(202);
        var letter = (await FindLettersAsync(github)).ShouldHaveSingleItem();
        ($"{letter["problem"]!["code"]}", letter["content"]).ShouldBe(("payload-too-large", null));
    }

    [Fact]
    public async Task A_dead_letter_becomes_a_signal_of_its_tenant_once_the_setting_is_corrected()
    {
        var stripe = Add(new() { Kind = "stripe", Tenant = "acme" });
        var id = (await stripe.DeliverAsync("""{"id":"evt_1","number":"acme~17"}""")).Body["deadLetter"];
        $"{(await node.PostAsync($"/v1/deadletters/{id}/resend", new { }))["code"]}".ShouldBe("invalid-request");
        $"{(await FindLettersAsync(stripe)).ShouldHaveSingleItem()["tenant"]}".ShouldBe("acme");

        stripe.Options.Key = "number";
        stripe.Options.Tenant = "other";
        $"{(await node.PostAsync($"/v1/deadletters/{id}/resend", new { }))["content"]!["id"]}".ShouldBe($"{stripe.Name}-evt_1");

        (await FindLettersAsync(stripe)).ShouldBeEmpty();
        using (Tenant.Use("acme")) (await FindKeysAsync(stripe)).ShouldBe(["acme~17"]);
    }

    [Fact]
    public async Task An_event_that_its_sender_repeats_with_success_is_no_dead_letter_any_more()
    {
        var stripe = Add(new() { Kind = "stripe" });
        await stripe.DeliverAsync("""{"id":"evt_1","number":17}""");
        stripe.Options.Key = "number";

        (await stripe.DeliverAsync("""{"id":"evt_1","number":17}""")).Status.ShouldBe(200);
        (await FindLettersAsync(stripe)).ShouldBeEmpty();
    }

    [Fact]
    public async Task While_the_network_is_busy_Stripe_is_asked_to_repeat_and_the_event_of_GitHub_is_kept()
    {
        var tasks = node.Services.GetRequiredService<AgentNet.Tasks.TaskClient>();
        string[] ids = ["crowd~hook-1", "crowd~hook-2"];
        foreach (var id in ids) await tasks.SubmitAsync(new Messages.TaskRequest { Id = id, Capability = "wait" });
        var stripe = Add(new() { Kind = "stripe", Signal = "pull", Tenant = "crowd" });
        var github = Add(new() { Kind = "github", Signal = "pull", Tenant = "crowd" });

        (await stripe.DeliverAsync(Opened)).Status.ShouldBe(429);
        $"{(await github.DeliverAsync(Opened)).Body["problem"]!["code"]}".ShouldBe("tenant-full");

        (await FindLettersAsync(stripe)).ShouldBeEmpty();
        foreach (var id in ids) await tasks.CancelAsync(new Messages.CancelTasks { TaskId = id });
    }

    [Fact]
    public async Task An_event_that_is_not_signed_is_refused_and_not_kept()
    {
        var github = Add(new() { Kind = "github" });
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/v1/hooks/{github.Name}") { Content = JsonContent.Create(new { }) };
        request.Headers.Add("X-Hub-Signature-256", $"sha256={new string('0', 64)}");

        (await node.RefusalOfAsync(request)).ShouldBe("401 signature-invalid");
        (await FindLettersAsync(github)).ShouldBeEmpty();
        $"{(await node.PostAsync($"/v1/hooks/{github.Name}", new { }))["code"]}".ShouldBe("signature-invalid");
        $"{(await node.PostAsync("/v1/hooks/unknown", new { }))["code"]}".ShouldBe("unknown-webhook");
    }

    private WebhookSender Add(WebhookOptions options)
    {
        options.Key = "order";
        return new WebhookSender(node.Http, node.Services, options);
    }

    private async Task<List<string>> FindKeysAsync(WebhookSender sender) =>
        [.. (await Signals.ListAsync(limit: 1000)).Select(kept => kept.Signal.Split('/', 2)).Where(topic => topic[0] == sender.Name).Select(topic => topic[1])];

    private async Task<List<JsonNode>> FindLettersAsync(WebhookSender sender) =>
        [.. (await node.GetAsync("/v1/deadletters"))["deadLetters"]!.AsArray().OfType<JsonNode>().Where(letter => $"{letter["webhook"]}" == sender.Name)];
}
