using AgentNet.Messages;
using AgentNet.Storage;
using AgentNet.Tasks;
using AgentNet.Tenants;
using AgentNet.Tests.Storage;
using LinqToDB.Data;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace AgentNet.Tests.Tasks;

/// <summary>A database that confirms before it writes loses its last transactions when it dies.</summary>
public sealed class LostTurnsTests : IDisposable
{
    private readonly StoreFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("DELETE FROM journal WHERE persistence_id = 'coordinator' AND sequence_number > 7; DELETE FROM tasks WHERE number > 2")]
    [InlineData("DELETE FROM journal; DELETE FROM snapshot")]
    [Trait("Speed", "Slow")]
    public async Task A_coordinator_starts_and_accepts_after_its_database_has_lost_the_end(string loss)
    {
        await RunAsync(async (tasks, _) =>
        {
            for (var number = 1; number <= 5; number++) await tasks.RunAsync(Echo($"before-{number}"));
        });
        Change(loss);

        for (var start = 1; start <= 2; start++)
        {
            await RunAsync(async (tasks, _) =>
            {
                (await tasks.RunAsync(Echo($"after-{start}"))).State.ShouldBe(TaskState.Completed);
                using (Tenant.UseAll()) await Wait.UntilAsync(() => tasks.GetStatisticsAsync(), statistics => statistics.Unstored == 0);
                (await tasks.GetAsync($"after-{start}")).State.ShouldBe(TaskState.Completed);
            });
        }
    }

    [Fact]
    [NotUnder(Profile.Sealed, "It damages the journal, which the search for plain text cannot read then.")]
    [Trait("Speed", "Slow")]
    public async Task A_node_is_not_ready_while_its_coordinator_cannot_start()
    {
        await RunAsync(async (tasks, health) =>
        {
            await tasks.RunAsync(Echo("1"));
            (await CheckAsync(health)).ShouldBe(HealthStatus.Healthy);
        });
        Change("UPDATE journal SET message = substr(message, 1, 1) WHERE persistence_id = 'coordinator'; DELETE FROM snapshot");

        await RunAsync(async (_, health) => (await CheckAsync(health)).ShouldBe(HealthStatus.Unhealthy));

        static async Task<HealthStatus> CheckAsync(HealthCheckService health) => (await health.CheckHealthAsync(check => check.Name == "coordinator")).Status;
    }

    private void Change(string sql)
    {
        using var db = _folder.CreateDatabase().Open();
        db.Execute(sql);
    }

    private static TaskRequest Echo(string id) => new() { Id = id, Capability = "echo", Input = Payload.FromObject(id) };

    private async Task RunAsync(Func<TaskClient, HealthCheckService, Task> use)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Configuration["AgentNet:DataFolder"] = _folder.Path;
        builder.Configuration["AgentNet:Tasks:EventsPerSnapshot"] = "10";
        builder.UseProfile();
        builder.UseTestDefaults().AddAgentNet(net => net.AddAgent<Echoer>());
        using var host = builder.Build();
        await host.StartNodeAsync();
        await use(host.Services.GetRequiredService<TaskClient>(), host.Services.GetRequiredService<HealthCheckService>());
        await host.StopAsync();
    }

    [Agent("echoer", Instances = 1)]
    private sealed class Echoer
    {
        [Capability("echo")]
        public string Echo(string text) => text;
    }
}
