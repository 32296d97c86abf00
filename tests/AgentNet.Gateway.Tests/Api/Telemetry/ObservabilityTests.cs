using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using AgentNet.Telemetry;
using Microsoft.Extensions.AI;
using Microsoft.Extensions.DependencyInjection;

namespace AgentNet.Gateway.Tests.Telemetry;

/// <summary>What docs/deploy/observability promises.</summary>
[Collection(nameof(GatewayNode))]
public sealed partial class ObservabilityTests(GatewayNode node)
{
    [Fact]
    public async Task Every_metric_of_the_dashboard_and_the_alerts_exists()
    {
        var used = Directory.GetFiles(FindDocs("deploy/observability")).SelectMany(file => MetricName().Matches(File.ReadAllText(file))).Select(name => name.Value).ToHashSet();
        await node.PostAsync("/v1/tasks?wait=true", new { capability = "greet", input = new { name = "Ada" } });

        // A task is counted just after its client has the answer.
        await Wait.UntilAsync(FindMissingAsync, missing => missing.Count == 0);
        used.Count.ShouldBeGreaterThan(10);

        async Task<List<string>> FindMissingAsync()
        {
            // As the models of agents are set up.
            var usage = new UsageDetails { InputTokenCount = 1, OutputTokenCount = 1 };
            var parrot = new TestModel((messages, _) => new TextContent(messages[^1].Text)) { UsagePerAnswer = usage };
            using var model = parrot.AsBuilder().UseOpenTelemetry(sourceName: AgentNetMetrics.Name).Build();
            await model.GetResponseAsync("Hello.");
            return [.. used.Except(await ReadMetricsAsync())];
        }
    }

    [Fact]
    public async Task Another_node_in_the_process_neither_adds_nor_ends_metrics()
    {
        using (var other = new ServiceCollection().AddMetrics().BuildServiceProvider())
        {
            var meter = other.GetRequiredService<IMeterFactory>().Create(AgentNetMetrics.Name);
            meter.CreateCounter<long>("agentnet.foreign").Add(1);
            meter.CreateCounter<long>("agentnet.dead_letters", "{message}", "Messages that no agent accepted.").Add(1);
        }

        // An ended metric is exported once more, and answers are cached for a moment. So two new values must pass.
        var own = node.Services.GetRequiredService<IMeterFactory>().Create(AgentNetMetrics.Name);
        foreach (var name in (string[])["first", "second"])
        {
            own.CreateCounter<long>(name).Add(1);
            (await Wait.UntilAsync(ReadMetricsAsync, names => names.Contains($"{name}_total"))).ShouldNotContain("agentnet_foreign_total");
        }

        (await ReadMetricsAsync()).ShouldContain("agentnet_dead_letters_total");
    }

    [Fact]
    public void Every_alert_says_where_it_is_told_what_to_do()
    {
        var alerts = File.ReadAllText(Path.Combine(FindDocs("deploy/observability"), "alerts.yaml")).Split("- alert: ").Skip(1).ToList();
        var headings = File.ReadLines(FindDocs("operations.md")).Where(line => line.StartsWith("## ", StringComparison.Ordinal)).Select(line => line[3..].ToLowerInvariant().Replace(' ', '-')).ToList();

        alerts.ShouldNotBeEmpty();
        alerts.ShouldAllBe(alert => headings.Contains(Runbook().Match(alert).Groups[1].Value));
    }

    private async Task<HashSet<string>> ReadMetricsAsync() =>
        [.. (await node.Http.GetStringAsync("/metrics")).Split('\n').Where(line => !line.StartsWith('#')).Select(line => line.Split('{', ' ')[0])];

    [GeneratedRegex(@"\b(agentnet|gen_ai_client|http_server|dotnet)_[a-z_]+\b")]
    private static partial Regex MetricName();

    [GeneratedRegex(@"runbook: docs/operations\.md#(\S+)")]
    private static partial Regex Runbook();

    private static string FindDocs(string name) => RepositoryRoot.Find($"docs/{name}");
}
