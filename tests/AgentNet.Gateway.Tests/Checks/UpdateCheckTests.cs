using System.Net;
using System.Net.Sockets;
using AgentNet.Node.Updates;
using AgentNet.Signals;
using AgentNet.Storage;
using AgentNet.Tenants;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using ModelContextProtocol.Client;
using ModelContextProtocol.Server;

namespace AgentNet.Gateway.Tests.Checks;

public sealed class UpdateCheckTests(ShopNode node) : IClassFixture<ShopNode>
{
    [Theory]
    [InlineData("")]
    [InlineData("reworded")]
    [InlineData("longer delay")]
    [InlineData("new step")]
    public async Task Everything_goes_on_after_a_harmless_change(string change)
    {
        var report = await CheckAsync(new Shop(change));

        // The task "ship" waits inside a step.
        report.Verdicts.Where(verdict => verdict.Forecast != Forecast.GoesOn && verdict.Name != "ship").ShouldBeEmpty();
        report.Verdicts.Select(verdict => verdict.Name).Order().ShouldBe(["clerk", "clerk", "deliver", "desk", "desk", "mail", "order", "pack", "ship"]);
        report.Verdicts.ShouldAllBe(verdict => verdict.Tenant == "acme");
    }

    [Theory]
    [InlineData("other price", "order", nameof(Forecast.Held), "call-changed")]
    [InlineData("other type", "order", nameof(Forecast.Held), "stored-data-mismatch")]
    [InlineData("renamed step", "order", nameof(Forecast.Warned), "work-replaced")]
    [InlineData("throws", "order", nameof(Forecast.Fails), "agent-error")]
    [InlineData("no orders", "order", nameof(Forecast.Stranded), "unknown-capability")]
    [InlineData("number as input", "mail", nameof(Forecast.Fails), "schema-violation")]
    [InlineData("renamed tool", "clerk", nameof(Forecast.Held), "stored-data-mismatch")]
    [InlineData("renamed tool", "desk", nameof(Forecast.Held), "stored-data-mismatch")]
    public async Task A_harmful_change_is_found(string change, string task, string forecast, string code)
    {
        var report = await CheckAsync(new Shop(change));

        var verdict = Find(report, task);
        ($"{verdict.Forecast}", verdict.Code).ShouldBe((forecast, code), verdict.Reason);
        report.ExitCode.ShouldBe(CheckReport.Harmful);
    }

    [Fact]
    public async Task A_changed_call_that_holds_nothing_is_reported_too() =>
        Find(await CheckAsync(new Shop("other price"), ("AgentNet:Tasks:ChangedCalls", "warn")), "order").Forecast.ShouldBe(Forecast.Warned);

    [Fact]
    public async Task A_team_with_a_new_member_is_rebuilt()
    {
        var report = await CheckAsync(new Shop("new member"));

        Find(report, "desk").Forecast.ShouldBe(Forecast.Rebuilt);
        Find(report, "desk", isThread: true).Forecast.ShouldBe(Forecast.Rebuilt);
        Find(report, "clerk", isThread: true).Forecast.ShouldBe(Forecast.GoesOn);
    }

    [Fact]
    public async Task A_build_that_would_not_start_gets_no_forecast() =>
        (await Should.ThrowAsync<AgentNetException>(node.CheckAsync(new Shop("rule without a tool")))).Code.ShouldBe("rule-unmatched");

    [Fact]
    public async Task A_thread_whose_agent_is_gone_is_stranded() =>
        Find(await CheckAsync(new Shop("no clerk")), "clerk", isThread: true).Forecast.ShouldBe(Forecast.Stranded);

    [Theory]
    [InlineData("", "ship", "The task waits inside 'ship'")]
    [InlineData("new step with a result", "order", "The code begins the step 'rate'")]
    public async Task What_the_check_cannot_see_is_unknown_and_no_success(string change, string task, string reason)
    {
        var report = await CheckAsync(new Shop(change));

        Find(report, task).Forecast.ShouldBe(Forecast.Unknown);
        Find(report, task).Reason.ShouldStartWith(reason);
        report.ExitCode.ShouldBe(CheckReport.Incomplete);
    }

    [Fact]
    public async Task A_request_outside_of_a_step_is_not_sent()
    {
        using var server = new TcpListener(IPAddress.Loopback, 0);
        server.Start();
        using var http = new HttpClient();

        var report = await CheckAsync(new Shop { OutsideOfSteps = _ => http.PostAsync($"http://{server.LocalEndpoint}/", content: null) });

        Find(report, "order").Reason.ShouldStartWith("The code sends a POST request to 127.0.0.1");
        server.Pending().ShouldBeFalse();
    }

    [Theory]
    [InlineData(false, nameof(Forecast.GoesOn))]
    [InlineData(true, nameof(Forecast.Unknown))]
    public async Task The_tools_of_an_MCP_server_can_be_listed_but_not_called(bool isCalled, string forecast)
    {
        var calls = 0;
        var builder = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        builder.Services.AddMcpServer().WithHttpTransport().WithTools([McpServerTool.Create(() => ++calls, new() { Name = "pay" })]);
        await using var server = builder.Build();
        server.MapMcp();
        await server.StartAsync();

        var verdict = Find(await CheckAsync(new Shop { OutsideOfSteps = UseServerAsync }), "order");

        ($"{verdict.Forecast}", calls).ShouldBe((forecast, 0), verdict.Reason);

        async Task UseServerAsync(TaskContext context)
        {
            await using var client = await McpClient.CreateAsync(new HttpClientTransport(new() { Endpoint = new(server.Urls.Single()) }));
            var tool = (await client.ListToolsAsync()).Single();
            if (isCalled) await tool.CallAsync();
        }
    }

    [Fact]
    public async Task Shared_state_and_messages_outside_of_a_step_are_refused()
    {
        Func<TaskContext, Task>[] deeds = [context => context.State.SetAsync("key", 1), context => context.SendAsync("bank", "charge")];
        foreach (var deed in deeds)
        {
            var verdict = Find(await CheckAsync(new Shop { OutsideOfSteps = deed }), "order");
            (verdict.Forecast, verdict.Code).ShouldBe((Forecast.Unknown, "check-refused"), verdict.Reason);
        }
    }

    [Fact]
    public async Task The_report_of_a_sealed_store_quotes_no_input() =>
        (await CheckAsync(new Shop("throws"))).Verdicts.ShouldAllBe(verdict => !$"{verdict.Reason}".Contains("pelican"));

    [Theory]
    [InlineData("AgentNet:Seal:Keys:0", "AQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQEBAQE=", "payload-sealed")]
    [InlineData("AgentNet:Service", "another", "check-failed")]
    public async Task Wrong_settings_give_no_forecast(string key, string value, string code) =>
        (await Should.ThrowAsync<AgentNetException>(node.CheckAsync(new Shop(), (key, value)))).Code.ShouldBe(code);

    [Fact]
    public async Task A_missing_store_is_not_created()
    {
        using var folder = new TemporaryFolder();

        var check = node.CheckAsync(new Shop(), ("AgentNet:DataFolder", folder.Path), ("AgentNet:Database", null));

        (await Should.ThrowAsync<AgentNetException>(check)).Code.ShouldBe("store-unavailable");
        Directory.GetFileSystemEntries(folder.Path).ShouldBeEmpty();
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_task_that_is_forecast_as_held_is_held_and_then_no_longer_fails_the_check()
    {
        var own = new ShopNode();
        await own.InitializeAsync();
        try
        {
            var forecast = Find(await own.CheckAsync(new Shop("other price")), "deliver");

            await own.DeployAsync("other price");
            using (Tenant.Use("acme"))
            {
                await own.Services.GetRequiredService<SignalClient>().SendAsync("lost", "pelican");
                (await Wait.UntilAsync(() => own.Tasks.GetAsync("deliver"), task => task.IsHeld)).Problem.Message.ShouldStartWith(forecast.Reason!);
            }

            Find(await own.CheckAsync(new Shop("other price")), "deliver").Forecast.ShouldBe(Forecast.StillHeld);
            Find(await own.CheckAsync(new Shop()), "deliver").Forecast.ShouldBe(Forecast.GoesOn);
        }
        finally
        {
            await own.DisposeAsync();
        }
    }

    private static Verdict Find(CheckReport report, string name, bool isThread = false) =>
        report.Verdicts.Single(verdict => verdict.Name == name && verdict.IsThread == isThread);

    /// <summary>No check may have an effect, or change what the tasks and threads have stored.</summary>
    private async Task<CheckReport> CheckAsync(Shop shop, params (string Key, string? Value)[] settings)
    {
        var before = await ReadStoreAsync();

        var report = await node.CheckAsync(shop, settings);

        shop.Effects.ShouldBeEmpty();
        (await ReadStoreAsync()).ShouldBe(before);
        return report;
    }

    private Task<List<string>> ReadStoreAsync() => node.Services.GetRequiredService<Database>().ReadRowsAsync(
        $"SELECT owner, hash FROM payloads UNION ALL SELECT persistence_id, manifest FROM journal WHERE persistence_id LIKE '%@%' ORDER BY 1, 2",
        row => $"{row[0]} {row[1]}");
}
