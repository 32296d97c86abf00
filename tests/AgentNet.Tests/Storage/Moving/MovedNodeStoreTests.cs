using System.Security.Cryptography;
using AgentNet.Audit;
using AgentNet.Diagnosis;
using AgentNet.Messages;
using AgentNet.ReadyAgents.Tests.Models;
using AgentNet.Registry;
using AgentNet.Signals;
using AgentNet.Storage;
using AgentNet.Tasks;
using Akka.Actor;
using LinqToDB.Data;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using static AgentNet.Tests.Storage.Moving.MovingStores;

namespace AgentNet.Tests.Storage.Moving;

/// <summary>Nodes on a store that moves. tests/Aged does the same with an aged store, and compares all reads.</summary>
public sealed class MovedNodeStoreTests : IDisposable
{
    private readonly MovingStores _stores = new();
    private readonly string _sealKey = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
    private readonly LogLines _log = new();
    private int _charges;

    public void Dispose() => _stores.Dispose();

    [Fact]
    public async Task Sealed_work_that_sleeps_goes_on_after_each_move()
    {
        await RunNodeAsync(_stores.First, async services =>
        {
            var tasks = services.GetRequiredService<TaskClient>();
            foreach (var id in (string[])["there", "back"])
                await tasks.SubmitAsync(new TaskRequest { Id = id, Capability = "order", Input = Payload.FromObject(id) });
            await Wait.UntilAsync(() => tasks.GetStatisticsAsync(), statistics => statistics.Sleeping == 2);
        });

        (AgentNetOptions, AgentNetOptions, string)[] moves = [(_stores.First, _stores.Second, "there"), (_stores.Second, _stores.First, "back")];
        foreach (var (from, to, id) in moves)
        {
            Move(from, to);
            await RunNodeAsync(to, async services =>
            {
                var tasks = services.GetRequiredService<TaskClient>();
                await services.GetRequiredService<SignalClient>().SendAsync("packed", id, "packed");
                (await tasks.ReadAsync<string>((await tasks.WaitAsync(id).WaitAsync(TimeSpan.FromMinutes(1))).Result)).ShouldBe($"charged {id}, packed");
                (await AuditVerifier.VerifyAsync(services.GetRequiredService<AuditStore>(), null, default)).Problems.ShouldBeEmpty();
            });
        }

        _charges.ShouldBe(2);
        (await Should.ThrowAsync<AgentNetException>(RunNodeAsync(_stores.Second, _ => Task.CompletedTask))).Code.ShouldBe("store-moved");
    }

    [Fact]
    public async Task A_node_on_PostgreSQL_reports_the_store_in_its_folder_and_has_the_tables_that_a_move_creates()
    {
        if (!TestProfile.Has(Profile.Postgres)) return;

        _stores.Fill();
        var beside = _stores.OfProfile("first");
        await RunNodeAsync(beside, async services =>
        {
            using var diagnosis = new NetworkDiagnosis(
                services.GetRequiredService<ActorSystem>(), services.GetRequiredService<AgentRegistry>(), services.GetRequiredService<TaskClient>(),
                TimeProvider.System, services.GetRequiredService<Database>());
            (await diagnosis.FindAsync()).ShouldContain(finding => finding.Rule == "store-unused");
        });
        _log.Text.ShouldContain("agentnet move --from");

        Move(_stores.First, _stores.Second);
        DescribeTables(_stores.Second).ShouldBe(DescribeTables(beside));
    }

    private static List<string> DescribeTables(AgentNetOptions place) => Use(place, db => db.Query<string>(
        """
        SELECT concat_ws(' ', table_name, ordinal_position, column_name, data_type, character_maximum_length, is_nullable, column_default, is_identity)
        FROM information_schema.columns WHERE table_schema = current_schema()
        UNION ALL SELECT replace(indexdef, current_schema(), '') FROM pg_indexes WHERE schemaname = current_schema()
        UNION ALL SELECT conname || ' ' || pg_get_constraintdef(oid) FROM pg_constraint WHERE connamespace = current_schema()::regnamespace ORDER BY 1
        """).ToList());

    private async Task RunNodeAsync(AgentNetOptions place, Func<IServiceProvider, Task> use)
    {
        var builder = TestHost.CreateBuilder(place.DataFolder, ("AgentNet:Seal:Keys:0", _sealKey));
        builder.Configuration["AgentNet:Database"] = place.Database;
        builder.Configuration["AgentNet:DatabaseSchema"] = place.DatabaseSchema;
        builder.Logging.AddProvider(_log);
        builder.AddAgentNet(net => net.AddAgent("order", "order", async (string order, TaskContext task) =>
        {
            var charged = await task.Steps.OnceAsync("charge", () =>
            {
                Interlocked.Increment(ref _charges);
                return Task.FromResult($"charged {order}");
            });
            return $"{charged}, {await task.WaitForAsync<string>("packed", order)}";
        }));
        using var host = builder.Build();
        await host.StartNodeAsync();
        try
        {
            await host.UntilReadyAsync();
            await use(host.Services);
        }
        finally
        {
            await host.StopAsync();
        }
    }
}
