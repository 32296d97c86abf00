using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Hosting;

namespace AgentNet.Gateway.Tests.Tasks;

/// <summary>Retries over HTTP, on a node with clients, tenants and encrypted payloads.</summary>
public sealed class RetryTests(RetryTests.Node node) : IClassFixture<RetryTests.Node>
{
    private static readonly ConcurrentDictionary<string, bool> Fixed = [];

    private readonly AgentNetHttpClient _full = node.Connect("full");

    [Theory]
    [InlineData(10)]
    [InlineData(100_000)]
    public async Task A_retry_has_the_input_and_labels_of_the_failed_task(int size)
    {
        var (id, input) = ($"size-{size}", new string('x', size));
        await FailAsync(_full, id, input, new RemoteTaskOptions { Id = id, Labels = new Dictionary<string, string> { ["shop"] = "1" } });
        (await _full.RetryAsync(id, new RemoteRetryOptions { DryRun = true })).RetryId.ShouldBe($"{id}.retry-1");
        (await _full.GetTaskAsync(id)).RetriedAs.ShouldBeNull();

        var retries = await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => _full.RetryAsync(id)));

        retries.Count(retry => !retry.Existing).ShouldBe(1);
        (await _full.WaitAsync<string>($"{id}.retry-1")).ShouldBe(input);
        (await _full.GetInputAsync<string>($"{id}.retry-1")).ShouldBe(input);
        (await _full.GetTaskAsync(id)).RetriedAs.ShouldBe($"{id}.retry-1");
        var retry = await _full.GetTaskAsync($"{id}.retry-1");
        retry.RetryOf.ShouldBe([id]);
        retry.Labels!["shop"].ShouldBe("1");
        $"{retry.Input}".ShouldBe(size < 1000 ? input : "");
        (await RefuseAsync(() => _full.RetryAsync(retry.Id))).ShouldBe("409 not-retryable");
    }

    [Fact]
    [NotUnder(Profile.Tenant, "It has tenants of its own, and an operator.")]
    public async Task A_tenant_retries_only_its_own_tasks_and_the_audit_log_has_no_dry_runs()
    {
        var (acme, beta) = (node.Connect("acme"), node.Connect("beta"));
        await FailAsync(acme, "order", "of acme");

        (await RefuseAsync(() => beta.RetryAsync("order"))).ShouldBe("404 unknown-task");
        (await RefuseAsync(() => beta.RetryAsync("acme~order"))).ShouldBe("404 unknown-task");
        (await RefuseAsync(() => beta.GetHistoryAsync("acme~order"))).ShouldBe("404 unknown-task");
        (await RefuseAsync(() => beta.GetInputAsync<string>("acme~order"))).ShouldBe("404 unknown-task");
        await acme.RetryAsync("order", new RemoteRetryOptions { DryRun = true });
        (await acme.RetryAsync("order")).RetryId.ShouldBe("order.retry-1");

        (await acme.GetTaskAsync("order.retry-1")).RetryOf.ShouldBe(["order"]);
        (await _full.GetTaskAsync("acme~order")).RetriedAs.ShouldBe("acme~order.retry-1");
        var rows = await Wait.UntilAsync(
            async () => (await GetAsync("/v1/audit?action=tasks.retry&tenant=acme"))["rows"]!.AsArray(), rows => rows.Count > 0);
        rows.Select(row => $"{row!["client"]} {row["target"]} {row["count"]}").ShouldBe(["acme order 1"]);
    }

    [Fact]
    public async Task A_retry_may_use_only_what_both_clients_may_use()
    {
        var (limited, other) = (node.Connect("limited"), node.Connect("other"));
        await FailAsync(limited, "by-limited", "call 1");
        await FailAsync(_full, "by-full", "call 2");

        (await RefuseAsync(() => other.RetryAsync("by-full"))).ShouldBe("403 not-allowed");
        (await RefuseAsync(() => other.GetInputAsync<string>("by-full"))).ShouldBe("403 not-allowed");
        $"{(await other.GetTaskAsync("by-full")).Input}".ShouldBe("");

        (await RefuseAsync(async () => await _full.WaitAsync<string>((await _full.RetryAsync("by-limited")).RetryId))).ShouldBe("failed not-allowed");
        (await RefuseAsync(async () => await _full.WaitAsync<string>((await limited.RetryAsync("by-full")).RetryId))).ShouldBe("failed not-allowed");
        $"{(await GetAsync("/v1/tasks/by-full.retry-1"))["client"]}".ShouldBe("limited");
    }

    [Fact]
    public async Task A_dependent_task_follows_the_retry_of_its_dependency()
    {
        await FailAsync(_full, "source", "Ada");
        await _full.SubmitAsync("greet", JsonNode.Parse("""{"name":{"$from":"source"}}"""), new RemoteTaskOptions { Id = "dependent" });
        (await RefuseAsync(() => _full.RetryAsync("dependent"))).ShouldBe("409 dependency-not-retried");

        await _full.RetryAsync("source");

        (await _full.WaitAsync<string>((await _full.RetryAsync("dependent")).RetryId)).ShouldBe("Hello, Ada!");
    }

    [Fact]
    [NotUnder(Profile.SecondTenant, "Workers belong to the whole network.")]
    public async Task A_worker_that_had_begun_begins_again_only_after_a_confirmation()
    {
        await _full.SendAsync<JsonNode>(HttpMethod.Post, "/v1/agents", new { id = "printer-1", capabilities = new[] { new { name = "print" } } });
        await _full.SubmitAsync("delegate", "print", new RemoteTaskOptions { Id = "letter" });
        await GetAsync("/v1/work?agent=printer-1&wait=20");
        await _full.CancelAsync("letter");

        var plan = await _full.RetryAsync("letter", new RemoteRetryOptions { DryRun = true });
        plan.Again.ShouldHaveSingleItem().Note.ShouldBe("the worker printer had begun it, and begins again");
        (await RefuseAsync(() => _full.RetryAsync("letter"))).ShouldBe("409 confirmation-needed");
        (await Should.ThrowAsync<AgentNetHttpException>(() => _full.RetryAsync(plan.Again[0].TaskId!))).Message.ShouldEndWith("agentnet retry letter");

        await _full.CancelAsync((await _full.RetryAsync("letter", new RemoteRetryOptions { Confirm = true })).RetryId);
    }

    [Fact]
    [NotUnder(Profile.SecondTenant, "The audit log belongs to the whole network.")]
    public async Task An_export_is_decrypted_and_audited_and_only_for_operators_who_may_see_the_task()
    {
        await _full.SubmitAsync("delegate", "print-nothing", new RemoteTaskOptions { Id = "exported", MaxRetries = 0 });
        await RefuseAsync(() => _full.WaitAsync<string>("exported"));

        (await ExportAsync("full"))!["input"]!.GetValue<string>().ShouldBe("print-nothing");

        (await GetAsync("/v1/audit")).ToJsonString().ShouldContain("tasks.export");
        (await RefuseAsync(() => ExportAsync("other"))).ShouldStartWith("403");
        (await RefuseAsync(() => ExportAsync("limited-operator"))).ShouldStartWith("403");
        (await RefuseAsync(() => ExportAsync("acme-operator"))).ShouldBe("404 unknown-task");

        Task<JsonNode?> ExportAsync(string client) => node.Connect(client).SendAsync<JsonNode>(HttpMethod.Post, "/v1/tasks/exported/export");
    }

    [Fact]
    public async Task Wrong_requests_start_nothing()
    {
        await FailAsync(_full, "wrong", "wrong");
        (await RefuseAsync(() => _full.RetryAsync("wrong", new RemoteRetryOptions { Reuse = true }))).ShouldBe("422 invalid-request");
        (await RefuseAsync(() => _full.RetryAsync("wrong", new RemoteRetryOptions { From = "nothing" }))).ShouldBe("422 unknown-step");
        (await RefuseAsync(() => _full.SendAsync<JsonNode>(HttpMethod.Post, "/v1/tasks/wrong/retry?dryRun=true"))).ShouldBe("400 invalid-query");
        (await RefuseAsync(() => _full.SendAsync<JsonNode>(HttpMethod.Post, "/v1/tasks/wrong/retry", new { dry = true }))).ShouldBe("400 invalid-json");
        (await RefuseAsync(() => GetAsync("/v1/tasks?held=yes"))).ShouldBe("400 invalid-query");

        await _full.AskAsync<string>("greet", new Person("Ada"), new RemoteTaskOptions { Id = "wrong.retry-1" });
        (await RefuseAsync(() => _full.SendAsync<JsonNode>(HttpMethod.Post, "/v1/tasks/wrong/retry"))).ShouldBe("409 not-retryable");
        (await _full.GetTaskAsync("wrong")).RetriedAs.ShouldBeNull();
    }

    /// <summary>Runs a task that fails, and then corrects the bug.</summary>
    private static async Task FailAsync(AgentNetHttpClient client, string id, string input, RemoteTaskOptions? options = null)
    {
        Fixed.TryRemove(input, out _);
        (await RefuseAsync(() => client.AskAsync<string>("echo", input, options ?? new RemoteTaskOptions { Id = id }))).ShouldBe("failed broken");
        Fixed[input] = true;
    }

    private static async Task<string> RefuseAsync(Func<Task> request)
    {
        var refusal = await Should.ThrowAsync<AgentNetHttpException>(request);
        return $"{(refusal.StatusCode is HttpStatusCode status ? $"{(int)status}" : "failed")} {refusal.Code}";
    }

    private async Task<JsonNode> GetAsync(string path) => (await _full.SendAsync<JsonNode>(HttpMethod.Get, path))!;

    public sealed class Node : NodeFixture
    {
        private static readonly string[] Clients = ["full", "acme", "beta", "limited", "other", "acme-operator", "limited-operator"];

        private readonly List<AgentNetHttpClient> _clients = [];

        public AgentNetHttpClient Connect(string client)
        {
            _clients.Add(new AgentNetHttpClient(Url, client));
            return _clients[^1];
        }

        protected override IHost Build() => GatewayNode.Create(
            DataFolder,
            net => net.AddAgent<TestAgent>().AddAgent<Parrot>(),
            [
                .. Clients.Select(name => ($"Gateway:Clients:{name}:Key", name)),
                .. Clients.Select(name => ($"Gateway:Clients:{name}:Role", name == "full" ? "full" : name.EndsWith("operator") ? "operator" : "user")),
                ("Gateway:Clients:acme:Tenant", "acme"),
                ("Gateway:Clients:beta:Tenant", "beta"),
                ("Gateway:Clients:acme-operator:Tenant", "acme"),
                ("Gateway:Clients:limited-operator:May:0", "echo"),
                ("Gateway:Clients:limited:May:0", "echo"),
                ("Gateway:Clients:other:May:0", "greet"),
                ("AgentNet:Seal:Keys:0", Convert.ToBase64String(Enumerable.Repeat((byte)3, 32).ToArray())),
                ("AgentNet:TimeToFinish", "1s"),
            ]);

        public override Task DisposeAsync()
        {
            _clients.ForEach(client => client.Dispose());
            return base.DisposeAsync();
        }
    }

    [Agent("parrot")]
    private sealed class Parrot
    {
        [Capability("echo")]
        public static async Task<string> EchoAsync(string text, TaskContext context) =>
            !Fixed.ContainsKey(text) ? throw new PermanentTaskException("broken", "It is broken.")
            : text.StartsWith("call", StringComparison.Ordinal) ? await context.CallAsync<string>("greet", new Person(text))
            : text;

        [Capability("delegate")]
        public static Task<string> DelegateAsync(string capability, TaskContext context) => context.CallAsync<string>(capability, null);
    }
}
